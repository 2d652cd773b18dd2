/* A setting of the gateway, and which of its sources applies.
 *
 * A setting has up to two sources: an extension of the document, and a field of the API. From the
 * weakest to the strongest: the root's extension, the operation's extension, the API's field, and
 * the last matching rule of spec.operations. compiler/extension.c has the table of all settings.
 * APIPolicies add defaults below these and overrides above them: see policy/apply.h.
 */
#ifndef COMPILER_SETTING_SETTING_H
#define COMPILER_SETTING_SETTING_H

#include "compiler/setting/row.h"

/* Returns the operation's settings for writing. The first call copies them from the API's, which
 * are complete before any operation is read. Read them through op->contract.traffic. */
struct contract_traffic *operation_own_traffic(struct arena *a, struct model_operation *op);

/* Returns the settings into which a reader writes: the root's, or the operation's own. */
struct contract_traffic *setting_traffic(const struct setting *s);

/* Reads a value of the setting into the model. */
void setting_read(const struct setting_row *row, const struct setting *s);

/* Returns the value of a row's flag. */
bool setting_is_on(const struct model *m, const struct setting_row *row);

/* Returns the number of the operation's rules up to the last one that sets `open`, if that value is
 * true, and otherwise 0. It considers either the rules for "*" or the others. */
size_t rules_count_to_opener(const struct model_operation *op, bool is_for_all);

/* Returns whether the operation's rules, from the index `first` on, leave it with a `security`,
 * `scopes` or `claims` that is not empty. */
bool rules_close(const struct model_operation *op, size_t first, bool counts_rules_for_all);

/* How one field of a rule applies to an operation that the rule matches. */
enum rule_rank {
	RULE_IN_ORDER,	  /* it beats the operation's route and the earlier rules */
	RULE_BELOW_ROUTE, /* the route has the same field, and beats this rule for "*" */
	RULE_IGNORED,	  /* this rule for "*" contradicts the route about credentials */
};

enum rule_rank setting_rule_rank(
	const struct model_operation *op, const struct model_rule *rule, const char *field);

/* Returns whether the route's own value of the field applies together with that of `rule`, which
 * is the operation's strongest rule with that field. */
bool setting_joins_route(
	const struct model_operation *op, const struct model_rule *rule, const char *field);

struct setting_origin {
	struct place place;
	/* The part that the API's stronger sources do not replace, or NULL. */
	const struct json *value;
	const struct model_rule *rule; /* NULL unless the source is a rule */
	const char *policy; /* the policy's name, or NULL for one of the API's own sources */
	bool is_default;    /* the value is the policy's default rather than its override */
};

/* Returns the API's own sources (struct setting_origin *) for an operation or, if op is NULL, for
 * the root. The strongest comes first. */
struct vec setting_origins(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* Returns whether the value has anything but empty maps and lists. It may be NULL. */
bool setting_has_entries(const struct json *v);

/* Returns the merged value of those sources, or NULL if there is none. */
const struct json *setting_own_value(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* Returns the row of an extension, which must be in the table. */
const struct setting_row *setting_row_get(const struct model *m, const char *name);

/* Returns the row of a field, which must be in the table. */
const struct setting_row *setting_row_of_field(const struct model *m, const char *field);

/* Returns the strongest source at the root (op is NULL) or at an operation. Its value is NULL if
 * that level has none. */
struct place setting_source(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* Works like setting_source, but takes the name of an extension. */
struct place setting_place(struct model *m, const struct model_operation *op, const char *name);

/* Works like setting_place, but returns the root's source if the operation has none. */
struct place setting_nearest_place(
	struct model *m, const struct model_operation *op, const char *name);

bool setting_has_field(const struct model *m, const char *field, enum extension_level level);

/* Returns an earlier operation that has the setting from the same rules, if the row can `share` it.
 * Otherwise it returns NULL, and remembers this operation. */
const struct model_operation *setting_find_peer(
	struct model *m, struct model_operation *op, const struct setting_row *row);

/* Calls the readers of the API's fields (op is NULL), or of the operation's rules. Also reads the
 * members of an extension that these do not replace. */
void settings_read_fields(struct model *m, struct model_operation *op);

#endif
