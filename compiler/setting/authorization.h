/* x-apim-authorization: an outside service that allows or denies each call. */
#ifndef COMPILER_SETTING_AUTHORIZATION_H
#define COMPILER_SETTING_AUTHORIZATION_H

#include "compiler/setting/setting.h"

void authorization_read_setting(const struct setting *s);

/* Warns if a sign-in can never succeed. Call it after the policies are applied. */
void authorization_check_sign_in(struct model *m);

/* Refuses a response header that would replace the gateway's backend JWT. */
void authorization_check_jwt(struct model *m, const char *jwt_header);

/* Returns the members of a weaker `authorization` that also apply to the stronger one's URL. The
 * protocol is never among them: read as forward authentication, OPA's 200 would admit everybody. */
const struct json *authorization_remainder(struct arena *a, const struct setting_pair *pair);

#endif
