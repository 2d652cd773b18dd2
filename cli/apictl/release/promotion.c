#include "cli/apictl/release/promotion.h"

#include <string.h>

#include "cli/apictl/cluster/freshness.h"
#include "cli/apictl/cluster/publish.h"
#include "cli/apictl/release/outcome.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

/* A copy is named PREFIX, HASH, a hyphen and the original's name, because `extends` in an overlay
 * matches by suffix. A trial copy is temporary, and its original belongs to the API. A permanent
 * copy stands in for an original that must not be written. */
#define TRIAL_PREFIX "trial-"
#define PERMANENT_PREFIX "promoted-"

#define PROMOTED_MEMBER "member" /* the value of ANNOTATION_PROMOTED if no image is pinned */

/* Lists the hashes of the overlays and hooks that the last promotion has brought. The next one may
 * replace these, while any other is the target's own. */
#define ANNOTATION_HASHES "apim.wso2.com/promoted-hashes"

enum {
	COPY_HASH_DIGITS = 10,
	ENTRY_HASH_DIGITS = 16,
	MAX_HASHES_BYTES = 256 * 1024, /* the limit of an object's annotations */
};

/* The ConfigMaps that an API names, by role (const char *). */
struct names {
	struct vec of[PROMOTION_ROLES];
};

static struct api api_of(struct arena *a, const struct json *object)
{
	struct findings ignored;
	struct api api;

	findings_init(&ignored, a);
	api_decode(a, object, &api, &ignored);
	return api;
}

static struct names names_of(const struct api *api)
{
	return (struct names){ { api->definitions, api->overlays, api->hooks } };
}

static bool names_contain(const struct names *names, const char *name)
{
	for (enum promotion_role role = 0; role < PROMOTION_ROLES; role++)
		if (vec_has_str(&names->of[role], name))
			return true;
	return false;
}

static struct json *contents_of(struct arena *a, const struct json *map)
{
	struct json *contents = json_object(a);

	if (json_len(json_get(map, "data")) > 0)
		json_set(a, contents, "data", json_dup(a, json_get(map, "data")));
	if (json_len(json_get(map, "binaryData")) > 0)
		json_set(a, contents, "binaryData", json_dup(a, json_get(map, "binaryData")));
	return contents;
}

/* ---- names ---- */

static const char *copy_name(
	struct arena *a, const char *prefix, const char *name, const struct json *map)
{
	return arena_printf(a, "%s%.*s-%s", prefix, COPY_HASH_DIGITS,
		json_sha256(a, contents_of(a, map)), name);
}

/* Returns the name of the original if `name` is that of a copy with this prefix, and else `name`.
 */
static const char *original_name(const char *name, const char *prefix)
{
	if (!str_starts(name, prefix))
		return name;
	const char *hash = name + strlen(prefix);
	const size_t n = strspn(hash, "0123456789abcdef");

	return n == COPY_HASH_DIGITS && hash[n] == '-' ? hash + n + 1 : name;
}

static const char *original_of_any_copy(const char *name)
{
	return original_name(original_name(name, TRIAL_PREFIX), PERMANENT_PREFIX);
}

bool promotion_is_copy(const char *config_map)
{
	return !str_eq(original_of_any_copy(config_map), config_map);
}

/* Returns whether the API names the ConfigMap, or did so before an unfinished promotion. */
static bool config_map_is_own(const struct names *named, const char *config_map)
{
	for (enum promotion_role role = 0; role < PROMOTION_ROLES; role++)
		vec_foreach (const char *, name, &named->of[role])
			if (str_eq(original_name(name, TRIAL_PREFIX), config_map))
				return true;
	return false;
}

/* Replaces the names of copies by the originals', and adds them to *ret_copies. */
static struct names names_without_copies(
	struct arena *a, const struct names *names, struct vec *ret_copies)
{
	struct names originals = { 0 };

