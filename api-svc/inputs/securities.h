/* Reads the Security objects that an API uses for authentication. security-svc compiles each
 * Security into a Secret, whose content is called its "compiled policy" here. That is unrelated to
 * an APIPolicy, with which administrators set rules for many APIs. */
#ifndef API_SVC_INPUTS_SECURITIES_H
#define API_SVC_INPUTS_SECURITIES_H

#include "lib/plan/check.h"

struct contract;
struct inputs;
struct needs;
struct plan;
struct security_policy;
struct toolkit_security;

/* Fills in->securities from the objects that securities_need has requested. A missing or unusable
 * Security is recorded as a problem of the inputs. */
void securities_read(struct inputs *in);
void securities_need(const struct inputs *in, struct needs *n);

/* On an API's Secret of deny lists: the API uses its namespace's own default Security, so the
 * installation's must not replace that. Unlike the status, a Secret survives every restore. */
#define ANNOTATION_OWN_DEFAULT "apim.wso2.com/own-default"

/* A copy of that annotation, which applies while the Secret is missing. */
#define STATUS_OWN_DEFAULT "usesOwnDefaultSecurity"

/* Returns whether the API's namespace has its own default Security, or the API has used one that is
 * now deleted. */
bool securities_has_own_default(const struct inputs *in);

/* Returns the default Security's name. An APIPolicy can choose another default, unless the API's
 * namespace has its own default Security. */
const char *securities_default(const struct inputs *in);

/* Expands {namespace} and {api} in the audience of a Security that an APIPolicy names. */
const char *securities_audience(const struct inputs *in, const char *name, const char *audience);

/* These functions request and get a Security's compiled policy, even if the documents no longer
 * name it. If the policy has consumers, their list is returned empty. */
void securities_need_policy(const struct inputs *in, struct needs *n, const char *name);
bool securities_policy_get(const struct inputs *in, const char *name, struct security_policy *ret);

/* Checks the condition KeyCompromised. `contract` may be NULL. An invalid API keeps the condition,
 * because its gateway keeps running. */
struct check securities_check(const struct inputs *in, const struct contract *contract);

/* Sets the condition DefaultSecurity if the default applies although neither API nor document names
 * it. */
struct check securities_default_check(const struct inputs *in, const struct contract *contract);

/* Records in status.boundSchemes which security schemes of the documents have their own
 * Security. */
void securities_record(struct plan *p, const struct inputs *in, bool rolled_out);

/* Looks up a Security that a gateway can verify with public keys alone. This is true of type JWT
 * without a shared key, and of an APIPolicy's Security of type apiKey, which accepts the portal's
 * signed keys. Returns false for any other Security, or if it is missing. */
bool securities_get_public(const struct inputs *in, const char *name, struct toolkit_security *ret);

/* Returns whether the pods must mount credentials for an element of in->securities. */
bool security_has_secrets(const struct toolkit_security *s);

/* Returns whether the API may forward tokens of the default Security to its backend. It may if it
 * sets forwardToken, `name` is the default Security, and that was found in a namespace `ns` other
 * than the operator's.
 *
 * The result is part of the stage. It is not set for APIs that do not need it, so that their stage
 * does not depend on the Security's namespace. */
bool securities_is_own_default(const struct inputs *in, const char *name, const char *ns);

#endif
