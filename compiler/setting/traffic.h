/* Reads the settings for client address ranges, error format, timeout, retries, body size,
 * redirects and the response cache. The traffic_read functions are called through the table in
 * compiler/extension.c. */
#ifndef COMPILER_SETTING_TRAFFIC_H
#define COMPILER_SETTING_TRAFFIC_H

#include "compiler/setting/setting.h"

void traffic_read_source_ranges(const struct setting *s);
void traffic_read_errors(const struct setting *s);
void traffic_read_error_body(const struct setting *s);

/* These settings apply to the root or to an operation. */
void traffic_read_timeout(const struct setting *s);
void traffic_read_retries(const struct setting *s);
void traffic_read_body_size(const struct setting *s);
void traffic_read_cors(const struct setting *s);
void traffic_read_cache(const struct setting *s);
void traffic_read_redirects(const struct setting *s);
void traffic_read_preserve_host(const struct setting *s);
void traffic_read_buffer_requests(const struct setting *s);

/* Converts x-wso2-response-cache to the form of the field responseCache. */
struct json *traffic_cache_as_field(struct reader *r, struct place p);

/* See setting_row.yield_to_backend. */
void traffic_yield_timeout(struct contract_operation *op, const struct contract_endpoint *backend);
void traffic_yield_retries(struct contract_operation *op, const struct contract_endpoint *backend);

/* Warns of sizes above the gateway's own limit, which still applies. gateway_bytes is -1 if there
 * is none. */
void traffic_check_body_sizes(struct model *m, int64_t gateway_bytes);

/* Warns of a size above the largest body that can be validated. Call it for an operation whose JSON
 * or URL-encoded body has a schema. */
void traffic_check_validated_size(struct model *m, const struct model_operation *op);

#endif
