/* Matches the rules of an API's spec.operations to the operations of its documents.
 *
 * Users write `match` as an operationId, "METHOD /path", a path with a final wildcard (a
 * "prefix"), "tag:NAME" or "*". The documents in a gateway's image have no tags, so every match
 * except "*" is resolved before it is sent to the gateway, to the form
 * {"/base/path": ["GET /status"]}.
 */
#ifndef COMPILER_SETTING_RULE_H
#define COMPILER_SETTING_RULE_H

#include "compiler/openapi/model.h"

#define RULE_TAG_PREFIX "tag:"
#define RULE_MATCH_FORMS "an operationId, \"GET /path\", \"/prefix/*\", \"tag:NAME\" or \"*\""

/* Normalizes a route, so "GET /items/{id}/" becomes "GET /items/{}". Returns NULL if the text is
 * not a method and a path. */
char *rule_route_shape(struct arena *a, const char *text);

/* Returns the template of a match that is a path with a final wildcard, or NULL. */
const char *rule_prefix_parse(struct arena *a, const char *text);

/* Returns a field of the rule that only a rule for single operations may have, or NULL. */
const char *rule_find_narrow_field(const struct model_rule *rule);

/* Returns a route as a match names it, such as "GET /items/{id}". */
const char *rule_route_text(
	struct arena *a, const struct model_operation *op, const char *template);

/* Returns whether the rule may admit further callers. Both values of signIn may: one replaces the
 * gateway's credentials, and the other skips the service. */
bool rule_opens(const struct model_rule *rule);

/* Makes the object at p a rule that matches nothing yet. */
void rule_init(const struct model *m, struct model_rule *rule, struct place p);

/* Returns a rule with settings that an operation takes from elsewhere. `path` names their source in
 * messages, as does the member `match`. */
struct model_rule *rule_derive(
	const struct model *m, const char *path, const struct json *settings);

/* Checks the names and the combination of the settings of a rule or a route. */
void rule_check_settings(struct model *m, const struct model_rule *rule);

/* Returns "tag" or "prefix" if the rule matches by one, and otherwise NULL. A later release of a
 * document may add operations to such a group. */
const char *rule_group_kind(const struct model_rule *rule);

/* Returns whether the rule's field `tool` does more than disable tools. */
bool rule_configures_tool(const struct model_rule *rule);

/* Sets m->rules from m->fields. */
void rules_read(struct model *m);

/* Returns whether a rule for "*" has open: true. Later rules may close operations again. */
bool rules_open_all(const struct model *m);

/* Sets op->rules. Needs the operation's method, template, operationId and tags. */
void rules_match(struct model *m, struct model_operation *op);

/* Returns an operation of the route that has only its rules, so that setting_origins works. */
struct model_operation rules_preview_route(
	struct model *m, struct model_route *route, enum method method);

/* Returns whether the rules give both operations the same settings. */
bool rules_are_equal(const struct model_operation *x, const struct model_operation *y);

/* Returns a copy of the fields in which each `match` is resolved, or NULL if `fields` is NULL. */
struct json *rules_resolve(struct arena *a, const struct json *fields, const struct vec *models);

#endif
