/* Finds out why a setting that a rule gives to an operation has no effect there. Each function
 * returns the reason and a remedy, as a text that continues "has no effect, because", or NULL. */
#ifndef COMPILER_LINT_OBSTACLE_H
#define COMPILER_LINT_OBSTACLE_H

#include "compiler/setting/setting.h"

/* One setting of a rule, at one operation that the rule matches. */
struct rule_use {
	struct model *m;
	const struct model_operation *op;
	const struct model_rule *rule;
	const struct setting_row *row;
	const struct json *value;
	bool replaces_value; /* of an earlier rule or of the operation's extension */
};

/* Looks for the obstacles of all settings, and for those of the setting's row. */
const char *obstacle_find(const struct rule_use *use);

/* The rows of single settings name these functions. */
const char *obstacle_of_backend_setting(const struct rule_use *use);
const char *obstacle_of_cache(const struct rule_use *use);
const char *obstacle_of_forward_token(const struct rule_use *use);
const char *obstacle_of_headers(const struct rule_use *use);
const char *obstacle_of_identification(const struct rule_use *use);
const char *obstacle_of_limits(const struct rule_use *use);
const char *obstacle_of_ranges(const struct rule_use *use);
const char *obstacle_of_retry_on(const struct rule_use *use);
const char *obstacle_of_tool(const struct rule_use *use);
const char *obstacle_of_validation(const struct rule_use *use);

#endif
