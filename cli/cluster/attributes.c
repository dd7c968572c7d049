// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/attributes.h"

#include "base/text.h"

const char *rule_node_attribute(const xmlNode *element)
{
	XML_EACH_IN_TREE(expression, element) {
		const char *name = xml_attr_or(expression, "attribute", "#");

		if (*name != '#')
			return name;
	}
	return NULL;
}

const char *attribute_publisher(const struct cib *cib, const char *attribute)
{
	CIB_EACH_PRIMITIVE(primitive, cib) {
		const char *named =
			resource_has_agent(primitive, "ocf:quorate:mysql") ?
				(cib_parameter(cib, primitive, "reader_attribute") ?: "readable") :
				cib_parameter(cib, primitive, "attribute");

		if (!strcmp(named ?: "", attribute) ||
		    word_is_in(skip_prefix(attribute, primitive->id) ?: "", "-current -unready"))
			return primitive->id;
	}
	return NULL;
}
