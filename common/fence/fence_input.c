// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_input.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/encoding.h"
#include "base/fault.h"
#include "base/line.h"
#include "base/secret.h"
#include "ocf/agent.h"

#define FENCE_PARAM_NAME_MAX 64
#define INPUT_WHITESPACE " \t\r\f\v"
#define FENCE_INPUT_BUFFER_SIZE ENCODING_UTF8_SIZE(FENCE_INPUT_MAX)

int fence_input_add(struct fence_input *input, const char *name, const char *value, size_t length)
{
	const size_t name_length = strlen(name);
	struct secret memory = {input->pairs, FENCE_INPUT_BUFFER_SIZE};
	char *to;

	if (!name_length || name_length >= FENCE_PARAM_NAME_MAX)
		return -EINVAL;
	if (!memory.text && secret_allocate(FENCE_INPUT_BUFFER_SIZE - 1, NULL, &memory))
		return -ENOMEM;
	input->pairs = memory.text;
	if (length > FENCE_INPUT_MAX - 2 ||
	    name_length + length + 2 > FENCE_INPUT_MAX - input->length)
		return -E2BIG;
	to = input->pairs + input->length;
	for (size_t i = 0; i < name_length; i++)
		*to++ = name[i] == '-' ? '_' : name[i];
	*to++ = '\0';
	memcpy(to, value, length);
	to[length] = '\0';
	input->length += name_length + length + 2;
	return 0;
}

static size_t input_trimmed_length(const char *text, size_t length)
{
	while (length && strchr(INPUT_WHITESPACE, text[length - 1]))
		length--;
	return length;
}

/* Parses one input line. Returns -EINVAL if it is not NAME=VALUE. */
static int input_parse_line(struct fence_input *input, const char *line, size_t length)
{
	const char *equals, *value;
	char name[FENCE_PARAM_NAME_MAX];
	size_t name_length, rest;

	for (; length && *line && strchr(INPUT_WHITESPACE, *line); length--)
		line++;
	length = input_trimmed_length(line, length);
	if (!length || *line == '#')
		return 0;
	equals = memchr(line, '=', length);
	if (!equals || memchr(line, '\0', length))
		return -EINVAL;
	name_length = input_trimmed_length(line, (size_t)(equals - line));
	if (!name_length || name_length >= sizeof(name))
		return -EINVAL;
	memcpy(name, line, name_length);
	name[name_length] = '\0';
	value = equals + 1;
	rest = length - (size_t)(value - line);
	if (rest > 1 && value[0] == '"' && value[rest - 1] == '"') {
		value++;
		rest -= 2;
	}
	return fence_input_add(input, name, value, rest);
}

int fence_input_parse(struct fence_input *input, const char *text, size_t length)
{
	const char *end = text + length;
	int r = 0;

	for (int number = 1; !r && text < end; number++) {
		const char *newline = memchr(text, '\n', (size_t)(end - text));
		const char *stop = newline ? newline : end;

		r = input_parse_line(input, text, (size_t)(stop - text));
		if (r == -EINVAL) {
			input->malformed_lineno = input->malformed_lineno ?: number;
			r = 0;
		}
		text = stop + 1;
	}
	return r;
}

/* Returns the length, or -errno. */
static int input_read_all(char *text, int fd, const struct deadline *deadline, struct fault *fault)
{
	struct pollfd pollfd = {.fd = fd, .events = POLLIN};
	size_t used = 0;

	while (used < FENCE_INPUT_MAX) {
		ssize_t n;

		if (!poll(&pollfd, 1, deadline_left_ms(deadline)))
			return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT,
					 "timed out waiting for the end of the input");
		n = read(fd, text + used, FENCE_INPUT_MAX - used);
		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return fault_set_errno(fault, -errno, "cannot read standard input");
		if (!n)
			return (int)used;
		used += (size_t)n;
	}
	return fault_set(fault, FAULT_ARGS, -E2BIG, "the input is longer than %d bytes",
			 FENCE_INPUT_MAX - 1);
}

int fence_input_read(struct fence_input *input, int fd, const struct deadline *deadline,
		     struct fault *fault)
{
	AUTO_SECRET struct secret raw = SECRET_INIT, decoded = SECRET_INIT;
	int length;

	if (secret_allocate(FENCE_INPUT_MAX, fault, &raw) ||
	    secret_allocate(FENCE_INPUT_BUFFER_SIZE - 1, fault, &decoded))
		return -ENOMEM;
	length = input_read_all(raw.text, fd, deadline, fault);
	if (length < 0)
		return length;
	if (encoding_to_utf8(raw.text, (size_t)length, decoded.text))
		return fault_set(fault, FAULT_ARGS, -EILSEQ,
				 "the input is not valid text: save it as UTF-8");
	if (fence_input_parse(input, decoded.text, strlen(decoded.text)))
		return fault_set(fault, FAULT_ARGS, -E2BIG, "the input is too long");
	return 0;
}

static bool is_known_param_name(const struct agent *agent, const char *name)
{
	if (word_list_contains("agent name nodename nodeid pcmk_host_map pcmk_host_list", " ",
			       name))
		return true;
	for (const struct param *p = agent->params; p->name; p++) {
		size_t i = 0;

		while (name[i] && name[i] == (p->name[i] == '-' ? '_' : p->name[i]))
			i++;
		if (!name[i] && !p->name[i])
			return true;
	}
	return false;
}

const char *fence_input_find_unknown(const struct fence_input *input, const struct agent *agent,
				     size_t n)
{
	FOR_EACH_PACKED_STRING(key, input->pairs, input->length, 2)
		if (!is_known_param_name(agent, key) && !n--)
			return key;
	return NULL;
}

const char *fence_input_get(const char *name, const void *context)
{
	const struct fence_input *input = context;
	const char *found = NULL;

	if (strchr(name, '-'))
		return NULL;
	FOR_EACH_PACKED_STRING(key, input->pairs, input->length, 2)
		if (!strcmp(key, name))
			found = skip_packed_strings(key, 1);
	return found;
}

void fence_input_release(struct fence_input *input)
{
	secret_destroy(&(struct secret){input->pairs, FENCE_INPUT_BUFFER_SIZE});
	*input = FENCE_INPUT_INIT;
}
