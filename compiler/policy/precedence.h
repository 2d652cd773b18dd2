/* Merges the value of one setting with the defaults and overrides of APIPolicies.
 *
 * A policy in report mode has no effect. To find what it would change, the merge is repeated with
 * that policy as the `trial`, which counts as enforced. */
#ifndef COMPILER_POLICY_PRECEDENCE_H
#define COMPILER_POLICY_PRECEDENCE_H

#include "compiler/setting/setting.h"

/* One setting of the root or of an operation, while policies are applied to it. */
struct policy_subject {
	struct model *m;
	const struct model_operation *op; /* NULL for the root */
	const struct setting_row *row;
	const char *path;    /* names the setting in recorded changes; if NULL, none are recorded */
	struct place source; /* the API's own source of the setting */
};

struct merged {
	const struct json *value; /* in the form of a field, or NULL if no source has a value */
	/* The sources of the value (struct setting_origin *), strongest first. Each member of the
	 * value comes from the first source that sets it. */
	struct vec origins;
};

/* Merges a setting from all its sources, for an operation or, if op is NULL, for the root. The
 * setting must have a field. An operation inherits whatever its own value lacks. */
struct merged setting_merge(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* Merges the root's `authorization`, with the policy `trial` as enforced unless it is NULL. */
struct merged policy_merge_authorization(struct model *m, const struct model_policy *trial);

/* Works like setting_merge, and records the policies' changes if the subject has a path. */
struct merged precedence_merge(const struct policy_subject *s, const struct model_policy *trial);

/* Applies overrides and defaults to *ret, which holds the API's own value and sources. */
void precedence_merge_policies(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret);

/* Fills in what ret->value lacks from the policies' defaults. A MERGE_WHOLE_DEFAULT setting takes a
 * default only if it has no value at all. */
void precedence_merge_defaults(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret);

/* Records each difference as a change by policy p, and warns if the API loses a value. */
void precedence_record_changes(const struct policy_subject *s, const struct model_policy *p,
	const struct json *before, const struct json *after);

/* ---- for the rows of single settings ---- */

/* Takes the template of the strongest source that sets errorBody or `errors`, because both choose
 * the format of errors. Otherwise, an API's template would undo an override of `errors`. */
void precedence_merge_error_body(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret);

/* Merges `responseCache`. No policy turns on a cache that the API has turned off, because only its
 * author knows whether responses are personal. */
void precedence_merge_cache(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret);

/* Merges `headers`, on which a policy's `cors` and `authorization` have an effect, too. */
void precedence_merge_headers(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret);

/* Returns the policy whose service is asked before the API's own, or NULL. */
const struct model_policy *precedence_find_first_service(
	struct model *m, const struct model_policy *trial);

/* Merges the policies only into the API's value, because an operation's is a separate check. */
void precedence_merge_at_root(
	const struct policy_subject *s, const struct model_policy *trial, struct merged *ret);

#endif
