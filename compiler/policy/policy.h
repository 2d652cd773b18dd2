/* Validates and selects APIPolicy objects, and passes them to the compiler. */
#ifndef COMPILER_POLICY_POLICY_H
#define COMPILER_POLICY_POLICY_H

#include "compiler/openapi/reader.h"
#include "lib/api/apipolicy.h"

/* Checks the settings and openOperations of one policy without an API. `spec` is the path of its
 * spec, for messages. */
void policy_check(struct reader *r, const char *spec, const struct api_policy *policy);

struct selected_policy {
	struct api_policy spec;
	const char *error; /* such as "spec.mode: is …", or NULL if the policy is valid */
};

/* Adds the object to a list of struct selected_policy if it selects the namespace. The list is
 * sorted by name, and the object replaces an earlier one of its name. */
void policy_select(struct arena *a, const struct json *object, const char *ns, struct vec *list);

/* Returns an API's fields, with the valid policies of that list as FIELD_API_POLICIES. */
const struct json *policy_add_to_fields(
	struct arena *a, const struct json *fields, const struct vec *list);

enum policy_part {
	POLICY_DEFAULTS,
	POLICY_OVERRIDES,
};

/* Returns the strongest enforced policy of the list that has the field in that part, or NULL. */
const struct api_policy *policy_strongest(
	const struct vec *list, enum policy_part part, const char *field);

/* Returns the objects that the result of policy_strongest names in `security` or `rateLimits`, as
 * const char * with API_POLICY_PREFIX. */
struct vec policy_objects(
	struct arena *a, const struct vec *list, enum policy_part part, const char *field);

/* Returns a copy of the fields in which the policies' default Security replaces the documents'
 * schemes, as spec.security would. It changes nothing if a policy overrides `security`. */
const struct json *policy_pin_security(
	struct arena *a, const struct json *fields, const struct vec *list);

/* Replaces the policies in a stage (the settings that a gateway's pods get). No documents are read,
 * so the gateway has to decide which defaults to skip (compile/defaults.h). */
void policy_replace_in_stage(struct arena *a, struct toolkit_inputs *stage, const struct vec *list);

/* Returns whether these fields are from policy_replace_in_stage. */
bool policy_defaults_are_unsettled(const struct json *fields);

#endif
