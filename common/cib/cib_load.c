// SPDX-License-Identifier: BSD-3-Clause

#include "cib/cib_load.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "base/text.h"
#include "cib/program.h"

/*
 * The size of the largest cluster that quorate examines. The time that Pacemaker's tools need grows with the
 * square of most of these numbers, and a few bytes such as clone-max=1000000 can make them enormous.
 * docs/command.md and quorate(8) state these numbers.
 */
#define CIB_NODES_MAX 1000
#define TOTAL_INSTANCES_MAX 8000
#define INSTANCES_PER_RESOURCE_MAX 1000
#define INSTANCE_NODE_PAIRS_MAX 1000000
#define EXPANDED_CONSTRAINTS_MAX 50000
#define CIB_STATUS_ENTRIES_MAX 200000
#define XML_ELEMENTS_MAX 200000
#define XML_DEPTH_MAX 100
#define XML_ATTRS_PER_ELEMENT_MAX 1000
#define XML_TAG_BYTES_MAX 1000000

#define SIMULATED_PROBES_MAX 3000

/* The address, the container, the connection and the primitive of one replica. */
#define RESOURCES_PER_BUNDLE_REPLICA 4

#define CIB_SIZE_MAX (64U << 20) /* bytes */

struct size_limit {
	long long actual, max;
	const char *description;
};

struct cib_size {
	const struct cib *cib;
	long long *tag_member_counts; /* of each tag or template, by cib_element_position() */
	long long element_count, node_count, instance_count, max_instances_per_resource,
		expanded_constraint_count, status_entry_count;
};

static long long bundle_replicas(const xmlNode *bundle)
{
	long long replicas = 1;

	XML_EACH(container, bundle, NULL) {
		const char *promoted =
			xml_attr_or(container, "promoted-max", xml_get_attr(container, "masters"));

		replicas = MAX(replicas,
			       cib_parse_score(xml_attr_or(container, "replicas", promoted)));
	}
	return replicas;
}

/* A rule may select any of a clone's values, so the highest one counts. */
static long long largest_clone_max(const struct cib_size *size, const xmlNode *clone)
{
	const xmlNode *pair = cib_meta_nvpair(size->cib, clone, "clone-max");
	long long copies = pair ? cib_parse_score(xml_get_attr(pair, "value")) : size->node_count;

	XML_EACH(set, clone, "meta_attributes")
		XML_EACH(other, cib_resolve_id_ref(size->cib, set), "nvpair")
			if (xml_attr_equals(other, "name", "clone-max"))
				copies = MAX(copies, cib_parse_score(xml_get_attr(other, "value")));
	return MAX(copies, 1);
}

static void count_resource_instances(struct cib_size *size)
{
	XML_EACH(top, cib_section(size->cib, "resources"), NULL) {
		long long count = xml_has_tag(top, "primitive") +
				  (long long)xml_count_in_tree(top, "primitive");

		if (xml_has_tag(top, "bundle"))
			count = bundle_replicas(top);
		else if (xml_has_tag(top, "clone") || xml_has_tag(top, "master"))
			count *= largest_clone_max(size, top);
		size->instance_count +=
			count * (xml_has_tag(top, "bundle") ? RESOURCES_PER_BUNDLE_REPLICA : 1);
		size->max_instances_per_resource = MAX(size->max_instances_per_resource, count);
	}
}

/* Pacemaker also creates an instance for each deleted resource that is left in a node's history. */
static void count_status_entries(struct cib_size *size)
{
	XML_EACH(node, size->cib->status, "node_state") {
		size->status_entry_count += (long long)(xml_count_in_tree(node, "lrm_rsc_op") +
							xml_count_in_tree(node, "nvpair"));
		size->instance_count = MAX(size->instance_count,
					   (long long)xml_count_in_tree(node, "lrm_resource"));
	}
}

static long long tag_member_count(const struct cib_size *size, const char *id)
{
	return MAX(size->tag_member_counts[cib_element_position(size->cib, id)], 1);
}

/* Returns an upper bound for the pairs into which Pacemaker expands a constraint. */
static long long count_expanded_constraints(const struct cib_size *size, const xmlNode *constraint)
{
	const char *dependent = xml_attr_or(constraint, "rsc", xml_get_attr(constraint, "then"));
	const char *prerequisite =
		xml_attr_or(constraint, "with-rsc", xml_get_attr(constraint, "first"));
	long long pairs = tag_member_count(size, dependent) * tag_member_count(size, prerequisite),
		  previous = 0;

	if (xml_get_attr(constraint, "rsc-pattern"))
		pairs = size->instance_count;
	XML_EACH(reference, constraint, "resource_set") {
		const xmlNode *set = cib_resolve_id_ref(size->cib, reference);
		const char *score = xml_attr_or(set, "score", xml_get_attr(constraint, "score"));
		long long members = 0;

		XML_EACH(member, set, "resource_ref")
			members += tag_member_count(size, xml_get_attr(member, "id"));
		pairs += members * MAX(previous, 1);
		/* These relate every member to every other one. */
		if (xml_attr_equals(constraint, "kind", "Serialize") ||
		    (xml_has_tag(constraint, "rsc_colocation") && cib_parse_score(score) < 0))
			pairs += members * members / 2;
		previous = members;
		if (members > EXPANDED_CONSTRAINTS_MAX || pairs > EXPANDED_CONSTRAINTS_MAX)
			return EXPANDED_CONSTRAINTS_MAX + 1;
	}
	return pairs;
}

