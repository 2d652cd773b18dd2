#include "cli/manifests/manifest.h"

#include "cli/manifests/manifest_spec.h"
#include "cli/manifests/quotes.h"
#include "compiler/document/openapi.h"
#include "compiler/openapi/reader.h"
#include "compiler/openapi/spelling.h"
#include "compiler/policy/policy.h"
#include "lib/api/api.h"
#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/api/object.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "security-svc/shared_key.h"

enum {
	MAX_NAMES_BYTES = 4096, /* of the list of APIs in a message */
};

static void objects_add(struct arena *a, const char *file, const struct yaml_lines *lines,
	const struct json *list, struct vec *to)
{
	json_foreach (object, list) {
		struct manifest *m = arena_alloc(a, sizeof(*m));

		*m = (struct manifest){ file, object, lines };
		vec_add(a, to, m);
		/* A List, as kubectl prints it, contains more objects. */
		objects_add(a, file, lines, json_get(object, "items"), to);
	}
}

static bool list_has_object(const struct json *list)
{
	json_foreach (v, list)
		if (json_get(v, "apiVersion") && json_get(v, "kind"))
			return true;
	return false;
}

/* Returns the YAML documents of a file, or reports its error and returns NULL. */
static const struct json *file_parse(
	struct reader *r, struct toolkit_document *file, struct yaml_lines *lines)
{
	const struct json *all = NULL;
	struct err err;

	/* Unlike a comment, no text at all is the result of a failed or unfinished write. */
	if (file->n == 0)
		err_set(&err, ERR_INVALID, "the file is empty; write it again, or remove it");
	else if (gzip_unpack(r->a, &file->text, &file->n, TOOLKIT_MAX_DOCUMENT_BYTES, &err))
		all = yaml_parse_all_with_lines(r->a, file->text, file->n, lines, &err);
	if (!all)
		syntax_error_report(r, err.msg);
	return all;
}

struct vec manifests_parse(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret)
{
	struct vec others = { 0 };

	vec_foreach (struct toolkit_document *, file, files) {
		struct reader r = { .a = a, .diagnostics = ret, .document = file->name };
		struct yaml_lines *lines = yaml_lines_new(a);
		const struct json *all = file_parse(&r, file, lines);

		if (list_has_object(all))
			objects_add(a, file->name, lines, all, manifests);
		else if (json_first(all) && openapi_parse(&r, file))
			vec_add(a, &others, file);
	}
	return others;
}

static const char *manifest_meta(const struct manifest *m, const char *key)
{
	return json_get_str(json_get(m->object, "metadata"), key);
}

struct span manifest_key(struct arena *a, struct ref ref)
{
	return span_of(arena_printf(
		a, "%d\n%s\n%s", (int)ref.kind, ref.ns ? ref.ns : "\n", span_of(ref.name).at));
}

struct manifest_index manifests_index(struct arena *a, const struct vec *manifests)
{
	struct manifest_index index = { .a = a, .all = manifests };

	vec_foreach (struct manifest *, m, manifests)
		multimap_add(a, &index.by_name, manifest_key(a, ref_of(m->object)), m);
	return index;
}

struct vec manifests_find(const struct manifest_index *index, struct ref ref)
{
	return multimap_get(&index->by_name, manifest_key(index->a, ref));
}

bool manifest_is_api(const struct manifest *m)
{
	return ref_of(m->object).kind == KIND_API && manifest_meta(m, "name") &&
	       str_eq(json_get_str(m->object, "apiVersion"), kind_info(KIND_API)->api_version);
}

struct place manifest_place(struct arena *a, const struct manifest *m)
{
	const char *kind = json_get_str(m->object, "kind");
	const char *name = manifest_meta(m, "name");

	return (struct place){ .path = arena_printf(a, "%.64s %.253s", kind ? kind : "object",
				       name ? name : "without a name"),
		.at = m->object };
}

/* ---- APIPolicies ---- */

const struct json *manifests_policies(struct arena *a, const struct vec *manifests)
{
	struct vec selected = { 0 };

	vec_foreach (const struct manifest *, m, manifests)
		if (ref_of(m->object).kind == KIND_API_POLICY)
			policy_select(a, m->object, NULL, &selected);
	return policy_add_to_fields(a, NULL, &selected);
}

void changes_note(struct arena *a, const char *subject, const struct vec *changes,
	struct toolkit_diagnostics *ret)
{
	vec_foreach (const struct toolkit_change *, c, changes)
		vec_add(a, &ret->notes,
			arena_printf(a, "note: APIPolicy %s %s %s: %s", c->policy,
				c->is_skipped  ? "yields to"
				: c->is_report ? "would change"
					       : "changes",
				subject, c->text));
}

