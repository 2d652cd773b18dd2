/* The Securities that documents name, as security-svc has compiled them. */
#ifndef API_SVC_INPUTS_SECURITIES_H
#define API_SVC_INPUTS_SECURITIES_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct contract;
struct inputs;
struct needs;
struct plan;
struct security_policy;
struct toolkit_security;

void securities_read(struct inputs *in);
void securities_need(const struct inputs *in, struct needs *n);

/* Returns the default Security's name. An APIPolicy can replace it, unless the namespace has its
 * own. */
const char *securities_default(const struct inputs *in);

/* Expands {namespace} and {api} in the audience of a Security that an APIPolicy names. */
const char *securities_audience(const struct inputs *in, const char *name, const char *audience);

/* These functions request and get a Security's compiled policy, even if the documents no longer
 * name it. */
void securities_need_policy(const struct inputs *in, struct needs *n, const char *name);
bool securities_policy_get(const struct inputs *in, const char *name, struct security_policy *ret);

/* Checks the condition KeyCompromised. `contract` may be NULL. An invalid API keeps the condition,
 * because its gateway keeps running. */
struct check securities_check(const struct inputs *in, const struct contract *contract);

/* Sets the condition DefaultSecurity if the default applies although neither API nor document names
 * it. */
struct check securities_default_check(const struct inputs *in, const struct contract *contract);

void securities_record(struct plan *p, const struct inputs *in, bool rolled_out);

/* Looks up a Security that a gateway verifies with public keys alone: one of type JWT, or a
 * policy's Security of type apiKey, which stands for the portal's keys. Returns false for any
 * other, and for a missing one. */
bool securities_get_public(const struct inputs *in, const char *name, struct toolkit_security *ret);

/* Returns whether the pods must mount credentials for an element of in->securities. */
bool security_has_secrets(const struct toolkit_security *s);

/* Returns toolkit_security.is_own_default for a Security that was found in namespace `ns`. It is
 * false without forwardToken, so that older images can still read the stage. */
bool securities_is_own_default(const struct inputs *in, const char *name, const char *ns);

#endif
