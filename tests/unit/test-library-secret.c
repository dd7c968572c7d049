// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/secret.h"
#include "tests/unit/scratch.h"

static void test_secret_token_is_first_word_without_quotes(void **state)
{
	static const struct {
		const char *text, *token;
	} cases[] = {
		{"abc", "abc"},		{"abc\n", "abc"}, {"\n \tabc def\nghi", "abc"},
		{"abc\r\nmore", "abc"}, {"", NULL},	  {" \r\n\t", NULL},
		{"\"abc\" \n", "abc"},	{"'abc'", "abc"}, {"\"", "\""},
		{"''", NULL},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		AUTO_SECRET struct secret secret = SECRET_INIT;

		assert_int_equal(secret_copy(cases[i].text, NULL, &secret), 0);
		for (int again = 0; again < 2; again++) {
			const char *token = secret_keep_first_word(&secret);

			if (cases[i].token)
				assert_string_equal(token ? token : "(none)", cases[i].token);
			else
				assert_null(token);
		}
	}
	assert_null(secret_keep_first_word(&SECRET_INIT));
}

static void test_finds_value_by_key_in_secret_file(void **state)
{
	static const struct {
		const char *text, *name, *value;
	} cases[] = {
		{"A=1\nB=2\n", "B", "2"},
		{"[default]\naws_key = x/y+z=\n", "AWS_KEY", "x/y+z="},
		{"export A=\"two words\"\n", "A", "two words"},
		{"A='x'", "A", "x"},
		{"A='x\"", "A", "'x\""},
		{"A=\"", "A", "\""},
		{"  A =  1  \r\n", "A", "1"},
		{"A=\n", "A", ""},
		{"A=1\nA=2\n", "A", "1"},
		{"AB=1\n", "A", NULL},
		{"B=A=1\n", "A", NULL},
		{"#A=1\n", "A", NULL},
		{"A\n", "A", NULL},
		{"", "A", NULL},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		AUTO_SECRET struct secret secret = SECRET_INIT;
		AUTO_SECRET struct secret value = SECRET_INIT;

		assert_int_equal(secret_copy(cases[i].text, NULL, &secret), 0);
		assert_int_equal(secret_find_value(&secret, cases[i].name, &value),
				 cases[i].value ? 0 : -ENOENT);
		if (cases[i].value)
			assert_string_equal(value.text, cases[i].value);
	}
	assert_int_equal(secret_find_value(&SECRET_INIT, "A", &(struct secret){.text = NULL}),
			 -ENOENT);
}

/*
 * Returns the result of reading the file. An error must name the file, and never show its content.
 */
static int read_with(struct scratch *scratch, mode_t mode, struct fault *fault)
{
	AUTO_SECRET struct secret secret = SECRET_INIT;
	const char *path;
	int r;

	scratch_write(scratch, "key", "hush hush\n");
	path = scratch_path(scratch, "key");
	assert_int_equal(chmod(path, mode), 0);
	*fault = FAULT_INIT;
	r = secret_read(path, fault, &secret);
	if (r) {
		assert_null(secret.text);
		assert_non_null(strstr(fault->reason, "key"));
		assert_null(strstr(fault->reason, "hush"));
	} else {
		assert_string_equal(secret.text, "hush hush\n");
		secret_destroy(&secret);
		assert_null(secret.text);
	}
	return r;
}

static void test_reading_secret_requires_private_file(void **state)
{
	static const mode_t open_modes[] = {0640, 0604, 0620, 0602, 0610, 0601, 0666, 0644};
	AUTO_SECRET struct secret secret = SECRET_INIT;
	struct scratch *scratch = *state;
	struct fault fault;

	assert_int_equal(read_with(scratch, 0600, &fault), 0);
	assert_int_equal(read_with(scratch, 0700, &fault), 0);
	for (size_t i = 0; i < ARRAY_SIZE(open_modes); i++) {
		assert_int_equal(read_with(scratch, open_modes[i], &fault), -EPERM);
		assert_int_equal(fault.kind, FAULT_PERM);
	}
	assert_int_equal(secret_read(scratch_path(scratch, "none"), &fault, &secret), -ENOENT);
	assert_int_equal(fault.kind, FAULT_ARGS);
	assert_int_equal(chmod(scratch->directory, 0700), 0);
	assert_int_equal(secret_read(scratch->directory, &fault, &secret), -EPERM);
}

struct saved {
	const char *bytes;
	size_t length;
	const char *password; /* NULL: refused */
	const char *word;     /* expected in the error or the warning */
};

#define SAVED(bytes_, ...)                                                                         \
	{                                                                                          \
		(bytes_), sizeof(bytes_) - 1, __VA_ARGS__                                          \
	}

