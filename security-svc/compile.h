/* A decoded Security and the contents of its Secrets → the policy that gateways get. */
#ifndef SECURITY_SVC_COMPILE_H
#define SECURITY_SVC_COMPILE_H

#include <stdint.h>

#include "lib/api/security.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct findings;
struct json;
struct portal_trust;
struct world;

/* A certificate that a key came from, for its dates. */
struct compiled_cert {
	const char *secret;
	int64_t not_before;
	int64_t not_after;
};

struct compiled {
	struct security_policy policy;
	struct vec certs;		   /* struct compiled_cert *: those that have dates */
	struct vec compromised;		   /* struct security_entry *: with SECURITY_SAMPLE_KEY */
	const struct portal_trust *portal; /* whose tokens are accepted as well; NULL: none */
	const char *problem;		   /* NULL, or what is wrong with the Secrets, all of it */
	const char *reason;		   /* of the first problem */
	const char *ignored; /* the Secret with the sample certificate, if that is not trusted */
	const struct json
		*credentials;  /* one of the Secrets with passwords or shared keys, or NULL */
	bool has_certificates; /* any, with dates or without */
};

/* Everything is in the world. Adds findings only for what has no effect. */
void compile(struct arena *a, const struct world *w, const struct security *s, struct findings *f,
	struct compiled *ret);

/* Sets the name, password and scopes of *ret from a user's Secret. Returns false if that Secret is
 * missing or invalid. */
bool compile_user(const struct world *w, const char *secret, struct security_policy_entry *ret);

/* Returns the id of the key in a certificate's Secret, or NULL if that is missing or invalid. */
const char *compile_key_id(const struct world *w, const char *secret);

/* Returns the key manager's URL as a policy has it. Its ending selects SOAP. */
const char *compile_endpoint(struct arena *a, const struct security_entry *e);

/* Returns the key that signs the API keys of the world's Security, or NULL if the installation's
 * secret is missing or invalid. */
const char *compile_signing_key(const struct world *w);

#endif
