#include "lib/api/apipolicy.h"

#include <string.h>

#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The spec as the user wrote it. SPEC_FIELD refers to the members of this struct. */
struct written {
	struct api_policy policy;
	const char *mode;
};

/* clang-format off */
const struct spec_field api_policy_fields[] = {
	SPEC_FIELD("namespaces", policy.namespaces, EFFECT_IN_PLACE, TENANTS_REFUSED, FIELD_STRINGS),
	SPEC_FIELD("exceptNamespaces", policy.except_namespaces, EFFECT_IN_PLACE, TENANTS_REFUSED, FIELD_STRINGS),
	SPEC_FIELD("defaults", policy.defaults, EFFECT_IN_PLACE, TENANTS_REFUSED, FIELD_OBJECT),
	SPEC_FIELD("overrides", policy.overrides, EFFECT_IN_PLACE, TENANTS_REFUSED, FIELD_OBJECT),
	SPEC_FIELD("openOperations", policy.open_operations, EFFECT_IN_PLACE, TENANTS_REFUSED, FIELD_LIST),
	SPEC_FIELD("mode", mode, EFFECT_IN_PLACE, TENANTS_REFUSED, FIELD_STRING),
	{ .field.key = NULL },
};
/* clang-format on */

/* Accepts the name of a namespace with at most one "*". The "*" is validated as if it were a
 * letter. */
static bool pattern_is_valid(struct arena *a, const char *pattern)
{
	char *name = arena_dup(a, pattern);
	char *star = strchr(name, '*');

	if (star)
		*star = 'x';
	return name_is_label(name);
}

static void patterns_check(
	struct arena *a, struct findings *f, const char *path, const struct vec *patterns)
{
	vec_foreach (const char *, pattern, patterns)
		if (!pattern_is_valid(a, pattern))
			finding_add(f, FINDING_INVALID_FIELD, path,
				"has \"%.64s\", expected the name of a namespace with at most one \"*\", such as team-*",
				pattern);
}

void api_policy_decode(
	struct arena *a, const struct json *object, struct api_policy *ret, struct findings *f)
{
	const struct json *spec = json_get(object, "spec");
	const char *name = ref_of(object).name;
	struct written w = { .policy.name = name ? name : "", .mode = "enforce" };

	spec_read(f, spec, api_policy_fields, &w);
	*ret = w.policy;
	ret->is_report = str_eq(w.mode, "report");
	if (!ret->is_report && !str_eq(w.mode, "enforce"))
		finding_add(f, FINDING_INVALID_FIELD, "spec.mode",
			"is \"%.32s\", expected enforce or report", w.mode);
	if (json_is_array(json_get(spec, "namespaces")) && ret->namespaces.n == 0)
		finding_add(f, FINDING_INVALID_FIELD, "spec.namespaces",
			"is empty; list namespaces, or remove it to select all");
	patterns_check(a, f, "spec.namespaces", &ret->namespaces);
	patterns_check(a, f, "spec.exceptNamespaces", &ret->except_namespaces);
}

static bool pattern_matches(const char *pattern, const char *ns)
{
	const size_t n = strcspn(pattern, "*");

	if (pattern[n] == '\0')
		return str_eq(pattern, ns);
	return strncmp(pattern, ns, n) == 0 && str_ends(ns + n, pattern + n + 1);
}

static bool patterns_match(const struct vec *patterns, const char *ns)
{
	vec_foreach (const char *, pattern, patterns)
		if (pattern_matches(pattern, ns))
			return true;
	return false;
}

bool api_policy_selects(const struct api_policy *policy, const char *ns)
{
	if (!ns)
		return true;
	if (patterns_match(&policy->except_namespaces, ns))
		return false;
	return policy->namespaces.n == 0 || patterns_match(&policy->namespaces, ns);
}

const char *api_policy_object(const char *name)
{
	return name && str_starts(name, API_POLICY_PREFIX) ? name + strlen(API_POLICY_PREFIX)
							   : NULL;
}
