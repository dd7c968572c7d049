// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/oauth.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/num.h"
#include "cloud/cloud.h"
#include "cloud/provider.h"
#include "cloud/session.h"
#include "http/http.h"
#include "text/json.h"

static int oauth_refused(const struct cloud *cloud, const struct http_answer *answer,
			 const json_t *json, struct fault *fault)
{
	const bool final = answer->status >= 400 && answer->status < 500 && answer->status != 408 &&
			   answer->status != 429;
	const long seconds = http_retry_after(answer, time(NULL));
	char words[VARIABLE_MAX];

	if (!json_text_at(json, "error_description", words, sizeof(words)) &&
	    !json_text_at(json, "error", words, sizeof(words)))
		*words = '\0';
	if (final)
		return fault_set(fault, FAULT_PERM, -EACCES,
				 "%s refuses the credentials of token_file (HTTP %ld)%s%.150s",
				 cloud->provider->title, answer->status, *words ? ": " : "", words);
	(void)fault_set(fault, FAULT_GENERIC, 0, "%s: the login failed with HTTP %ld%s%.150s",
			cloud->provider->title, answer->status, *words ? ": " : "", words);
	return seconds > 0 && cloud_pause(cloud, seconds * 1000LL, fault) ? -EAGAIN : -EIO;
}

static int oauth_keep(struct cloud *cloud, const json_t *json, struct fault *fault)
{
	const char *token = json_string_value(json_at(json, "access_token"));
	char seconds[24];
	long long lasts;
	int r;

	if (!token || strcspn(token, " \r\n") != strlen(token) || !*token)
		return fault_set(fault, FAULT_GENERIC, -EBADMSG,
				 "%s: the login response contains no token",
				 cloud->provider->title);
	r = secret_copy(token, fault, &cloud->session);
	if (!r && json_text_at(json, "expires_in", seconds, sizeof(seconds)) &&
	    !num_parse(seconds, 0, 86400, &lasts))
		session_keep(cloud, time(NULL) + lasts);
	return r;
}

int oauth_login(struct cloud *cloud, const char *url, struct buf *form, struct fault *fault)
{
	static const char *const headers[] = {"Content-Type: application/x-www-form-urlencoded",
					      "Accept: application/json", NULL};
	const struct http_request request = {.method = "POST",
					     .url = url,
					     .headers = headers,
					     .body = form->data,
					     .body_varies = true};
	AUTO_HTTP_ANSWER struct http_answer answer = HTTP_ANSWER_INIT;
	AUTO_JSON json_t *json = NULL;
	int r = buf_error(form);

	if (!r && strncmp(url, "https://", 8) != 0)
		r = fault_set(fault, FAULT_ARGS, -EINVAL,
			      "the OAuth login URL must begin with https://");
	cloud->requests++;
	if (!r)
		r = http_run(cloud->http, &request, cloud->deadline, fault, &answer);
	explicit_bzero(form->data, form->length);
	if (r)
		return r;
	r = json_read(answer.body.data, answer.body.length, fault, &json);
	if (answer.status != 200)
		return oauth_refused(cloud, &answer, json, fault);
	return r ? r : oauth_keep(cloud, json, fault);
}