static int check_size_limits(const struct size_limit *limits, size_t count, struct fault *fault)
{
	for (size_t i = 0; i < count; i++)
		if (limits[i].actual > limits[i].max)
			return fault_set(fault, FAULT_ARGS, -E2BIG,
					 "the CIB is too large: it exceeds the limit of %lld %s",
					 limits[i].max, limits[i].description);
	return 0;
}

/* Returns the end of the tag or comment that starts at the text, and counts its attributes. */
static const char *find_xml_tag_end(const char *text, long long *ret_attributes)
{
	*ret_attributes = 0;
	if (starts_with(text, "<!--")) {
		const char *end = strstr(text, "-->");

		return end ? end : text + strlen(text);
	}
	text += 1 + strcspn(text + 1, "\"'<>");
	for (; *text == '"' || *text == '\''; ++*ret_attributes) {
		text = strchrnul(text + 1, *text);
		if (*text)
			text += 1 + strcspn(text + 1, "\"'<>");
	}
	return text;
}

int check_xml_limits(const char *bytes, size_t length, struct fault *fault)
{
	AUTO_FREE char *text = calloc(length + 1, 1);
	long long depth = 0, attributes;
	int r = 0;

	if (!text)
		return fault_no_memory(fault);
	/* Without its NUL bytes, the markup of UTF-16 is ASCII. */
	for (size_t from = 0, to = 0; from < length; from++)
		if (bytes[from])
			text[to++] = bytes[from];
	for (const char *tag = strchr(text, '<'); !r && tag;) {
		const char *end = find_xml_tag_end(tag, &attributes);
		const struct size_limit limits[] = {
			{depth, XML_DEPTH_MAX, "levels of nested elements"},
			{attributes, XML_ATTRS_PER_ELEMENT_MAX, "attributes in one element"},
			{end - tag, XML_TAG_BYTES_MAX, "bytes in one tag or comment"},
			{starts_with(tag, "<!ENTITY"), 0, "entity declarations"},
		};

		r = check_size_limits(limits, ARRAY_SIZE(limits), fault);
		if (tag[1] == '/')
			depth--;
		else if (tag[1] != '!' && tag[1] != '?' && end[-1] != '/')
			depth++;
		tag = strchr(end, '<');
	}
	return r;
}

static int check_cib_size(const struct cib_size *size, struct fault *fault)
{
	const struct size_limit limits[] = {
		{size->node_count, CIB_NODES_MAX, "nodes"},
		{size->instance_count, TOTAL_INSTANCES_MAX, "resource instances"},
		{size->max_instances_per_resource, INSTANCES_PER_RESOURCE_MAX,
		 "instances in one group, clone or bundle"},
		{size->instance_count > TOTAL_INSTANCES_MAX ?
			 0 :
			 size->instance_count * size->node_count,
		 INSTANCE_NODE_PAIRS_MAX, "combinations of an instance and a node"},
		{size->expanded_constraint_count, EXPANDED_CONSTRAINTS_MAX,
		 "constraints, with sets, tags and patterns expanded"},
		{size->status_entry_count, CIB_STATUS_ENTRIES_MAX,
		 "operation results and node attributes"},
		{size->element_count, XML_ELEMENTS_MAX, "configuration elements"},
	};

	return check_size_limits(limits, ARRAY_SIZE(limits), fault);
}

