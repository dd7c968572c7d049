/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The rendered XML for each of the agent's names (FENCE_NAMES): a sequence of NAME NUL DOCUMENT
 * NUL, terminated by an empty name.
 */
	.section .rodata
	.global fence_metadata
fence_metadata:
	.irp name, FENCE_NAMES
	.asciz "\name"
	.incbin "ocf-metadata/\name\().xml"
	.byte 0
	.endr
	.byte 0
	.section .note.GNU-stack, "", %progbits