	for (enum promotion_role role = 0; role < PROMOTION_ROLES; role++)
		vec_foreach (char *, name, &names->of[role]) {
			vec_add(a, &originals.of[role], arena_dup(a, original_of_any_copy(name)));
			if (promotion_is_copy(name))
				vec_add(a, ret_copies, name);
		}
	return originals;
}

/* Chooses the target's name for a ConfigMap of the source. The target keeps its own names where
 * they correspond by position, so that its manifest can be applied again. */
static const char *name_choose(
	const struct names *from, const struct names *to, enum promotion_role role, size_t i)
{
	const char *name = from->of[role].at[i];

	if (names_contain(to, name) || from->of[role].n != to->of[role].n ||
		names_contain(from, to->of[role].at[i]))
		return name;
	return to->of[role].at[i];
}

/* Sets the names of a file whose ConfigMap in the target is `name`. */
static bool file_name(struct cli *target, const char *api, const struct names *named,
	const char *name, struct promotion_file *f, struct err *err)
{
	struct arena *a = target->arena;
	const struct json *live = NULL;
	const char *other_user = NULL;

	f->names[PROMOTION_TRIAL] = f->names[PROMOTION_FINAL] = name;
	if (!publish_get(target, KIND_CONFIG_MAP, name, &live, err))
		return false;
	if (live && json_equal(contents_of(a, live), contents_of(a, f->source)))
		return true;
	if (!publish_other_user(target, name, api, &other_user, err))
		return false;
	if (other_user || json_get_bool(live, "immutable", false) ||
		(live && !config_map_is_own(named, name) && !apictl_created(live)))
		f->names[PROMOTION_TRIAL] = f->names[PROMOTION_FINAL] =
			copy_name(a, PERMANENT_PREFIX, name, f->source);
	else
		f->names[PROMOTION_TRIAL] = copy_name(a, TRIAL_PREFIX, name, f->source);
	return true;
}

/* ---- reading ---- */

static const char *entry_hash(struct arena *a, const struct json *entry)
{
	return arena_dupn(a, json_sha256(a, entry), ENTRY_HASH_DIGITS);
}

/* Returns the value of ANNOTATION_HASHES for this release. */
static const char *release_hashes(struct arena *a, const struct promotion *p)
{
	struct str hashes;

	str_init(&hashes, a, MAX_HASHES_BYTES);
	vec_foreach (const struct promotion_file *, f, &p->files) {
		if (f->role == PROMOTION_DOCUMENT)
			continue;
		json_foreach (member, contents_of(a, f->source))
			json_foreach (entry, member)
				str_addf(&hashes, "%s%s", hashes.len > 0 ? "," : "",
					entry_hash(a, entry));
	}
	return hashes.len > 0 ? hashes.ptr : "none";
}

/* Returns whether a promotion has brought the API's documents. An API that has returned to building
 * its own images may have its own overlays and hooks again. */
static bool api_is_promoted(const struct json *object, const struct api *api)
{
	return meta_annotation(object, ANNOTATION_PROMOTED) && (api->image || api->shared_gateway);
}

/* Adds each entry of a ConfigMap to p->dropped, unless its hash is among `known`. */
static void dropped_add(struct arena *a, const struct json *map, const char *noun,
	const char *known, struct promotion *p)
{
	json_foreach (member, contents_of(a, map))
		json_foreach (entry, member)
			if (!strstr(known, entry_hash(a, entry)))
				vec_add(a, &p->dropped,
					arena_printf(a,
						"the release lacks the target's own %s %s in ConfigMap \"%s\"",
						noun, json_key(entry), ref_of(map).name));
}

static bool dropped_find(
	struct cli *target, const struct api *running, struct promotion *p, struct err *err)
{
	struct arena *a = target->arena;
	const struct names named = names_of(running);
	const char *brought = meta_annotation(p->target, ANNOTATION_HASHES);
	const char *known = arena_printf(a, "%s,%s", release_hashes(a, p), brought ? brought : "");

