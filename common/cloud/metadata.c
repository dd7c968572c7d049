// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/metadata.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/line.h"
#include "http/plain_http.h"
#include "text/json.h"

#define METADATA_BACKOFF_MS 200 /* delay before the first retry; it doubles four times */

static int http_status_error(const char *path, int status, struct fault *fault)
{
	const bool transient = status == 401 || status == 408 || status == 410 || status == 429 ||
			       status >= 500;

	return fault_set(fault, FAULT_GENERIC,
			 transient     ? -EAGAIN :
			 status == 404 ? -ENOENT :
					 -EIO,
			 "the metadata service returned HTTP %d for %.*s", status,
			 (int)strcspn(path, "?"), path);
}

static int metadata_ensure_token(struct cloud *cloud, int timeout_ms, struct fault *fault)
{
	const struct cloud_metadata_api *m = &cloud->provider->metadata_api;
	const char *const headers[] = {m->token_ttl_header_line, NULL};
	const struct plain_http_request request = {
		.method = "PUT",
		.host = cloud->metadata_host,
		.path = m->token_path,
		.headers = headers,
		.timeout_ms = timeout_ms,
	};
	AUTO_BUF struct buf body = BUF_INIT;
	AUTO_SECRET struct secret response = SECRET_INIT;
	int status = 0, r;

	if (!m->token_path || cloud->metadata_token.text)
		return 0;
	r = plain_http_perform(&request, cloud->deadline, fault, &status, &body);
	if (r)
		return r;
	if (status != 200) /* a 404 here does not mean that the requested value is missing */
		return http_status_error(m->token_path, status, fault) == -EAGAIN ? -EAGAIN : -EIO;
	r = secret_copy(body.data, fault, &response);
	if (!r && !secret_keep_first_word(&response))
		return fault_set(fault, FAULT_GENERIC, -EBADMSG,
				 "the metadata service returned an empty session token");
	return r ? r : secret_copy(response.text, fault, &cloud->metadata_token);
}

static int metadata_fetch_once(struct cloud *cloud, const struct metadata_query *query,
			       int timeout_ms, struct fault *fault, struct buf *body)
{
	const struct cloud_metadata_api *m = &cloud->provider->metadata_api;
	const enum template_escaping escaping = strstr(query->path, "={") ? TEMPLATE_ESCAPE_URL :
									    TEMPLATE_ESCAPE_NONE;
	AUTO_BUF struct buf path = BUF_INIT;
	AUTO_BUF struct buf token = BUF_INIT;
	const char *headers[3] = {NULL}, *missing = NULL;
	struct plain_http_request request = {.method = "GET",
					     .host = cloud->metadata_host,
					     .headers = headers,
					     .timeout_ms = timeout_ms};
	int count = 0, status = 0, r = metadata_ensure_token(cloud, timeout_ms, fault);

	if (!r)
		r = template_expand_escaped(&cloud->variables, query->path, escaping, &path,
					    &missing);
	if (r)
		return r;
	if (cloud->metadata_token.text) {
		buf_addf(&token, "%s: %s", m->token_header, cloud->metadata_token.text);
		headers[count++] = token.data;
	}
	if (m->required_header_line)
		headers[count++] = m->required_header_line;
	request.path = path.data;
	buf_clear(body);
	r = plain_http_perform(&request, cloud->deadline, fault, &status, body);
	if (r || status == 200)
		return r;
	if (status == 401)
		secret_destroy(&cloud->metadata_token);
	r = http_status_error(path.data, status, fault);
	return r == -ENOENT && query->retry_not_found ? -EAGAIN : r;
}

/*
 * Retries temporary failures for metadata_retry_limit_ms. An action that cannot do without the response waits
 * for a slow service until its deadline.
 */
static int metadata_fetch_with_retries(struct cloud *cloud, const struct metadata_query *query,
				       struct fault *fault, struct buf *body)
{
	const struct deadline until = deadline_in(cloud->metadata_retry_limit_ms);
	const int timeout_ms = cloud->metadata_retry_limit_ms > METADATA_RETRY_BRIEFLY_MS ?
				       INT_MAX :
				       2 * cloud->metadata_retry_limit_ms;

	if (!query->path)
		return -ENOENT;
	for (unsigned int tries = 0;; tries++) {
		const int wait = METADATA_BACKOFF_MS << (tries < 4 ? tries : 4);
		int r = metadata_fetch_once(cloud, query, timeout_ms, fault, body);

		if (!r && tries && fault)
			*fault = FAULT_INIT;
		if (!r || r == -ENOENT || r == -EIO || r == -EINVAL || r == -ENODATA)
			return r;
		if (r == -ENETUNREACH &&
		    cloud->metadata_retry_limit_ms != METADATA_RETRY_UNTIL_DEADLINE_MS)
			return r;
		if (deadline_left_ms(&until) <= wait || cloud_sleep(cloud, wait, fault))
			return r;
	}
}

int metadata_get_json(struct cloud *cloud, const struct metadata_query *query, struct fault *fault,
		      json_t **ret_json)
{
	AUTO_BUF struct buf body = BUF_INIT;
	int r = metadata_fetch_with_retries(cloud, query, fault, &body);

	return r ? r : json_parse(body.data, body.length, fault, ret_json);
}

