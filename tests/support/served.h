/* API "shop/store" with the document in ConfigMap "doc", reconciled by api-svc over memory. */
#ifndef TESTS_SUPPORT_SERVED_H
#define TESTS_SUPPORT_SERVED_H

#include "lib/svc/runtime.h"
#include "tests/support/memory.h"

struct served {
	struct arena *arena;
	struct memory memory;
	struct runtime rt;
};

struct served *served_new(struct arena *a);

/* With tenantIsolation, Secret "payroll" and ConfigMap "mine". */
struct served *served_isolated(struct arena *a);

/* Merge JSON with single quotes into an object. members: what stands beside its metadata. */
void served_put(struct served *s, const char *kind, const char *name, const char *members);
void served_spec(struct served *s, const char *spec);
void served_configure(struct served *s, const char *config_map, const char *data);

/* Secret apim-api-keys, whose key repeats that letter. */
void served_installation_key(struct served *s, char letter);

/* Replaces spec.environmentVariables with one entry, and settles. */
void served_variable(struct served *s, const char *entry);

/* An open API. more: further lines of YAML. */
const char *served_text(struct served *s, const char *version, const char *more);
void served_document(struct served *s, const char *version, const char *more);

void served_reconcile(struct served *s);
void served_reconcile_after(struct served *s, int64_t seconds);

/* Reports the image that the API has requested as built. */
void served_answer_build(struct served *s, const char *api);

/* Reconciles, and plays builder-svc and the Deployment controller, until the API is rolled out. */
void served_settle(struct served *s);

const struct json *served_get(struct served *s, enum kind kind, const char *name);
const struct json *served_status(struct served *s, const char *member);
const struct json *served_template(struct served *s);	  /* of the gateway's pods */
const struct json *served_stage_secret(struct served *s); /* that the template mounts */
const char *served_stage(struct served *s);		  /* the accepted one */

/* Fails unless "<status> <reason>: <message>" of the condition contains the text. */
void served_says(struct served *s, const char *type, const char *text);

/* Search the canonical JSON of v. */
void served_assert_has(struct served *s, const struct json *v, const char *text);
void served_assert_lacks(struct served *s, const struct json *v, const char *text);

#endif
