/* Writes the access log's keys from which `toolkit learn` proposes corrections to the OpenAPI
 * document. "causes" has the schema rules that a request or response has violated, and
 * "repeated_lists" the parameters whose style must not change. */
#ifndef GATEWAY_NGINX_TELEMETRY_CAUSES_H
#define GATEWAY_NGINX_TELEMETRY_CAUSES_H

struct vec;
struct violations;

/* Writes the key with its comma, and each distinct cause that fits before `end`. Returns the new
 * `at`. */
char *causes_write(char *at, const char *end, const struct violations *of_request,
	const struct violations *of_response);

/* Works like causes_write for the names of the lists that a request has repeated. */
char *repeated_lists_write(char *at, const char *end, const struct vec *names);

#endif
