/* Reports at GET /stage what each member serves and refuses. gateway/nginx/README.md has the
 * format. */
#ifndef GATEWAY_NGINX_REVISION_REPORT_H
#define GATEWAY_NGINX_REVISION_REPORT_H

#include "gateway/nginx/revision/trial.h"

/* Tells the other workers what this one serves for the member. */
void report_publish(const struct apim *root, const struct trials *t);

/* `members` is the list of all members, beginning with the default one. */
ngx_int_t report_send(ngx_http_request_t *r, const struct trials *members);

#endif