/* ---- an API and its ConfigMaps ---- */

static bool configmaps_are_equal(const struct json *x, const struct json *y)
{
	static const char *const keys[] = { "data", "binaryData" };

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		/* The pointers are equal if both ConfigMaps lack the field. */
		if (json_get(x, keys[i]) != json_get(y, keys[i]) &&
			!json_equal(json_get(x, keys[i]), json_get(y, keys[i])))
			return false;
	return true;
}

/* Reports a ConfigMap that is missing from the manifests, or defined twice with different data.
 * `file` describes the file that the user could add instead, and is NULL if the ConfigMap may be
 * missing. */
static void configmap_check(
	struct reader *r, const struct manifest_index *index, struct ref map, const char *file)
{
	const struct place p = { .path = arena_printf(r->a, "ConfigMap %s", map.name) };
	const struct vec versions = manifests_find(index, map);
	const struct manifest *found = NULL;
	const char *other_ns = NULL;

	vec_foreach (const struct manifest *, m, &versions) {
		if (found && !configmaps_are_equal(found->object, m->object))
			reader_warn(r, "DuplicateName", p,
				"is among the manifests twice with different data, and only the last is checked; rename or remove one of them");
		found = m;
	}
	if (found || !file)
		return;
	/* Look for a ConfigMap of this name in any namespace, for a better error message. */
	vec_foreach (const struct manifest *, m, index->all)
		if (str_eq(manifest_meta(m, "name"), map.name) &&
			ref_of(m->object).kind == KIND_CONFIG_MAP)
			other_ns = span_of(manifest_meta(m, "namespace")).at;
	if (other_ns)
		reader_refuse(r, "DefinitionNotFound", p,
			"has metadata.namespace \"%.63s\", but its API has \"%.63s\"; give both the same",
			other_ns, map.ns ? map.ns : "");
	else
		reader_refuse(r, "DefinitionNotFound", p,
			"is not among the manifests; add it or %s, or correct the name", file);
}

void manifests_check_configmaps(
	struct reader *r, const struct manifest_index *index, const char *ns, const struct api *api)
{
	vec_foreach (const char *, name, &api->overlays)
		configmap_check(r, index, (struct ref){ KIND_CONFIG_MAP, ns, name },
			arena_printf(r->a, "the overlay %s.yaml", name));
	vec_foreach (const char *, name, &api->definitions)
		configmap_check(r, index, (struct ref){ KIND_CONFIG_MAP, ns, name },
			api->from_service ? NULL
					  : arena_printf(r->a, "its document as %s.yaml or %s.json",
						    name, name));
	vec_foreach (const char *, name, &api->hooks)
		configmap_check(r, index, (struct ref){ KIND_CONFIG_MAP, ns, name }, NULL);
}

const struct manifest *manifests_choose_api(
	struct arena *a, const struct vec *manifests, struct ref wanted, const char **ret_names)
{
	const struct manifest *found = NULL;
	struct str names;
	size_t n = 0;

	str_init(&names, a, MAX_NAMES_BYTES);
	vec_foreach (const struct manifest *, m, manifests) {
		const struct ref ref = ref_of(m->object);

		if (ref.kind != KIND_API || !ref.name)
			continue;
		str_addf(&names, "%s%s", names.len > 0 ? ", " : "", ref.name);
		/* A name or namespace that is not given matches any. */
		if ((!wanted.name || str_eq(wanted.name, ref.name)) &&
			(!wanted.ns || !ref.ns || str_eq(wanted.ns, ref.ns))) {
			found = m;
			n++;
		}
	}
	*ret_names = names.len > 0 ? names.ptr : NULL;
	return n == 1 ? found : NULL;
}

/* ---- all objects ---- */

/* Returns the operator's kind that was probably meant, allowing for typos, or KIND_NONE. */
static enum kind kind_meant(struct arena *a, const char *version, const char *kind)
{
	const char *slash = strchr(version, '/');

	/* The part of apiVersion before the slash is the API group, which must resemble ours. */
	if (slash && !word_is_close(arena_dupn(a, version, (size_t)(slash - version)), "wso2.com"))
		return KIND_NONE;
	for (enum kind k = KIND_API; kind_is_ours(k); k++)
		if (word_is_close(kind, kind_info(k)->kind))
			return k;
	/* The loop above does not reach APIPolicy. */
	return word_is_close(kind, kind_info(KIND_API_POLICY)->kind) ? KIND_API_POLICY : KIND_NONE;
}

