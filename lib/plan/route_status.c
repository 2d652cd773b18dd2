#include "lib/plan/route_status.h"

#include "lib/api/object.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *member_or(const struct json *object, const char *key, const char *otherwise)
{
	return json_get_str(object, key) ? json_get_str(object, key) : otherwise;
}

/* Compares two parentRefs of the Gateway API. `ns` is the default namespace. */
static bool parent_eq(const struct json *x, const struct json *y, const char *ns)
{
	return str_eq(member_or(x, "name", ""), member_or(y, "name", "")) &&
	       str_eq(member_or(x, "namespace", ns), member_or(y, "namespace", ns)) &&
	       str_eq(member_or(x, "sectionName", ""), member_or(y, "sectionName", ""));
}

static bool condition_is_true(const struct json *c)
{
	return str_eq(json_get_str(c, "status"), "True");
}

/* Returns a condition from one entry of status.parents or status.ancestors, or NULL if it is
 * missing or was written for an older generation. */
static const struct json *condition_find(
	const struct json *object, const struct json *entry, const char *type)
{
	json_foreach (c, json_get(entry, "conditions"))
		if (str_eq(json_get_str(c, "type"), type) &&
			json_get_int(c, "observedGeneration", 0) >= meta_generation(object))
			return c;
	return NULL;
}

const struct json *route_status_condition(const struct json *object)
{
	const struct json *parent = json_first(json_path(object, "spec", "parentRefs", NULL));
	const char *ns = member_or(json_get(object, "metadata"), "namespace", "");
	const struct json *found = NULL;

	/* An HTTPRoute has status.parents. A BackendTLSPolicy has no parentRefs, and uses
	 * status.ancestors. */
	json_foreach (entry, json_path(object, "status", parent ? "parents" : "ancestors", NULL)) {
		const struct json *accepted = condition_find(object, entry, "Accepted");
		const struct json *resolved = condition_find(object, entry, "ResolvedRefs");

		if (!accepted || (parent && !parent_eq(parent, json_get(entry, "parentRef"), ns)))
			continue;
		if (condition_is_true(accepted) && (!resolved || condition_is_true(resolved)))
			return accepted;
		if (!found)
			found = condition_is_true(accepted) ? resolved : accepted;
	}
	return found;
}

const char *route_status_state(const struct json *object)
{
	const struct json *c = route_status_condition(object);

	if (!c)
		return "";
	if (condition_is_true(c))
		return "Accepted";
	/* The condition is not True, so its reason must not be mistaken for the state
	 * "Accepted". */
	return str_eq(json_get_str(c, "reason"), "Accepted") ? "Refused"
							     : member_or(c, "reason", "Refused");
}
