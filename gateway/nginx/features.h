/* The life cycle of all features. features.c has the table, and apim.h its order. */
#ifndef GATEWAY_NGINX_FEATURES_H
#define GATEWAY_NGINX_FEATURES_H

#include "gateway/nginx/apim.h"

/* In the master, at each start and reload, and for `nginx -t`. A failure has been logged. */
bool features_configure(ngx_conf_t *cf, struct apim *m);

/* In each worker, for the root. */
bool features_start(struct apim *m, ngx_cycle_t *cycle);
void features_stop(struct apim *m);

/* For each revision. What a feature has loaded ends with the revision's arena. */
bool features_load(struct apim *m, struct err *err);

/* Just before m gets the new requests. The old revision must still finish its own. */
void features_replace(struct apim *m, struct apim *old);

/* Before that, valid requests could be refused. */
bool features_are_ready(const struct apim *m);

#endif
