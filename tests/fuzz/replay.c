// SPDX-License-Identifier: BSD-3-Clause
/*
 * The main of a fuzz target that is built without libFuzzer. It runs the empty input, and then each
 * file named in the arguments. Each name is printed first, so the last line identifies a crash.
 */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/attr.h"

#define REPLAY_MAX (1 << 20)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void replay_close(FILE **stream)
{
	if (*stream)
		(void)fclose(*stream);
}

static int replay_file(const char *path)
{
	CLEANUP(replay_close) FILE *stream = fopen(path, "rbe");
	AUTO_FREE uint8_t *all = malloc(REPLAY_MAX);
	AUTO_FREE uint8_t *input = NULL;
	size_t size;

	if (!stream || !all)
		return -1;
	size = fread(all, 1, REPLAY_MAX, stream);
	if (ferror(stream) || !feof(stream))
		return -1;
	/* An allocation of the exact size lets the sanitizers detect a read past the end. */
	/* NOLINTNEXTLINE(clang-analyzer-optin.taint.TaintedAlloc): the corpus is our own */
	input = malloc(size ? size : 1);
	if (!input)
		return -1;
	for (size_t i = 0; i < size; i++)
		input[i] = all[i];
	(void)LLVMFuzzerTestOneInput(input, size);
	return 0;
}

int main(int argc, char **argv)
{
	int failed = 0;

	(void)LLVMFuzzerTestOneInput((const uint8_t *)"", 0);
	for (int i = 1; i < argc; i++) {
		(void)fprintf(stderr, "%s\n", argv[i]);
		if (replay_file(argv[i]) < 0) {
			perror(argv[i]);
			failed = 1;
		}
	}
	return failed;
}
