/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Selects a rotating sample of files for comparison by checksum, so that every file is covered in turn.
 */
#pragma once

struct changes;

/*
 * Adds the sample's regular files to the changes. A hash of the path assigns each file to one of
 * 100 parts; a sample consists of `percent` parts, selected by `index`. Files changed after `since`
 * (seconds since the epoch; 0: none) are added too. It walks the whole directory, so run it in a
 * blocking job.
 */
void checksum_sample_read(const char *directory, unsigned index, unsigned percent, long long since,
			  struct changes *changes);
