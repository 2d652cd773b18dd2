#include "gateway/core/override/field.h"

#include <ctype.h>

#include "lib/base/attr.h"

/* Backends ignore a name's letter case, and OData calls PATCH "MERGE". */
static const struct {
	const char *name;
	enum method method;
} names[] = {
	{ "get", METHOD_GET },
	{ "head", METHOD_HEAD },
	{ "post", METHOD_POST },
	{ "put", METHOD_PUT },
	{ "delete", METHOD_DELETE },
	{ "patch", METHOD_PATCH },
	{ "merge", METHOD_PATCH },
	{ "options", METHOD_OPTIONS },
	{ "query", METHOD_QUERY },
};

void name_matcher_add(struct name_matcher *m, unsigned char c)
{
	static const char word[] = "method";

	switch (m->state) {
	case NAME_AT_START:
		if (c == '_' || c == '.')
			m->state = NAME_IN_WORD;
		else if (!isspace(c) && c != '[' && c != ']')
			m->state = NAME_DIFFERS;
		break;
	case NAME_IN_WORD:
		if (tolower(c) != word[m->n_letters])
			m->state = NAME_DIFFERS;
		else if (!word[++m->n_letters])
			m->state = NAME_COMPLETE;
		break;
	case NAME_COMPLETE:
		m->state = isalnum(c) || c == '_' || c == '-' || c == '.' ? NAME_DIFFERS
									  : NAME_MATCHED;
		break;
	case NAME_MATCHED:
	case NAME_DIFFERS:
		break;
	}
}

static bool name_is_candidate(const struct value_matcher *m, size_t i)
{
	return !(m->excluded & 1U << i);
}

bool value_matcher_add(struct value_matcher *m, unsigned int allowed_methods, unsigned char c)
{
	bool has_candidate = false;

	if (isspace(c))
		return value_matcher_may_end(m);
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		if (c && name_is_candidate(m, i) && allowed_methods & names[i].method &&
			names[i].name[m->n_letters] == tolower(c))
			has_candidate = true;
		else
			m->excluded |= 1U << i;
	}
	m->n_letters++;
	return has_candidate;
}

bool value_matcher_may_end(const struct value_matcher *m)
{
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (name_is_candidate(m, i) && !names[i].name[m->n_letters])
			return true;
	return m->n_letters == 0;
}

enum method override_parse(struct span value)
{
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (span_is_nocase(value, names[i].name))
			return names[i].method;
	return METHOD_OTHER;
}