	/* An earlier apictl has not recorded what it brought. */
	if (!brought && api_is_promoted(p->target, running))
		return true;
	for (enum promotion_role role = PROMOTION_OVERLAY; role <= PROMOTION_HOOK; role++)
		vec_foreach (const char *, name, &named.of[role]) {
			const struct json *live = NULL;

			if (!publish_get(target, KIND_CONFIG_MAP, name, &live, err))
				return false;
			dropped_add(a, live, role == PROMOTION_HOOK ? "hook" : "overlay", known, p);
		}
	return true;
}

static bool files_read(struct cli *source, struct cli *target, const struct api *tested,
	struct promotion *p, struct err *err)
{
	struct arena *a = target->arena;
	const struct api running = api_of(a, p->target);
	const struct names stored = names_of(tested), named = names_of(&running);
	const struct names from = names_without_copies(a, &stored, &(struct vec){ 0 });
	const struct names to = names_without_copies(a, &named, &p->former_copies);

	for (enum promotion_role role = 0; role < PROMOTION_ROLES; role++)
		vec_foreach (const char *, name, &stored.of[role]) {
			struct promotion_file *f = arena_alloc(a, sizeof(*f));

			f->role = role;
			if (!publish_get(source, KIND_CONFIG_MAP, name, &f->source, err) ||
				!file_name(target, ref_of(p->target).name, &named,
					name_choose(&from, &to, role, name_i), f, err))
				return false;
			vec_add(a, &p->files, f);
		}
	return dropped_find(target, &running, p, err);
}

/* Fails unless the status of `api` describes the ConfigMaps that have been read since. */
static bool source_check(struct cli *source, const struct json *api, struct err *err)
{
	struct freshness fresh = { 0 };

	if (!freshness_check(source, api, &fresh, err))
		return false;
	if (fresh.unseen.kind == KIND_NONE && outcome_is_served(api) &&
		!outcome_has_condition(api, COND_STALLED, "True"))
		return true;
	return err_set(err, ERR_INVALID,
		"api \"%s\" in namespace \"%s\" changed while it was read; run the command again",
		ref_of(api).name, source->ns);
}

static bool target_read(
	struct cli *target, const char *name, const struct json **ret, struct err *err)
{
	if (!publish_get(target, KIND_API, name, ret, err))
		return false;
	if (!*ret)
		return err_set(err, ERR_INVALID,
			"namespace \"%s\" has no api \"%s\"; a promotion copies no settings, so apply the API's manifest there first",
			target->ns, name);
	if (publish_followed_service(*ret))
		return err_set(err, ERR_INVALID,
			"api \"%s\" in namespace \"%s\" gets its document from Service \"%s\"; promote that service's image instead",
			name, target->ns, publish_followed_service(*ret));
	return true;
}

bool promotion_read(struct cli *source, struct cli *target, const char *name, struct promotion *ret,
	struct err *err)
{
	struct arena *a = target->arena;
	const struct json *api = NULL;

	*ret = (struct promotion){ .target = NULL };
	if (!target_read(target, name, &ret->target, err) ||
		!publish_get_api(source, name, &api, err))
		return false;
	const struct json *image = json_path(api, "status", "image", NULL);
	const struct api tested = api_of(a, api);

	ret->source_settings = tested.settings;
	if (!files_read(source, target, &tested, ret, err) || !source_check(source, api, err))
		return false;
	if (api_of(a, ret->target).shared_gateway)
		return true;
	ret->image = api_image_reference(a, image);
	return api_image_digest(image) ||
	       err_set(err, ERR_INVALID,
		       "spec.image of api \"%s\" in namespace \"%s\" has no digest, so the tested image is not known; write it as NAME:TAG@DIGEST",
		       name, source->ns);
}

/* ---- manifests ---- */

