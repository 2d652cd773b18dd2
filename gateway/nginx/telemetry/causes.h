/* Writes the access log's key "causes": the schema rules that a request or response has violated.
 * `toolkit learn` reads it to propose corrections to the OpenAPI document. */
#ifndef GATEWAY_NGINX_TELEMETRY_CAUSES_H
#define GATEWAY_NGINX_TELEMETRY_CAUSES_H

struct violations;

/* Writes the key with its comma, and each distinct cause that fits before `end`. Returns the new
 * `at`. */
char *causes_write(char *at, const char *end, const struct violations *of_request,
	const struct violations *of_response);

#endif
