/* What the workers tell each other about revisions, in shared memory. The offer gives each member a
 * slot. */
#ifndef GATEWAY_NGINX_REVISION_PROGRESS_H
#define GATEWAY_NGINX_REVISION_PROGRESS_H

#include "gateway/nginx/apim.h"

bool progress_configure(ngx_conf_t *cf, struct apim *root);

/* A gateway has started once it has tried all revisions that it found at its start, and has the
 * keys of new issuers. That outlives workers and reloads. */
bool progress_has_started(const struct apim *root);
void progress_set_started(const struct apim *root);

/* A candidate that has passed its checks in one worker counts for all, so that they never settle on
 * different revisions. That, too, outlives workers and reloads. `contract` may be NULL. */
bool progress_has_passed(const struct apim *root, size_t slot, const char *contract);
void progress_set_passed(const struct apim *root, size_t slot, const char *contract);

/* Publishes a description of what this worker serves. */
void progress_set_served(const struct apim *root, size_t slot, const char *description);

/* Returns whether all workers have published the same description. */
bool progress_is_agreed(const struct apim *root, size_t slot);

#endif