struct json *promotion_config_map(
	const struct cli *target, const struct promotion_file *f, enum promotion_phase phase)
{
	struct arena *a = target->arena;
	struct json *map = json_format(a,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'namespace':%s}}",
		f->names[phase], target->ns);

	json_foreach (member, contents_of(a, f->source))
		json_set(a, map, json_key(member), json_dup(a, member));
	return map;
}

static struct vec role_names(struct arena *a, const struct promotion *p, enum promotion_role role,
	enum promotion_phase phase)
{
	struct vec names = { 0 };

	vec_foreach (const struct promotion_file *, f, &p->files)
		if (f->role == role)
			vec_add(a, &names, arena_dup(a, f->names[phase]));
	return names;
}

static struct json *list_or_null(struct arena *a, const struct vec *names)
{
	return names->n > 0 ? json_of_texts(a, names) : NULL;
}

/* `definition` and `spec` have the new values of the fields that a promotion owns. */
static struct json *patch_make(struct arena *a, const struct json *api,
	const struct json *definition, const struct json *spec)
{
	struct json *patch = json_format(a,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':%s,'namespace':%s,'uid':%s},"
		"'spec':{'image':%s,'rollbackTo':%s}}",
		ref_of(api).name, ref_of(api).ns, meta_uid(api), json_get_str(spec, "image"),
		json_get_str(spec, "rollbackTo"));

	/* An API with only routes needs no empty spec.definition. */
	if (json_len(definition) > 0 || json_path(api, "spec", "definition", NULL))
		json_set(a, json_sub(a, patch, "spec"), "definition",
			json_format(a,
				"{'configmapName':%j,'swaggerConfigmapNames':%j,'overlays':%j,'hooks':%j}",
				json_get(definition, "configmapName"),
				json_get(definition, "swaggerConfigmapNames"),
				json_get(definition, "overlays"), json_get(definition, "hooks")));
	return patch;
}

static void patch_annotate(
	struct arena *a, struct json *patch, const char *digest, const char *hashes)
{
	json_set(a, json_sub(a, patch, "metadata"), "annotations",
		json_format(a, "{%s:%s,%s:%s}", ANNOTATION_PROMOTED, digest, ANNOTATION_HASHES,
			hashes));
}

struct json *promotion_patch(struct arena *a, const struct promotion *p, enum promotion_phase phase)
{
	const struct vec documents = role_names(a, p, PROMOTION_DOCUMENT, phase);
	const struct vec overlays = role_names(a, p, PROMOTION_OVERLAY, phase);
	const struct vec hooks = role_names(a, p, PROMOTION_HOOK, phase);
	const struct json *list =
		json_path(p->target, "spec", "definition", "swaggerConfigmapNames", NULL);
	struct json *definition = json_object(a);

	if (documents.n == 1 && json_len(list) == 0)
		json_set_str(a, definition, "configmapName", documents.at[0]);
	else
		json_set(a, definition, "swaggerConfigmapNames", list_or_null(a, &documents));
	json_set(a, definition, "overlays", list_or_null(a, &overlays));
	json_set(a, definition, "hooks", list_or_null(a, &hooks));
	struct json *patch =
		patch_make(a, p->target, definition, json_format(a, "{'image':%s}", p->image));

	patch_annotate(a, patch, p->image ? strchr(p->image, '@') + 1 : PROMOTED_MEMBER,
		release_hashes(a, p));
	return patch;
}

struct json *promotion_undo_patch(struct arena *a, const struct promotion *p)
{
	const struct json *spec = json_get(p->target, "spec");
	struct json *patch = patch_make(a, p->target, json_get(spec, "definition"), spec);

	if (!json_get(spec, "definition"))
		json_set(a, json_sub(a, patch, "spec"), "definition", json_null(a));
	patch_annotate(a, patch, meta_annotation(p->target, ANNOTATION_PROMOTED),
		meta_annotation(p->target, ANNOTATION_HASHES));
	return patch;
}
