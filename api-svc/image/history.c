#include "api-svc/image/history.h"

#include <string.h>

#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/rollback_rules.h"
#include "api-svc/inputs/scope_names.h"
#include "compiler/diff/restored.h"
#include "lib/api/apictl.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_ENTRIES = 10,
	HASH_DIGITS = 16,
	MAX_GUARDS_BYTES = 32 * 1024, /* in each entry, so that the status fits into an object */
};

static bool entry_is_promoted(const struct json *entry)
{
	return entry && !json_get(entry, "inputHash");
}

void history_override_image(struct inputs *in)
{
	const struct json *entry = api_history_find(in->world->root, in->api.rollback_to);

	if (in->api.rollback_to)
		in->api.image =
			entry_is_promoted(entry) ? api_image_reference(in->arena, entry) : NULL;
}

/* Returns the history entry of spec.image if that field returns to an image that the API has built,
 * and otherwise NULL. Another API's image does not match, even with an equal digest. */
static const struct json *entry_of_image(const struct inputs *in)
{
	const char *at = strchr(in->api.image, '@');
	const struct json *entry = at ? api_history_find(in->world->root, at + 1) : NULL;
	const char *name = arena_dupn(in->arena, in->api.image, strcspn(in->api.image, "@"));
	const char *ref = json_get_str(entry, "ref");

	if (entry_is_promoted(entry) ||
		str_eq(json_get_str(entry, "digest"),
			meta_annotation(in->world->root, ANNOTATION_PROMOTED)))
		return NULL;
	/* spec.image may have been copied from a pod, so compare the names that nodes use. */
	name = conf_image_on_nodes(in->arena, &in->conf.registry, name);
	ref = conf_image_on_nodes(in->arena, &in->conf.registry, ref);
	/* The entry's reference may have a tag that spec.image omits. */
	if (ref && (str_eq(ref, name) || str_starts(ref, arena_printf(in->arena, "%s:", name))))
		return entry;
	return NULL;
}

/* Detects a rollback, and switches to the documents that were saved with the old image. Those
 * documents determine which Securities and backends that image needs. */
void history_read(struct inputs *in)
{
	in->rollback.entry = in->api.image && !in->api.rollback_to
				     ? entry_of_image(in)
				     : api_history_find(in->world->root, in->api.rollback_to);
	/* Remember the ConfigMaps that the spec names, before a rollback replaces them. */
	vec_foreach (char *, map, &in->api.definitions)
		vec_add(in->arena, &in->sources, map);
	vec_foreach (char *, map, &in->api.hooks)
		vec_add(in->arena, &in->sources, map);
	vec_foreach (char *, map, &in->api.overlays)
		vec_add(in->arena, &in->sources, map);
	if (in->rollback.entry) {
		in->api.has_only_routes = false; /* a stub is saved like any other document */
		in->api.overlays.n = 0; /* the saved documents already include the overlays */
		in->api.definitions =
			json_texts(in->arena, json_get(in->rollback.entry, "documents"));
	} else if (in->api.rollback_to) {
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.rollbackTo",
			"\"%.80s\" does not match exactly one digest in status.history: correct it, or run apictl rollback %s -n %s --end",
			in->api.rollback_to, in->name, in->ns);
	}
}

void history_need(const struct inputs *in, struct needs *n)
{
	if (!in->rollback.entry)
		return;
	vec_foreach (const char *, map, &in->sources)
		need_input(n, KIND_CONFIG_MAP, in->ns, map);
}

/* Hashes the ConfigMaps with the API's documents, hooks and overlays. A history entry stores this
 * hash, so that later edits can be detected. */
static const char *sources_hash(const struct inputs *in)
{
	struct json *hashes = json_array(in->arena);

	vec_foreach (const char *, name, &in->sources) {
		const struct json *map = world_get(in->world, KIND_CONFIG_MAP, in->ns, name);
		AUTO(arena_auto) struct arena *a = arena_new();

		json_add_str(in->arena, hashes,
			json_sha256(a, json_format(a, "[%j,%j]", json_get(map, "data"),
					       json_get(map, "binaryData"))));
	}
	return arena_dupn(in->arena, json_sha256(in->arena, hashes), HASH_DIGITS);
}