/* Returns 0, or -E2BIG or -ENOMEM with the fault set. */
static int check_cib_limits(const struct cib *cib, struct fault *fault)
{
	AUTO_FREE long long *counts = calloc(cib->id_element_count + 1, sizeof(long long));
	const xmlNode *nodes = cib_section(cib, "nodes");
	struct cib_size size = {.cib = cib, .tag_member_counts = counts};
	long long remote = 0;

	if (!counts)
		return fault_no_memory(fault);
	XML_EACH_IN_TREE(element, cib->configuration) {
		size.element_count++;
		if (xml_has_tag(element, "obj_ref"))
			counts[cib_element_position(cib, xml_get_attr(element->parent, "id"))]++;
		if (xml_get_attr(element, "template"))
			counts[cib_element_position(cib, xml_get_attr(element, "template"))]++;
		if (xml_has_tag(element, "bundle"))
			remote += bundle_replicas(element);
		else if (xml_attr_equals(element, "name", "remote-node") ||
			 (xml_has_tag(element, "primitive") &&
			  xml_attr_equals(element, "type", "remote")))
			remote++;
	}
	counts[cib->id_element_count] = 0;
	XML_EACH(node, nodes, "node")
		size.node_count += !xml_attr_equals(node, "type", "remote");
	size.node_count =
		MAX(MAX(size.node_count + remote, (long long)xml_count_in_tree(nodes, "node")),
		    (long long)xml_count_in_tree(cib->status, "node_state"));
	count_resource_instances(&size);
	count_status_entries(&size);
	XML_EACH(constraint, cib_section(cib, "constraints"), NULL)
		if (size.expanded_constraint_count <= EXPANDED_CONSTRAINTS_MAX)
			size.expanded_constraint_count +=
				count_expanded_constraints(&size, constraint);
	return check_cib_size(&size, fault);
}

void skip_probes_if_too_many(struct cib *cib)
{
	const size_t needed = cib->primitive_count * xml_count_in_tree(cib->status, "node_state");

	if (needed > xml_count_in_tree(cib->status, "lrm_resource") + SIMULATED_PROBES_MAX)
		cib_set_option(cib, "enable-startup-probes", "false");
}

static int query_cib(const char *file, const struct deadline *deadline, struct fault *fault,
		     struct buf *text)
{
	static const char *const argv[] = {"cibadmin", "--query", NULL};
	const struct program_call call = {
		.argv = argv, .cib_file = file, .is_pacemaker_tool = true};

	return program_run(&call, deadline, fault, text);
}

/* Returns the program that decompresses the bytes, or NULL if they are not compressed. */
static const char *find_decompressor(const struct buf *bytes)
{
	static const struct decompressor {
		const char *magic, *program;
	} formats[] = {{"BZh", "bzip2"}, {"\037\213", "gzip"}, {"\3757zXZ", "xz"}};

	for (size_t i = 0; i < ARRAY_SIZE(formats); i++)
		if (starts_with(bytes->data, formats[i].magic))
			return formats[i].program;
	return NULL;
}

/* Replaces the bytes with their decompressed content. */
static int decompress(const char *program, const struct deadline *deadline, struct fault *fault,
		      struct buf *bytes)
{
	char path[TEMP_FILE_PATH_MAX];
	const char *const argv[] = {program, "--decompress", "--stdout", path, NULL};
	const struct program_call call = {.argv = argv, .output_max = CIB_SIZE_MAX};
	AUTO_CLOSE int file = temp_file_create(bytes, fault, path);

	buf_clear(bytes);
	return file < 0 ? file : program_run(&call, deadline, fault, bytes);
}

static int read_cib_file(const char *file, const struct deadline *deadline, struct fault *fault,
			 struct buf *text)
{
	int r = strcmp(file, "-") ? file_read(file, CIB_SIZE_MAX, text) :
				    file_read_fd(STDIN_FILENO, CIB_SIZE_MAX, text);
	const char *program = find_decompressor(text);
	char reason[FILE_ERROR_TEXT_MAX];

	if (!r && program) {
		r = decompress(program, deadline, fault, text);
		/* cibadmin also decompresses, but only a CIB whose schema it knows. */
		if (r == -ENOENT && !query_cib(file, deadline, NULL, text))
			return 0;
		if (r != -EFBIG)
			return r;
	}
	return r ? fault_set(fault, FAULT_ARGS, r, "cannot read %s: %s", file,
			     file_error_text(r, CIB_SIZE_MAX, reason)) :
		   0;
}

int cib_load(const char *file, const struct deadline *deadline, struct fault *fault,
	     struct cib *ret_cib, long long *ret_time)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct stat st;
	int r = file ? read_cib_file(file, deadline, fault, &text) :
		       query_cib(NULL, deadline, fault, &text);

	if (!r)
		r = check_xml_limits(text.data, text.length, fault);
	if (r)
		return r;
	if (ret_time)
		*ret_time = file && !stat(file, &st) ? (long long)st.st_mtime :
						       (long long)time(NULL);
	r = cib_parse(text.data, text.length, fault, ret_cib);
	return r ? r : check_cib_limits(ret_cib, fault);
}

void local_node_name(const struct deadline *deadline, char name[256])
{
	static const char *const argv[] = {"crm_node", "--name", NULL};
	AUTO_BUF struct buf text = BUF_INIT;

	if (!program_read_output(argv, deadline, NULL, &text) && text.length && text.length < 256) {
		line_sanitize(text.data);
		memcpy(name, text.data, strlen(text.data) + 1);
	} else if (gethostname(name, 256)) {
		name[0] = '\0';
	}
	name[255] = '\0';
}