static const struct saved saved[] = {
	SAVED("s3cret", "s3cret", NULL),
	SAVED("s3cret\n", "s3cret", NULL),
	SAVED("s3cret\r\n", "s3cret", NULL),
	SAVED("s3cret\r", "s3cret", NULL),
	SAVED("s3cret\n\n\n", "s3cret", NULL),
	SAVED("s3cret\nof the database\n", "s3cret", NULL),
	SAVED("\xef\xbb\xbfs3cret\r\n", "s3cret", NULL),
	SAVED("\xff\xfes\0003\0\r\0\n\0", "s3", NULL),
	SAVED("\xfe\xff\0s\0003\0\r\0\n", "s3", NULL),
	SAVED("\xff\xfe\xe4\0", "\xc3\xa4", NULL),
	SAVED("", "", NULL),
	SAVED("\n", "", NULL),
	SAVED("two words", "two words", NULL),
	SAVED("it's", "it's", NULL),
	SAVED("\"s3cret\"\n", "\"s3cret\"", "quotes"),
	SAVED("'s3cret'\n", "'s3cret'", "quotes"),
	SAVED("s3cret \r\n", "s3cret ", "whitespace"),
	SAVED("\ts3cret", "\ts3cret", "whitespace"),
	SAVED("s\xe4", "s\xe4", "UTF-8"),
	SAVED("\ns3cret\n", NULL, "empty line"),
	SAVED("s\0003\0", NULL, "save it as UTF-8"),
	SAVED("\xff\xfes", NULL, "save it as UTF-8"),
};

static void test_password_file_is_decoded_and_validated(void **state)
{
	struct scratch *scratch = *state;

	for (size_t i = 0; i < ARRAY_SIZE(saved); i++) {
		AUTO_SECRET struct secret secret = SECRET_INIT;
		const char *path = scratch_path(scratch, "key"), *word;
		struct fault fault = FAULT_INIT;
		int r;

		(void)unlink(path);
		assert_int_equal(file_create_exclusive(path, saved[i].bytes, saved[i].length), 0);
		r = secret_read_password(path, &fault, &secret);
		assert_int_equal(!r, saved[i].password != NULL);
		if (saved[i].password)
			assert_string_equal(secret.text, saved[i].password);
		word = r ? fault.reason : secret_password_warning(secret.text);
		assert_int_equal(!word, !saved[i].word);
		if (word && saved[i].word)
			assert_non_null(strstr(word, saved[i].word));
	}
}

static void test_key_file_with_byte_order_mark_is_rejected(void **state)
{
	static const struct saved cases[] = {
		SAVED("-----BEGIN", "", NULL),
		SAVED("", "", NULL),
		SAVED("\xef\xbb\xbf[client]", NULL, "byte-order mark"),
		SAVED("\xff\xfe[\0", NULL, "UTF-16"),
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const char *path = scratch_path(*state, "key");
		struct fault fault = FAULT_INIT;

		(void)unlink(path);
		assert_int_equal(file_create_exclusive(path, cases[i].bytes, cases[i].length), 0);
		assert_int_equal(!secret_check_no_bom(path, &fault), cases[i].password != NULL);
		assert_non_null(strstr(fault.reason, cases[i].word ? cases[i].word : ""));
	}
}

static void test_rejects_oversized_secret_file(void **state)
{
	AUTO_SECRET struct secret secret = SECRET_INIT;
	AUTO_FREE char *text = calloc(1, SECRET_FILE_SIZE_MAX + 2);
	const char *path = scratch_path(*state, "long");
	struct fault fault = FAULT_INIT;

	assert_non_null(text);
	memset(text, 'x', SECRET_FILE_SIZE_MAX + 1);
	assert_int_equal(file_create_exclusive(path, text, SECRET_FILE_SIZE_MAX + 1), 0);
	assert_int_equal(secret_read(path, &fault, &secret), -EFBIG);
	assert_int_equal(truncate(path, SECRET_FILE_SIZE_MAX), 0);
	assert_int_equal(secret_read(path, &fault, &secret), 0);
	assert_int_equal(strlen(secret.text), SECRET_FILE_SIZE_MAX);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_secret_token_is_first_word_without_quotes),
		cmocka_unit_test(test_finds_value_by_key_in_secret_file),
		cmocka_unit_test_setup_teardown(test_reading_secret_requires_private_file,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_password_file_is_decoded_and_validated,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_key_file_with_byte_order_mark_is_rejected,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_rejects_oversized_secret_file, scratch_setup,
						scratch_teardown),
	};

	return cmocka_run_group_tests_name("secret", tests, NULL, NULL);
}