bool history_is_switching(const struct inputs *in)
{
	const struct json *root = in->world->root;
	const struct json *newest = json_first(json_path(root, "status", "history", NULL));

	if (in->rollback.entry)
		return !rollback_has_begun(in);
	return status_condition(root, COND_ROLLED_BACK) &&
	       str_eq(json_get_str(newest, "sourcesHash"), sources_hash(in));
}

/* Describes how to end the rollback, as words that follow "until you". */
static const char *rollback_end(const struct inputs *in)
{
	if (!in->api.rollback_to)
		return "remove spec.image";
	return arena_printf(in->arena, "run apictl rollback %s -n %s --end", in->name, in->ns);
}

const char *history_warnings(const struct inputs *in)
{
	if (!in->rollback.stricter_operation)
		return NULL;
	return arena_printf(in->arena,
		"this image lacks x-wso2-scopes: any, so callers need all listed scopes, for example at: %s",
		in->rollback.stricter_operation);
}

/* Returns whether the rollback's image served at the last reconcile. It then still does, even while
 * an edit of the settings is refused or rolled out. */
static bool rollback_was_served(const struct inputs *in)
{
	const struct json *root = in->world->root;

	return status_condition(root, COND_ROLLED_BACK) &&
	       str_eq(api_image_digest(json_path(root, "status", "image", NULL)),
		       json_get_str(in->rollback.entry, "digest"));
}

void history_add_checks(struct plan *p, const struct inputs *in, bool is_programmed)
{
	if (!in->rollback.entry || !(is_programmed || rollback_was_served(in)))
		return;
	const char *warnings = history_warnings(in);
	struct check c = check_failed(in->arena, COND_ROLLED_BACK, COND_ROLLED_BACK, PATIENCE_NONE,
		"rolled back to the image of %s; edits of documents and hooks wait until you %s%s%s",
		json_get_str(in->rollback.entry, "time"), rollback_end(in), warnings ? "; " : "",
		warnings ? warnings : "");

	plan_check(p, c);
	/* Report the message of RolledBack as the reason why the edits are not live. */
	c.type = CHECK_LIVE;
	if (!str_eq(json_get_str(in->rollback.entry, "sourcesHash"), sources_hash(in)))
		plan_check(p, c);
}

/* Saves the documents in ConfigMaps and returns their names. The writes are optional, so that a
 * quota on ConfigMaps cannot stop the API. */
static struct json *save_documents(
	struct plan *p, const struct inputs *in, const char *digest, const char *suffix)
{
	const char *colon = strchr(digest, ':');
	struct json *names = json_array(p->arena);

	for (size_t i = 0; i < in->n_documents; i++) {
		const char *name = arena_printf(p->arena, "%s-history-%.12s%s-%zu", in->name,
			colon ? colon + 1 : digest, suffix, i + 1);

		plan_apply(p, definitions_packed(in, i, name), PLAN_CREATE | PLAN_OPTIONAL);
		json_add_str(p->arena, names, name);
	}
	return names;
}

static void delete_documents(struct plan *p, const struct inputs *in, const struct json *entry)
{
	json_foreach (name, json_get(entry, "documents"))
		plan_delete(p, (struct ref){ KIND_CONFIG_MAP, in->ns, json_str(name) }, NULL);
}

static const struct json *entry_of_digest(const struct json *history, const char *digest)
{
	json_foreach (entry, history)
		if (str_eq(digest, json_get_str(entry, "digest")))
			return entry;
	return NULL;
}

/* Returns whether the documents were edited in a way that needs no new image, such as in
 * descriptions or OpenAPI tags. They must then be saved again, because rules select operations by
 * tag, also after a rollback. */
static bool entry_is_stale(const struct inputs *in, const struct json *entry)
{
	const char *saved = json_get_str(entry, "sourcesHash");

	return saved && !str_eq(saved, sources_hash(in));
}

/* Saves the documents and deletes those of `known`, the image's existing entry or NULL. Changed
 * documents get new names, because saved ones are never overwritten. */
static struct json *documents_replace(
	struct plan *p, const struct inputs *in, const char *digest, const struct json *known)
{
	const char *suffix =
		entry_is_stale(in, known) ? arena_printf(p->arena, "-%.8s", sources_hash(in)) : "";
	struct json *names = save_documents(p, in, digest, suffix);

	if (!json_equal(names, json_get(known, "documents")))
		delete_documents(p, in, known);
	return names;
}

