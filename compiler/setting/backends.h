/* x-apim-backends: production backends with weights. They replace all others of the document. */
#ifndef COMPILER_SETTING_BACKENDS_H
#define COMPILER_SETTING_BACKENDS_H

#include "compiler/setting/setting.h"

void backends_read(const struct setting *s);

/* These settings handle failing backends. Once all endpoints are read, backends_apply_settings
 * copies them to each one. */
void backends_read_ejection(const struct setting *s);
void backends_read_breaker(const struct setting *s);
void backends_read_retry_on(const struct setting *s);
void backends_apply_settings(struct model *m);

/* Returns whether the operation's calls to the endpoint, which may be NULL, have retries. */
bool backends_are_retried(const struct model_operation *op, const struct model_endpoint *e);

/* Returns whether the operation, or the root if op is NULL, has its own list, even an invalid one.
 */
bool backends_are_given(struct model *m, const struct model_operation *op);

#endif
