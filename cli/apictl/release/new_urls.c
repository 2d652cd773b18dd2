#include "cli/apictl/release/new_urls.h"

#include <string.h>

#include "compiler/diff/release.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/endpoint.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

struct search {
	struct arena *a;
	struct api api;
	struct map known;     /* a set of keys: the URLs that are called now, or already reported */
	struct vec *messages; /* NULL while the served release is read */
};

/* Returns the value of the API's variable that replaces URL i of the endpoint, or NULL. */
static const char *variable_find(const struct search *s, const struct model_endpoint *e, size_t i)
{
	if (!e->contract.name)
		return NULL;
	const char *name = arena_printf(s->a, "%s_endpoint_%zu", e->contract.name, i);
	const char *for_shells = endpoint_variable_for_shells(s->a, name);

	vec_foreach (const struct api_env *, variable, &s->api.env)
		if (str_eq(variable->name, name) || str_eq(variable->name, for_shells))
			return variable->value;
	return NULL;
}

/* Returns the URL that gets the calls, or the name of a TargetEndpoint. */
static const char *target_text(const struct search *s, const struct model_endpoint *e, size_t i)
{
	const struct model_target *t = e->targets.at[i];
	const char *variable = variable_find(s, e, i);

	if (variable)
		return variable;
	return t->url ? t->url : t->name;
}

/* The name of a TargetEndpoint leads into the API's namespace, unless it includes another one. */
static bool target_is_fixed_by_document(
	const struct search *s, const struct model_endpoint *e, size_t i)
{
	const struct model_target *t = e->targets.at[i];

	return !e->place.is_field && !variable_find(s, e, i) && (t->url || strchr(t->name, '.'));
}

/* Records a URL, and reports it if it is new. Each role has its own URLs, because the sandbox must
 * not get the other calls. */
static void url_add(struct search *s, const char *role, const char *url, const char *operation)
{
	const struct span key = span_of(arena_printf(s->a, "%s %s", role, url));

	if (s->messages && !map_get(&s->known, key))
		vec_add(s->a, s->messages,
			arena_printf(s->a, "the documents name %s as a new %s, for example of %s",
				url, role, operation));
	map_set(s->a, &s->known, key, s);
}

/* The endpoint may be NULL. */
static void endpoint_add(
	struct search *s, const char *role, const struct model_endpoint *e, const char *operation)
{
	for (size_t i = 0; e && i < e->targets.n; i++)
		if (!s->messages || target_is_fixed_by_document(s, e, i))
			url_add(s, role, target_text(s, e, i), operation);
}

static void release_add(struct search *s, const struct toolkit_inputs *inputs)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct contract_authorization *service;
	struct release release = { 0 };

	/* A setting that was added for the release may contradict the served documents. */
	(void)release_read(scratch, inputs, &release);
	vec_foreach (const struct routed_operation *, o, &release.operations) {
		if (o->op->is_hidden)
			continue;
		endpoint_add(s, "backend", o->op->production, o->name);
		endpoint_add(s, "sandbox", o->op->sandbox, o->name);
		/* Both releases have the same settings, so a new service is a document's. */
		for (size_t i = 0; (service = api_service(&o->model->contract, i)); i++)
			url_add(s, "authorization service", service->url, o->name);
	}
}

struct vec new_urls_find(struct arena *a, const struct json *api,
	const struct toolkit_inputs *served, const struct toolkit_inputs *promoted)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct search s = { .a = a };
	struct vec messages = { 0 };
	struct findings ignored;

	findings_init(&ignored, scratch);
	api_decode(scratch, api, &s.api, &ignored);
	release_add(&s, served);
	s.messages = &messages;
	release_add(&s, promoted);
	return messages;
}
