/* Lets a rollback ignore the rules for operations that only the newest image has (ADR 173). */
#ifndef API_SVC_INPUTS_ROLLBACK_RULES_H
#define API_SVC_INPUTS_ROLLBACK_RULES_H

struct arena;
struct inputs;
struct needs;
struct toolkit_inputs;
struct toolkit_scan;

/* Requests the saved documents of the newest image, if the API is rolled back and has rules. */
void rollback_rules_need(const struct inputs *in, struct needs *n);

/* If the scan of a rollback's documents has found such rules, makes them optional in target->fields
 * and scans again. If that is not safe, or the rollback would bypass a rule, the reason replaces
 * the scan's errors. */
void rollback_rules_excuse(struct arena *a, const struct inputs *in, struct toolkit_inputs *target,
	struct toolkit_scan *scan);

#endif
