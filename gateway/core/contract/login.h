/* A login is a set of credentials that the gateway sends to backends: a user name and password, a
 * header, a client certificate, or several of these. Each login lists the backends that may receive
 * it (ADR 56).
 *
 * Logins are secret, so they come from environment variables and never from the contract, the
 * gateway's configuration file. They are numbered from 0:
 *
 *   GATEWAY_LOGIN_0_backends         "https://a.example, https://b.example:8443"
 *   GATEWAY_LOGIN_0_username, GATEWAY_LOGIN_0_password
 *   GATEWAY_LOGIN_0_header, GATEWAY_LOGIN_0_value
 *   GATEWAY_LOGIN_0_tls_crt, GATEWAY_LOGIN_0_tls_key
 *
 * Each backend gets every login that lists it, whatever other URLs its endpoint has. If two logins
 * set the same header, or both have a certificate, the one with the higher number supplies that
 * header or certificate.
 */
#ifndef GATEWAY_CORE_CONTRACT_LOGIN_H
#define GATEWAY_CORE_CONTRACT_LOGIN_H

#include "gateway/core/contract/endpoint.h"
#include "lib/base/span.h"
#include "lib/base/vec.h"

#define LOGIN_VARIABLE "GATEWAY_LOGIN_"

enum login_entry {
	LOGIN_BACKENDS,
	LOGIN_USERNAME,
	LOGIN_PASSWORD,
	LOGIN_HEADER,
	LOGIN_VALUE,
	LOGIN_CERTIFICATE,
	LOGIN_KEY,
	LOGIN_ENTRIES,
};

/* The keys of these entries in a Secret. */
extern const char *const login_entry_names[LOGIN_ENTRIES];

/* The two members on each line are either both set or both NULL. */
struct login {
	struct vec backends; /* struct contract_target * */
	const char *username, *password;
	const char *header, *value;
	const char *certificate, *key; /* PEM; the chain follows the certificate */
	const char *basic;	       /* the Authorization header for the user name and password */
};

char *login_variable(struct arena *a, size_t number, const char *entry_name);

/* Validates the entries and fills in a login. An entry may be NULL and may end with a line break.
 * err begins with the entry's name and quotes no value. */
bool login_read(struct arena *a, const char *const entries[LOGIN_ENTRIES], struct login *ret,
	struct err *err) MUST_CHECK;

/* Returns the value of Authorization for basic authentication. The password may be NULL. */
const char *login_basic_header(struct arena *a, const char *username, const char *password);

/* Returns whether the URL matches one of the login's backends in scheme, host and port. */
bool login_lists_url(struct arena *a, const struct login *l, const char *url);

/* Returns how many of the endpoint's URLs the login lists. */
size_t login_count_urls(struct arena *a, const struct login *l, const struct contract_endpoint *e);

/* Returns whether the login sets this header, in any spelling that backends treat as the same. */
bool login_sets_header(const struct login *l, struct span name);

/* Returns whether both logins set the same header, or both have a certificate. */
bool logins_overlap(const struct login *x, const struct login *y);

/* Returns the login that supplies this header to one target of the endpoint, or NULL. */
const struct login *endpoint_find_login(
	const struct contract_endpoint *e, const struct contract_target *t, struct span name);

/* Returns whether a login sets this header for any of the endpoint's targets. */
bool endpoint_has_secret_header(const struct contract_endpoint *e, struct span name);

/* Reads the logins from the environment, and assigns them to their endpoints. Call it after the
 * URLs are final and linked. */
bool logins_assign(struct arena *a, struct contract *c, const struct environment *env,
	struct err *err) MUST_CHECK;

/* Returns true if `forwardToken` passes the tokens of that Security on to the API's backends. */
bool api_forwards_tokens_of(const struct contract_api *api, const char *security);

/* Returns true if an API's `forwardToken` sends clients' tokens to c->endpoints[endpoint]. A login
 * must then not set Authorization there. A `forwardToken` that is only an APIPolicy's default does
 * not count, because a login overrides it. */
bool endpoint_needs_token(const struct contract *c, size_t endpoint);

#endif
