/* SPDX-License-Identifier: BSD-3-Clause */
/* The monitor of a fence device. It fails only if the action that Pacemaker would request would fail; a doubt is a warning. */
#pragma once

struct fence_run;

/* Detects a node that the device cannot fence, or only by hitting another, before that is needed. */
int fence_monitor(struct fence_run *run);
