/* Starts, reloads and stops the module's features, such as rate limits and metrics. features.c has
 * their callbacks, and apim.h their order. A revision is one loaded version of the gateway's
 * configuration. */
#ifndef GATEWAY_NGINX_FEATURES_H
#define GATEWAY_NGINX_FEATURES_H

#include "gateway/nginx/apim.h"

/* Configures all features in the master process, at each start and reload and for `nginx -t`.
 * Failures are logged. */
bool features_configure(ngx_conf_t *cf, struct apim *m);

/* These start and stop the features in each worker. m is the root, which holds the state that all
 * revisions share. */
bool features_start(struct apim *m, ngx_cycle_t *cycle);
void features_stop(struct apim *m);

/* Loads the features' state for a revision. The state is freed with the revision's arena. */
bool features_load(struct apim *m, struct err *err);

/* Carries state over from the old revision, just before m starts to get new requests. The old
 * revision must still be able to finish its own. */
void features_replace(struct apim *m, struct apim *old);

/* Returns whether all features are ready. Until then, valid requests could be refused. */
bool features_are_ready(const struct apim *m);

#endif
