/* x-apim-headers: what the gateway sets and removes in requests and responses. */
#ifndef COMPILER_SETTING_HEADERS_H
#define COMPILER_SETTING_HEADERS_H

#include "compiler/setting/setting.h"

void headers_read(const struct setting *s);

/* See setting_row.share. */
void headers_share(struct arena *a, const struct model_operation *from, struct model_operation *to);

/* Refuses a rule that sets the header of backend JWTs, whose name is a setting of the gateway. */
void headers_check_jwt(struct model *m, const char *jwt_header);

/* Returns whether a rule has changed the operation's request headers. */
bool headers_are_changed_by_rule(const struct model *m, const struct model_operation *op);

/* Drops the weaker rules for every header that a stronger rule names, in any spelling. */
const struct json *headers_remainder(struct arena *a, const struct setting_pair *pair);

struct json *headers_as_field(struct reader *r, struct place p);

#endif
