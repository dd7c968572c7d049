// SPDX-License-Identifier: BSD-3-Clause

#include "base/num.h"

#include <errno.h>
#include <limits.h>
#include <stdckdint.h>
#include <string.h>

#include "base/attr.h"

/* Every monitor parses numbers, and strtoll(3) would fault in the locale tables. */
static int num_parse_leading(const char *text, long long *ret_value, const char **ret_rest)
{
	const int sign = *text == '-' ? -1 : 1;
	const char *const digits = text + (*text == '-' || *text == '+');
	const char *at = digits;
	int r = 0;

	for (*ret_value = 0; *at >= '0' && *at <= '9'; at++)
		if (ckd_mul(ret_value, *ret_value, 10) ||
		    ckd_add(ret_value, *ret_value, sign * (*at - '0')))
			r = -ERANGE;
	*ret_rest = at;
	return at == digits ? -EINVAL : r;
}

const char *num_format(unsigned long long number, char text[24])
{
	char digits[24] = "";
	size_t first = sizeof(digits) - 1;

	do
		digits[--first] = (char)('0' + number % 10);
	while (number /= 10);
	return memcpy(text, digits + first, sizeof(digits) - first);
}

int num_parse(const char *text, long long min, long long max, long long *ret_value)
{
	const char *rest = text;
	long long value = 0;
	int r = num_parse_leading(text, &value, &rest);

	if (r == -EINVAL || *rest)
		return -EINVAL;
	if (r || value < min || value > max)
		return -ERANGE;
	*ret_value = value;
	return 0;
}

int num_parse_duration(const char *text, long long *ret_milliseconds)
{
	static const struct {
		const char *unit_suffix;
		long long us_per_unit;
	} units[] = {
		{"", 1000000},	   {"us", 1},	      {"usec", 1},	  {"ms", 1000},
		{"msec", 1000},	   {"s", 1000000},    {"sec", 1000000},	  {"m", 60000000},
		{"min", 60000000}, {"h", 3600000000}, {"hr", 3600000000},
	};
	const char *rest = text;
	long long value = 0, scaled;
	int r = num_parse_leading(text, &value, &rest);

	if (r == -EINVAL)
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
		if (strcmp(rest, units[i].unit_suffix))
			continue;
		if (r || value < 0 || ckd_mul(&scaled, value, units[i].us_per_unit) ||
		    scaled > LLONG_MAX - 999)
			return -ERANGE;
		*ret_milliseconds = (scaled + 999) / 1000;
		return 0;
	}
	return -EINVAL;
}

int num_parse_duration_or_days(const char *text, long long *ret_milliseconds)
{
	const char *rest = text;
	long long days = 0, milliseconds;
	const int r = num_parse_leading(text, &days, &rest);

	if (r == -EINVAL || strcmp(rest, "d") != 0)
		return num_parse_duration(text, ret_milliseconds);
	if (r || days < 0 || ckd_mul(&milliseconds, days, 86400000LL))
		return -ERANGE;
	*ret_milliseconds = milliseconds;
	return 0;
}
