/* SPDX-License-Identifier: BSD-3-Clause */
/* Embeds METADATA_FILE, the rendered XML that meta-data prints. */
	.section .rodata
	.global agent_metadata
agent_metadata:
	.incbin METADATA_FILE
	.byte 0
	.section .note.GNU-stack, "", %progbits
