#include "cli/apictl/release/new_urls.h"

#include <string.h>

#include "compiler/diff/release.h"
#include "gateway/core/contract/endpoint.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

struct search {
	struct arena *a;
	struct api api;
	struct map reported; /* a set of URLs */
	struct vec messages;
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

static bool endpoint_has(const struct search *s, const struct model_endpoint *e, const char *url)
{
	for (size_t i = 0; e && i < e->targets.n; i++)
		if (str_eq(target_text(s, e, i), url))
			return true;
	return false;
}

/* Both endpoints may be NULL. */
static void endpoints_compare(struct search *s, const char *operation,
	const struct model_endpoint *before, const struct model_endpoint *after)
{
	for (size_t i = 0; after && i < after->targets.n; i++) {
		const char *url = target_text(s, after, i);

		if (!target_is_fixed_by_document(s, after, i) || endpoint_has(s, before, url) ||
			map_get(&s->reported, span_of(url)))
			continue;
		map_set(s->a, &s->reported, span_of(url), s);
		vec_add(s->a, &s->messages,
			arena_printf(s->a,
				"the documents would send calls such as %s to %s, and these now go to %s; name the target's backends in its spec.backends, or accept the change with --replace",
				operation, url,
				before ? target_text(s, before, 0) : "no such backend"));
	}
}

struct vec new_urls_find(struct arena *a, const struct json *api,
	const struct toolkit_inputs *served, const struct toolkit_inputs *promoted)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct release before = { 0 }, after = { 0 };
	struct search s = { .a = a };
	struct findings ignored;

	findings_init(&ignored, scratch);
	api_decode(scratch, api, &s.api, &ignored);
	/* A setting that was added for the release may contradict the served documents. */
	(void)release_read(scratch, served, &before);
	(void)release_read(scratch, promoted, &after);
	vec_foreach (const struct routed_operation *, o, &after.operations) {
		const struct routed_operation *same = map_get(&before.by_key, o->key);

		if (!same || same->op->is_hidden || o->op->is_hidden)
			continue;
		endpoints_compare(&s, o->name, same->op->production, o->op->production);
		endpoints_compare(&s, o->name, same->op->sandbox, o->op->sandbox);
	}
	return s.messages;
}