/* Returns the manifest's kind, or KIND_NONE if it is not one of the operator's. Warns of near
 * misses. */
static enum kind manifest_kind(struct reader *r, const struct manifest *m)
{
	const char *version = json_get_str(m->object, "apiVersion");
	const char *kind = json_get_str(m->object, "kind");
	const enum kind meant = version ? kind_meant(r->a, version, kind) : KIND_NONE;
	const struct kind_info *info = kind_info(meant);

	if (!version || !kind)
		reader_warn(r, "NotChecked", manifest_place(r->a, m),
			"lacks apiVersion or kind, and is not checked; add them, or move an OpenAPI document to a file of its own");
	else if (str_eq(version, info->api_version) && str_eq(kind, info->kind))
		return meant;
	else if (meant != KIND_NONE)
		reader_warn(r, "NotChecked", manifest_place(r->a, m),
			"the operator does not read this kind of %.64s; write apiVersion: %s and kind: %s",
			version, info->api_version, info->kind);
	return KIND_NONE;
}

/* Warns of two objects with one name and different specs, because kubectl silently applies both. */
static void duplicate_check(
	struct reader *r, const struct manifest_index *index, const struct manifest *m)
{
	const struct vec versions = manifests_find(index, ref_of(m->object));

	for (size_t i = 0; versions.at[i] != m; i++) {
		const struct manifest *earlier = versions.at[i];

		if (!json_equal(json_get(earlier->object, "spec"), json_get(m->object, "spec"))) {
			reader_warn(r, "DuplicateName", manifest_place(r->a, m),
				"is in %s, too, with another spec, and only the last one applies; rename or remove one of them",
				earlier->file);
			return;
		}
	}
}

/* Returns an entry of a Secret among the manifests, or a span without an address if the Secret is
 * missing, lacks the entry, or is encrypted with SOPS. */
static struct span secret_entry_find(
	const struct manifest_index *index, const char *ns, const struct shared_key_ref *ref)
{
	const struct vec versions =
		manifests_find(index, (struct ref){ KIND_SECRET, ns, ref->secret });
	const struct json *secret = NULL;
	struct span found = { 0 };

	vec_foreach (const struct manifest *, m, &versions)
		secret = m->object;
	if (!secret || !ref->entry || json_get(secret, "sops"))
		return found;
	const char *text = json_get_str(json_get(secret, "stringData"), ref->entry);

	if (text)
		return span_of(text);
	found.at = data_entry(index->a, secret, ref->entry, &found.n);
	return found;
}

/* Checks a Security's shared keys as security-svc does, as far as the manifests contain them. */
static void shared_keys_check(
	struct reader *r, const struct manifest_index *index, const struct manifest *m)
{
	const char *ns = manifest_meta(m, "namespace");
	struct security security;
	struct findings f;

	findings_init(&f, r->a);
	security_decode(r->a, m->object, &security, &f);
	findings_init(&f, r->a); /* spec_check reports those of the decoder */
	if (str_eq(ns, CLUSTER_SYSTEM_NAMESPACE))
		shared_keys_refuse(&security, &f);
	vec_foreach (const struct security_entry *, e, &security.entries) {
		if (!e->shared_key || !e->shared_key->secret)
			continue;
		struct span key = secret_entry_find(index, ns, e->shared_key);
		const char *why = key.at ? shared_key_convert(e, key, &f, &key) : NULL;

		if (why)
			finding_add(&f, FINDING_INVALID_FIELD, field_path(&f, e->path, "sharedKey"),
				"Secret \"%s\" %s", e->shared_key->secret, why);
	}
	findings_report(r, manifest_place(r->a, m), &f);
}

void manifests_check(struct arena *a, const struct vec *manifests, enum toolkit_severity unknown,
	struct toolkit_diagnostics *ret)
{
	const struct manifest_index index = manifests_index(a, manifests);

	vec_foreach (const struct manifest *, m, manifests) {
		struct reader r = { .a = a, .diagnostics = ret, .document = m->file };
		const enum kind kind = manifest_kind(&r, m);

		if (kind == KIND_NONE)
			continue;
		spec_check(&r, manifest_place(a, m), kind, unknown);
		quotes_check(&r, manifest_place(a, m), m->lines);
		duplicate_check(&r, &index, m);
		if (kind == KIND_SECURITY)
			shared_keys_check(&r, &index, m);
		if (kind == KIND_API && !manifest_is_api(m))
			reader_warn(&r, "NotChecked", manifest_place(a, m),
				"is not checked with its documents; add metadata.name");
	}
}
