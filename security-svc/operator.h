/* What belongs to an installation: ConfigMap `operator-status`, what the operator thinks of its own
 * configuration, and Secret `apim-api-keys` (SECURITY_KEYS_SECRET).
 *
 * The Secret is created once and never written again: of two replicas the first creates it, and the
 * other one's is a conflict. If it is deleted while a Security of type API key uses it, it is not
 * replaced: a new one would end all API keys. Gateways go on with the keys that were derived.
 *
 * The ConfigMap is a child of the default Security of the operator's namespace, which every
 * installation has: it is looked at again whenever one of the ConfigMaps changes, and put right
 * when somebody edits it. It also holds the last valid value of each key, which all services read;
 * therefore it has no owner and outlives the Security.
 */
#ifndef SECURITY_SVC_OPERATOR_H
#define SECURITY_SVC_OPERATOR_H

#include "lib/x509/validity.h"

struct arena;
struct needs;
struct plan;
struct world;

/* The root is the default Security of the operator's namespace. */
bool operator_owns(const struct world *w);

/* It is, and trustSampleCertificate is off. */
bool operator_ignores_sample(const struct world *w);

/* These do nothing for any other Security. */
void operator_needs(const struct world *w, struct needs *n);
void operator_report(struct plan *p);
void operator_keep_secret(struct plan *p); /* creates it from w->observed (observe.h) */
bool operator_wants_secret(const struct world *w);

/* Returns the dates of the bus's most urgent certificate. They are 0 if there is none, and for any
 * other Security. */
struct validity operator_bus_validity(const struct world *w);

/* Says that the Secret is missing, and how to get it back or a new one. */
char *operator_secret_missing(struct arena *a, const struct world *w);

#endif
