/* The live list's lines about APIs and their documents. */
#include "gateway/core/auth/live/format.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/token/revocation/draft.h"
#include "portal/token/revocation/live.h"

/* Returns whether all documents of the API are blocked. */
static bool api_is_blocked(const struct vec *documents, const struct entry *e)
{
	if (e->is_removed || !lifecycle_blocks_calls(e->state))
		return false;
	vec_foreach (const struct entry *, other, documents)
		if (str_eq(other->gateway, e->gateway) && !other->is_removed &&
			!lifecycle_blocks_calls(other->state))
			return false;
	return true;
}

const char *document_key(struct arena *a, const struct entry *e)
{
	return arena_dup(a, live_name_hash(e->gateway, e->usage_id).text);
}

/* The lines "document:" while they are being written. */
struct document_lines {
	struct arena *arena;
	struct str *text;
	struct map aliases; /* of the base paths that have a line */
};

/* Adds the line for a base path, unless an earlier document has that path. */
static void document_line_add(
	struct document_lines *lines, struct entry *e, const char *path, const struct vec *names)
{
	const struct revoked_alias alias = revoked_alias(e->gateway, *path ? path : "/");

	if (map_get(&lines->aliases, span_of(alias.text)))
		return;
	map_set(lines->arena, &lines->aliases, span_of(alias.text), e);
	str_addf(lines->text, "document:%s %s %s", alias.text, document_key(lines->arena, e),
		lifecycle_blocks_calls(e->state) ? "blocked" : "served");
	vec_foreach (const char *, name, names)
		str_addf(lines->text, " %s", live_name_hash(e->gateway, name).text);
	str_add(lines->text, "\n");
}

/* The present name is always listed, because a pod may get a release before the portal does.
 * Abandoned base paths are served until a rollout ends, so they keep their state. They get no
 * names, which would admit their callers to the next document at that path. */
static void documents_add(struct str *text, const struct vec *documents)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct document_lines lines = { .arena = a, .text = text };
	const struct vec no_names = { 0 };

	vec_foreach (struct entry *, e, documents)
		if (!e->is_removed)
			document_line_add(&lines, e, e->context, &e->accepted_names);
	vec_foreach (struct entry *, e, documents)
		if (e->is_removed || e->former_context)
			document_line_add(&lines, e, e->is_removed ? e->context : e->former_context,
				&no_names);
}

const char *live_document_line(struct arena *a, struct entry *e)
{
	struct str text;

	str_init(&text, a, LIVE_MAX_BYTES);
	document_line_add(&(struct document_lines){ .arena = a, .text = &text }, e, e->context,
		&(struct vec){ 0 });
	return text.ptr;
}

void draft_add_apis(struct draft *d)
{
	const struct portal *p = d->t->portal;
	struct str *s = &d->text;
	const struct vec *documents = catalog_documents(p->catalog);

	documents_add(s, documents);
	vec_foreach (const struct entry *, e, documents) {
		const bool is_blocked = api_is_blocked(documents, e);
		const bool is_deprecated =
			e->api.name && entry_is_deprecated(e) && !strchr(e->context, '\n');
		const char *name = e->gateway;
		const char *path = e->context;

		/* Anybody can read the list, so it omits the names of APIs that visitors do not
		 * see. */
		if ((is_blocked || is_deprecated) && e->visibility != VISIBLE_TO_ALL) {
			name = arena_dup(s->arena, revoked_alias(e->gateway, "").text);
			path = arena_dup(s->arena, revoked_alias(e->gateway, e->context).text);
		}
		if (is_blocked)
			str_addf(s, "api:%s blocked\n", name);
		if (is_deprecated)
			str_addf(s, "api:%s deprecated %lld %lld %s\n", name,
				(long long)e->deprecated_s, (long long)e->sunset_s, path);
	}
}

static bool api_block(void *arg, const char *text, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct draft *d = arg;
	struct err impossible; /* the cache contains only valid JSON */
	const struct json *api = json_parse(a, text, n, &impossible);
	const char *name = arena_printf(a, "%s/%s", ref_of(api).ns, ref_of(api).name);

	str_addf(&d->text, "api:%s blocked\n", revoked_alias(name, "").text);
	return true;
}

void draft_block_all(struct draft *d)
{
	indexer_each(d->t->portal->apis, NULL, api_block, d);
}
