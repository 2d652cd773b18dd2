/* Compares a rollback's documents with those of the newest image, for which the API's rules and
 * scopeGroups were written. The rollback ignores the rules for operations that it lacks, and needs
 * those of the operations that it restores (ADR 173). */
#ifndef API_SVC_INPUTS_ROLLBACK_RULES_H
#define API_SVC_INPUTS_ROLLBACK_RULES_H

struct arena;
struct inputs;
struct json;
struct needs;
struct toolkit_inputs;
struct toolkit_scan;

/* Returns whether status.image is the image of the rollback. */
bool rollback_has_begun(const struct inputs *in);

/* Requests the saved documents of the newest image, if the API is rolled back. */
void rollback_rules_need(const struct inputs *in, struct needs *n);

/* If the scan of a rollback's documents has found such rules, makes them optional in target->fields
 * and scans again. If that is not safe, or the rollback would bypass a rule, the reason replaces
 * the scan's errors. */
void rollback_rules_excuse(struct arena *a, const struct inputs *in, struct toolkit_inputs *target,
	struct toolkit_scan *scan);

/* Adds an error to the scan if a rollback that has not begun would restore an operation without a
 * guard that its entry in the history records, or leave a guarded one to a route, or if the
 * documents that would show this are lost. If the entry has no record, each restored operation
 * needs a rule. */
void rollback_guards_check(struct arena *a, const struct inputs *in,
	const struct toolkit_inputs *target, struct toolkit_scan *scan);

/* Returns an operation of the rollback's documents whose callers need several scopes by default.
 * Returns NULL if there is none, or if the newest image relies on that default, too. */
const char *rollback_stricter_operation(const struct inputs *in,
	const struct toolkit_inputs *target, const struct toolkit_scan *scan);

/* Returns {"<scope>": true} for the scopes that the newest image's
 * operations require. It is empty without a rollback, or if those documents are lost. */
const struct json *rollback_newest_scopes(
	struct arena *a, const struct inputs *in, const struct toolkit_inputs *target);

#endif