/* Stores the guards that rules set, in addition to those of `known`, the image's existing entry or
 * NULL. */
static void entry_set_guards(
	struct arena *a, struct json *entry, const struct json *known, const struct inputs *in)
{
	struct json *record = restored_record_make(
		a, json_get(in->api.settings, "operations"), json_get(known, "guards"));

	json_set(a, entry, "guards",
		strlen(json_text(a, record)) <= MAX_GUARDS_BYTES ? record : NULL);
}

/* Stores the groups that are in force, and keeps those of `known` for the other scopes that the
 * image may need. A release that removes a scope may apply spec.portal.scopeGroups first. */
static void entry_set_groups(
	struct arena *a, struct json *entry, const struct json *known, const struct inputs *in)
{
	const struct json *field = in->api.portal.scope_groups;
	struct json *all = field ? json_dup(a, field) : json_object(a);

	json_foreach (groups, json_get(known, "scopeGroups"))
		if (!json_get(all, json_key(groups)) &&
			scope_is_named(in, json_get(entry, "guards"), json_key(groups)))
			json_set(a, all, json_key(groups), json_dup(a, groups));
	json_set(a, entry, "scopeGroups", json_first(all) ? all : NULL);
}

/* Returns the history with the guards and groups of the rollback's image. An entry without a record
 * of guards gets none, because the present rules were written for another image. */
static struct json *rollback_record(
	struct arena *a, const struct json *before, const struct inputs *in)
{
	struct json *history = json_array(a);

	json_foreach (known, before) {
		struct json *entry = json_dup(a, known);

		if (known == in->rollback.entry && json_get(known, "guards"))
			entry_set_guards(a, entry, known, in);
		if (known == in->rollback.entry)
			entry_set_groups(a, entry, known, in);
		json_add(history, entry);
	}
	return history;
}

/* Returns an entry that describes the image of status.image. If the API has built an image with the
 * same digest, a promotion does not replace that description. */
static struct json *entry_describe(
	struct arena *a, const struct json *image, const struct json *known)
{
	struct json *entry = json_dup(a, image);
	const char *ref = json_get_str(image, "ref");

	if (!entry_is_promoted(image))
		return entry;
	if (known && !entry_is_promoted(known))
		return json_dup(a, known);
	json_set_str(a, entry, "ref", arena_dupn(a, ref, strcspn(ref, "@")));
	json_set_str(a, entry, "digest", api_image_digest(image));
	return entry;
}

/* Moves the image to the front of the history once it is rolled out. Entries beyond MAX_ENTRIES are
 * dropped, and their saved documents are deleted. A rollback keeps the order. */
void history_record(struct plan *p, const struct inputs *in, bool rolled_out)
{
	struct arena *a = p->arena;
	const struct json *before = json_path(p->world->root, "status", "history", NULL);
	const struct json *image = json_get(p->status, "image");
	const char *digest = api_image_digest(image);
	struct json *history = json_array(a);
	const struct json *known;
	struct json *newest;
	bool is_current;

	/* Keep the existing history, unless it is replaced at the end. */
	json_set(a, p->status, "history", json_dup(a, before));
	if (in->rollback.entry && rolled_out)
		json_set(a, p->status, "history", rollback_record(a, before, in));
	if (in->rollback.entry || !rolled_out || !digest)
		return;
	known = entry_of_digest(before, digest);
	is_current = known && known == json_first(before);
	newest = entry_describe(a, image, known);
	json_set_str(a, newest, "time",
		is_current ? json_get_str(known, "time")
			   : clock_rfc3339(a, p->world->now_s * 1000));
	json_set(a, newest, "documents",
		is_current && !entry_is_stale(in, known) ? json_dup(a, json_get(known, "documents"))
							 : documents_replace(p, in, digest, known));
	json_set_str(a, newest, "sourcesHash", sources_hash(in));
	entry_set_guards(a, newest, known, in);
	entry_set_groups(a, newest, known, in);
	json_add(history, newest);
	json_foreach (entry, before) {
		if (str_eq(digest, json_get_str(entry, "digest")))
			continue;
		if (json_len(history) < MAX_ENTRIES)
			json_add(history, json_dup(a, entry));
		else
			delete_documents(p, in, entry);
	}
	json_set(a, p->status, "history", history);
}