int metadata_get(struct cloud *cloud, const struct metadata_query *query, struct fault *fault,
		 char value[TEMPLATE_VAR_SIZE])
{
	AUTO_BUF struct buf body = BUF_INIT;
	AUTO_BUF struct buf wanted = BUF_INIT;
	AUTO_JSON json_t *json = NULL;
	char text[TEMPLATE_VAR_SIZE], line[TEMPLATE_VAR_SIZE];
	const char *found, *after;
	int r = metadata_fetch_with_retries(cloud, query, fault, &body);

	if (!r && query->json_path)
		r = json_parse(body.data, body.length, fault, &json);
	if (r)
		return r;
	if (query->wanted_line &&
	    (template_expand(&cloud->variables, query->wanted_line, &wanted) ||
	     !word_list_contains(body.data, "\r\n", wanted.data)))
		return -ENOENT;
	found = query->json_path   ? cloud_json_text_at(cloud, json, query->json_path, text) :
		query->wanted_line ? wanted.data :
				     body.data;
	if (!found)
		return -ENOENT;
	after = query->value_follows ? strstr(found, query->value_follows) : NULL;
	if (after)
		found = after + strlen(query->value_follows);
	if (strcspn(found, "\r\n") >= TEMPLATE_VAR_SIZE)
		return fault_set(fault, FAULT_GENERIC, -EMSGSIZE,
				 "the metadata service's %.60s is too long", query->path);
	(void)snprintf(line, sizeof(line), "%.*s", (int)strcspn(found, "\r\n"), found);
	return template_var_set(value, line);
}

/* Sets a variable from the configuration, or else from the metadata service if the provider offers it. */
static int set_from_config_or_metadata(struct cloud *cloud, const char *configured,
				       const struct metadata_query *query, struct fault *fault,
				       char value[TEMPLATE_VAR_SIZE])
{
	if (configured && template_var_set(value, configured))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "'%.40s...' is too long",
				 configured);
	return !configured && query->path ? metadata_get(cloud, query, fault, value) : 0;
}

/*
 * Sets {nic}. Unless the `nic` parameter is set, this is the cloud interface with the MAC address
 * of the configured host interface. If the metadata service does not know that interface (lo or a
 * dummy device), the primary cloud interface is used.
 */
static int metadata_resolve_nic(struct cloud *cloud, struct fault *fault)
{
	const struct cloud_metadata_api *m = &cloud->provider->metadata_api;
	const struct cloud_config *c = cloud->config;
	struct template_vars *v = &cloud->variables;
	int r = 0;

	if (c->mac && m->nic_by_mac.path && !template_var_set(v->mac, c->mac)) {
		if (c->nic)
			return set_from_config_or_metadata(cloud, c->nic, &m->nic, fault, v->nic);
		r = metadata_get(cloud, &m->nic_by_mac, fault, v->nic);
		if (r != -ENOENT)
			return r;
		*v->mac = '\0';
		*fault = FAULT_INIT;
		r = 0;
	}
	if (m->mac.path &&
	    (!c->nic || (cloud->address_api->vpc_metadata_query.path && !c->vpc_network)))
		r = metadata_get(cloud, &m->mac, fault, v->mac);
	return r ? r : set_from_config_or_metadata(cloud, c->nic, &m->nic, fault, v->nic);
}

int metadata_identify_this_server(struct cloud *cloud, struct fault *fault)
{
	const struct cloud_metadata_api *m = &cloud->provider->metadata_api;
	const struct cloud_config *c = cloud->config;
	struct template_vars *v = &cloud->variables;
	int r = set_from_config_or_metadata(cloud, c->server_id, &m->server_id, fault, v->server);

	if (!r)
		r = metadata_resolve_nic(cloud, fault);
	if (!r)
		r = set_from_config_or_metadata(cloud, c->zone, &m->zone, fault, v->zone);
	if (!r)
		r = set_from_config_or_metadata(cloud, c->region, &m->region, fault, v->region);
	if (!r)
		r = set_from_config_or_metadata(cloud, c->project, &m->project, fault, v->project);
	if (!r && m->derive_variables)
		r = m->derive_variables(cloud, fault);
	if (!r)
		r = set_from_config_or_metadata(cloud, c->vpc_network,
						&cloud->address_api->vpc_metadata_query, fault,
						v->network);
	return r;
}

void metadata_resolve_private_ip(struct cloud *cloud)
{
	const struct cloud_metadata_api *m = &cloud->provider->metadata_api;
	struct template_vars *v = &cloud->variables;
	AUTO_BUF struct buf macs = BUF_INIT;
	char nic[TEMPLATE_VAR_SIZE];

	if (cloud->config->private_ip)
		(void)template_var_set(v->private_ip, cloud->config->private_ip);
	else if (!metadata_fetch_with_retries(cloud, &m->all_macs, NULL, &macs) && macs.length)
		for (char *rest = macs.data, *mac; (mac = strtok_r(rest, "/\n", &rest));)
			if (!template_var_set(v->mac, mac) &&
			    !metadata_get(cloud, &m->nic, NULL, nic) && !strcmp(nic, v->nic)) {
				(void)metadata_get(cloud, &m->private_ip, NULL, v->private_ip);
				return;
			}
}
