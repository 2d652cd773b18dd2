/* Cross-field validation of the contract, the gateway's compiled configuration. The tables in
 * format*.c call each function after reading its object. The comments name the file that defines
 * the function. */
#ifndef GATEWAY_CORE_CONTRACT_FINISH_H
#define GATEWAY_CORE_CONTRACT_FINISH_H

#include "gateway/core/contract/field.h"

bool key_finish(struct loader *l, void *object);	      /* check.c */
bool issuer_finish(struct loader *l, void *object);	      /* check.c */
bool key_location_finish(struct loader *l, void *object);     /* check.c */
bool scheme_finish(struct loader *l, void *object);	      /* check.c */
bool requirement_finish(struct loader *l, void *object);      /* check.c */
bool operation_finish(struct loader *l, void *object);	      /* check.c */
bool traffic_finish(struct loader *l, void *object);	      /* check.c */
bool path_finish(struct loader *l, void *object);	      /* check.c */
bool api_finish(struct loader *l, void *object);	      /* check.c */
bool contract_finish(struct loader *l, void *object);	      /* check.c */
bool breaker_finish(struct loader *l, void *object);	      /* endpoint.c */
bool endpoint_finish(struct loader *l, void *object);	      /* endpoint.c */
bool affinity_finish(struct loader *l, void *object);	      /* affinity.c */
bool scripts_finish(struct loader *l, void *object);	      /* check.c */
bool limit_finish(struct loader *l, void *object);	      /* check.c */
bool limits_finish(struct loader *l, void *object);	      /* check.c */
bool response_finish(struct loader *l, void *object);	      /* body.c */
bool example_finish(struct loader *l, void *object);	      /* mock.c */
bool cors_finish(struct loader *l, void *object);	      /* cors.c */
bool backend_path_finish(struct loader *l, void *object);     /* backend_path.c */
bool backend_rivals_finish(struct loader *l, void *object);   /* backend_path.c */
bool source_ranges_finish(struct loader *l, void *object);    /* source_ranges.c */
bool request_headers_finish(struct loader *l, void *object);  /* header_rules.c */
bool response_headers_finish(struct loader *l, void *object); /* header_rules.c */

bool body_schema_read(struct loader *l, const struct json *v, void *schema);
bool body_schemas_link(struct loader *l); /* call it after the last schema has been read */
struct json *body_schema_write(struct arena *a, const void *schema);

/* Checks that a user name or password, which may be NULL, has no control character and none of
 * `refused`. */
bool login_ok(struct loader *l, const char *key, const char *text, const char *refused);

#endif
