/* A contract's endpoints: read, written, and changed when a gateway starts.
 *
 * The environment may say where a backend is and how to log in there, without a build. For an
 * endpoint named "inventory_prod":
 *
 *   inventory_prod_endpoint_0        the first URL; _1 the second, …: one that is there is replaced
 *   inventory_prod_basic_username
 *   inventory_prod_basic_password
 *
 * A login (login.h) is bound to backends instead of a name, and goes before those variables.
 *
 * API_NAMESPACE and API_NAME name the API object that the gateway serves.
 * GATEWAY_API_KEY_MAX_SECONDS is the longest life of an API key that it issues.
 */
#ifndef GATEWAY_CORE_CONTRACT_ENDPOINT_H
#define GATEWAY_CORE_CONTRACT_ENDPOINT_H

#include "gateway/core/contract/contract.h"
#include "lib/base/attr.h"

struct arena;
struct err;
struct json;

/* Fills contract.targets. */
bool endpoints_link(struct arena *a, struct contract *c, struct err *err) MUST_CHECK;

/* Not for that of a key manager. */
struct json *endpoint_json(struct arena *a, const struct contract_endpoint *e);

bool contract_codes_have(const struct contract_codes *codes, unsigned int status);

/* It gets some of the requests that no `when` selects. */
static inline bool endpoint_url_has_share(const struct contract_endpoint *e, size_t url)
{
	return e->n_weights == 0 || e->weights[url] > 0;
}

bool endpoint_url_is_drained(const struct contract_endpoint *e, size_t url); /* it gets none */

/* Its attempts have metrics for each URL. */
static inline bool endpoint_is_metered(const struct contract_endpoint *e)
{
	return e->n_weights > 0 || e->ejection;
}

/* For a variable that sets an endpoint's URL or login: what is expected, or NULL if text is valid.
 */
const char *endpoint_variable_expected(struct arena *a, const char *variable, const char *text);

/* The second spelling of a variable, with "_" for "-" and ".". */
char *endpoint_variable_for_shells(struct arena *a, const char *variable);

struct environment {
	const char *(*get)(
		const void *self, const char *name); /* NULL: there is no such variable */
	const void *self;
};

/* err begins with the variable's name and a colon. It may quote the value. */
bool contract_override(struct arena *a, struct contract *c, const struct environment *env,
	struct err *err) MUST_CHECK;

#endif
