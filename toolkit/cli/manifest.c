#include "toolkit/cli/manifest.h"

#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/setting.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "toolkit/cli/manifest_spec.h"
#include "toolkit/lint/spelling.h"
#include "toolkit/merge/configmap.h"
#include "toolkit/openapi/reader.h"
#include "toolkit/overlay/overlay.h"
#include "toolkit/policy/policy.h"

static void objects_add(struct arena *a, const char *file, const struct json *list, struct vec *to)
{
	json_foreach (object, list) {
		struct manifest *m = arena_alloc(a, sizeof(*m));

		*m = (struct manifest){ file, object };
		vec_add(a, to, m);
		objects_add(a, file, json_get(object, "items"), to);
	}
}

bool manifests_add(struct arena *a, const struct toolkit_document *file, struct vec *manifests)
{
	struct err ignored;
	const struct json *all = yaml_parse_all(a, file->text, file->n, &ignored);

	if (!json_get(json_first(all), "apiVersion") || !json_get(json_first(all), "kind"))
		return false;
	objects_add(a, file->name, all, manifests);
	return true;
}

static const char *manifest_meta(const struct manifest *m, const char *key)
{
	return json_get_str(json_get(m->object, "metadata"), key);
}

static bool manifest_is(
	const struct manifest *m, const char *kind, const char *name, const char *ns)
{
	return str_eq(json_get_str(m->object, "kind"), kind) &&
	       str_eq(manifest_meta(m, "name"), name) && str_eq(manifest_meta(m, "namespace"), ns);
}

/* "API store" */
static struct place manifest_place(struct arena *a, const struct manifest *m)
{
	const char *kind = json_get_str(m->object, "kind");
	const char *name = manifest_meta(m, "name");

	return (struct place){ .path = arena_printf(a, "%.64s %.253s", kind ? kind : "object",
				       name ? name : "without a name"),
		.at = m->object };
}

/* ---- APIPolicies ---- */

const struct json *manifests_add_policies(
	struct arena *a, const struct vec *manifests, const char *ns, const struct json *fields)
{
	struct vec selected = { 0 };

	vec_foreach (const struct manifest *, m, manifests)
		if (ref_of(m->object).kind == KIND_API_POLICY)
			policy_select(a, m->object, ns, &selected);
	return policy_add_to_fields(a, fields, &selected);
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

/* An API, and the manifests around it. */
struct api_manifest {
	struct reader *r;
	const struct vec *all;
	const struct manifest *manifest;
	struct api api;
};

static bool configmaps_are_equal(const struct json *x, const struct json *y)
{
	static const char *const keys[] = { "data", "binaryData" };

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (json_get(x, keys[i]) != json_get(y, keys[i]) &&
			!json_equal(json_get(x, keys[i]), json_get(y, keys[i])))
			return false;
	return true;
}

static bool configmap_refuse_missing(
	const struct api_manifest *k, struct place p, const char *name, const char *file)
{
	const char *own = manifest_meta(k->manifest, "namespace");

	vec_foreach (const struct manifest *, m, k->all) {
		const char *ns = manifest_meta(m, "namespace");

		if (manifest_is(m, "ConfigMap", name, ns))
			return reader_refuse(k->r, "DefinitionNotFound", p,
				"has metadata.namespace \"%.63s\", but its API has \"%.63s\"; give both the same",
				ns ? ns : "", own ? own : "");
	}
	return reader_refuse(k->r, "DefinitionNotFound", p,
		"is not among the manifests; add it or %s, or correct the name", file);
}

/* The last one of that name, which kubectl apply leaves in the cluster. */
static const struct manifest *configmap_find(const struct api_manifest *k, const char *name)
{
	const struct manifest *found = NULL;

	vec_foreach (const struct manifest *, m, k->all) {
		if (!manifest_is(m, "ConfigMap", name, manifest_meta(k->manifest, "namespace")))
			continue;
		if (found && !configmaps_are_equal(found->object, m->object))
			reader_warn(k->r, "DuplicateName", manifest_place(k->r->a, m),
				"is among the manifests twice with different data, and only the last is checked; rename or remove one of them");
		found = m;
	}
	return found;
}

static bool document_find(
	const struct api_manifest *k, const char *name, struct toolkit_document *ret)
{
	struct reader *r = k->r;
	const struct place p = { .path = arena_printf(r->a, "ConfigMap %s", name) };
	const struct manifest *m = configmap_find(k, name);
	const char *document;
	const char *key;
	struct err err;
	size_t count;

	if (!m)
		return configmap_refuse_missing(k, p, name, "its document");
	document = arena_printf(r->a, "%s#%s", m->file, name);
	if (!data_only_entry(r->a, m->object, &key, &ret->text, &ret->n, &count) &&
		!configmap_merge(r->a, m->object, arena_printf(r->a, "%s/", document), ret, &err))
		return reader_refuse(r, "InvalidDocument", p, "%s", err.msg);
	ret->name = document;
	return true;
}

static struct vec overlays_find(const struct api_manifest *k)
{
	struct vec overlays = { 0 };
	struct reader *r = k->r;
	struct err err;

	vec_foreach (const char *, name, &k->api.overlays) {
		const struct place p = { .path = arena_printf(r->a, "ConfigMap %s", name) };
		const struct manifest *m = configmap_find(k, name);

		if (!m)
			configmap_refuse_missing(
				k, p, name, arena_printf(r->a, "the overlay %s.yaml", name));
		else if (!overlays_add(r->a, m->object, arena_printf(r->a, "%s#%s", m->file, name),
				 &overlays, &err))
			reader_refuse(r, "InvalidOverlay", p, "%s", err.msg);
	}
	return overlays;
}

/* Sets no scripts if one of their ConfigMaps is not among the manifests. */
static void scripts_find(const struct api_manifest *k, struct toolkit_inputs *ret)
{
	struct toolkit_document *scripts;
	struct vec maps = { 0 };
	size_t n = 0;
	struct err err;

	vec_foreach (const char *, name, &k->api.hooks) {
		const struct manifest *m = configmap_find(k, name);

		if (!m)
			return;
		vec_add(k->r->a, &maps, (void *)(uintptr_t)m);
		n += json_len(json_get(m->object, "data"));
	}
	ret->scripts = scripts = arena_alloc(k->r->a, (n + 1) * sizeof(*scripts));
	vec_foreach (const struct manifest *, m, &maps)
		json_foreach (entry, json_get(m->object, "data"))
			if (json_key(entry) &&
				!toolkit_script_add(scripts, &ret->n_scripts, entry, &err))
				reader_refuse(k->r, "InvalidHook", manifest_place(k->r->a, m), "%s",
					err.msg);
}

static bool url_variable_is_read(struct arena *a, const struct toolkit_inputs *in, const char *name)
{
	const struct toolkit_names read = toolkit_url_variables(a, in);

	for (size_t i = 0; i < read.n; i++)
		if (str_eq(read.at[i], name))
			return true;
	return false;
}

/* The gateway reads the login of an endpoint if it reads the endpoint's first URL. */
static bool endpoint_variable_is_read(
	struct arena *a, const struct toolkit_inputs *in, const char *name)
{
	if (str_ends(name, "_basic_username") || str_ends(name, "_basic_password"))
		name = arena_printf(a, "%.*s_endpoint_0",
			(int)(strlen(name) - strlen("_basic_username")), name);
	return setting_looks_like_endpoint(name) && url_variable_is_read(a, in, name);
}

static void variable_check(const struct api_manifest *k, const struct toolkit_inputs *in,
	struct place p, const struct api_env *e)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const bool value_is_known = !strstr(e->value, "$(");
	struct err err;

	if (value_is_known && !setting_check(e->name, e->value, &err)) {
		reader_refuse(k->r, "InvalidObject", p, "%s", err.msg);
	} else if (endpoint_variable_is_read(scratch, in, e->name)) {
		const char *expected = endpoint_variable_expected(scratch, e->name, e->value);

		if (value_is_known && expected)
			reader_refuse(k->r, "InvalidObject", p,
				"the value of %.100s is not valid, expected %s", e->name, expected);
	} else if (setting_looks_like_endpoint(e->name) &&
		   in->n_documents == k->api.definitions.n) {
		/* In a cluster, the calls would go to the document's own backend before a gate
		 * fails. */
		reader_warn(k->r, "FieldIgnored", p,
			"%.100s matches no endpoint of the documents; its name changes with their title and version",
			e->name);
	}
}

static void variables_check(const struct api_manifest *k, const struct toolkit_inputs *in)
{
	struct arena *a = k->r->a;
	const struct place p = { .path = arena_printf(a, "%s, spec.environmentVariables",
					 manifest_place(a, k->manifest).path) };
	struct err err;

	vec_foreach (const struct api_env *, e, &k->api.env)
		variable_check(k, in, p, e);
	if (!setting_check_companions(api_sets_variable, &k->api, &err))
		reader_refuse(k->r, "InvalidObject", p, "%s", err.msg);
}

static void securities_find(const struct api_manifest *k, struct toolkit_inputs *in)
{
	struct arena *a = k->r->a;
	struct toolkit_security *securities = arena_alloc(a, k->all->n * sizeof(*securities));
	const char *ns = manifest_meta(k->manifest, "namespace");
	struct findings ignored;

	findings_init(&ignored, a);
	in->securities = securities;
	vec_foreach (const struct manifest *, m, k->all) {
		const char *name = manifest_meta(m, "name");
		struct security s = { 0 };

		if (!name || !manifest_is(m, "Security", name, ns))
			continue;
		security_decode(a, m->object, &s, &ignored);
		securities[in->n_securities++] = (struct toolkit_security){ .name = name,
			.type = security_type_name(s.type),
			.has_consumers = s.consumers.valid != NULL };
	}
}

static struct toolkit_inputs inputs_find(const struct api_manifest *k)
{
	struct toolkit_document *documents =
		arena_alloc(k->r->a, (k->api.definitions.n + 1) * sizeof(*documents));
	struct toolkit_inputs in = { .documents = documents,
		.fields = manifests_add_policies(k->r->a, k->all,
			manifest_meta(k->manifest, "namespace"), k->api.settings) };
	const struct vec overlays = overlays_find(k);

	vec_foreach (const char *, name, &k->api.definitions)
		in.n_documents += document_find(k, name, &documents[in.n_documents]);
	if (in.n_documents == k->api.definitions.n)
		overlays_apply(k->r->a, &overlays, documents, &k->api.definitions);
	securities_find(k, &in);
	return in;
}

static void documents_check(const struct api_manifest *k, struct toolkit_scan *ret)
{
	struct arena *a = k->r->a;
	struct toolkit_inputs in = inputs_find(k);

	variables_check(k, &in);
	/* An API with an image of its own is not compiled. */
	if (k->api.image) {
		toolkit_scan(a, &in, ret);
		return;
	}
	if (in.n_documents > 0 && in.n_documents == k->api.definitions.n)
		scripts_find(k, &in);
	toolkit_check_inputs(a, &in, ret);
}

static void diagnostics_add(struct reader *r, const struct toolkit_diagnostics *more)
{
	vec_foreach (struct toolkit_diagnostic *, d, &more->list) {
		if (!*d->document)
			d->document = r->document;
		vec_add(r->a, &r->diagnostics->list, d);
	}
	r->diagnostics->errors += more->errors;
	r->diagnostics->warnings += more->warnings;
}

static void api_check(struct reader *r, const struct vec *manifests, const struct manifest *m)
{
	struct api_manifest k = { .r = r, .all = manifests, .manifest = m };
	const struct place p = manifest_place(r->a, m);
	struct toolkit_scan scan;
	struct findings f;

	findings_init(&f, r->a);
	api_decode(r->a, m->object, &k.api, &f);
	if (manifest_meta(m, "name") && !name_is_service(manifest_meta(m, "name")))
		reader_refuse(r, "InvalidObject", p,
			"the name cannot be that of the gateway's Service; use at most 63 lower-case letters, digits and \"-\", starting with a letter");
	if (api_interceptor(&k.api))
		reader_refuse(r, "InterceptorNotSupported", p,
			"names the interceptor \"%.100s\", which cannot run here; write the same in Lua as a hook instead",
			api_interceptor(&k.api));
	documents_check(&k, &scan);
	diagnostics_add(r, &scan.diagnostics);
	changes_note(r->a, p.path, &scan.changes, r->diagnostics);
	findings_init(&f, r->a); /* spec_check reports those of the decoder */
	(void)api_effective_mode(&k.api, scan.n_documents == 1 ? scan.documents[0].mode : NULL, &f);
	findings_report(r, p, &f);
}

struct toolkit_inputs manifest_inputs(struct arena *a, const struct vec *manifests,
	const struct manifest *api, struct toolkit_diagnostics *ret)
{
	struct reader r = { .a = a, .diagnostics = ret, .document = api->file };
	struct api_manifest k = { .r = &r, .all = manifests, .manifest = api };
	struct findings ignored;

	findings_init(&ignored, a);
	api_decode(a, api->object, &k.api, &ignored);
	return inputs_find(&k);
}

/* ---- all objects ---- */

/* The operator's kind that the object has, or probably should have; else KIND_NONE. */
static enum kind kind_meant(struct arena *a, const char *version, const char *kind)
{
	const char *slash = strchr(version, '/');

	if (slash && !word_is_close(arena_dupn(a, version, (size_t)(slash - version)), "wso2.com"))
		return KIND_NONE;
	for (enum kind k = KIND_API; kind_is_ours(k); k++)
		if (word_is_close(kind, kind_info(k)->kind))
			return k;
	return word_is_close(kind, kind_info(KIND_API_POLICY)->kind) ? KIND_API_POLICY : KIND_NONE;
}

/* KIND_NONE: not an object of the operator. */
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

/* kubectl applies both without a warning. */
static void duplicate_check(struct reader *r, const struct vec *manifests, const struct manifest *m)
{
	for (size_t i = 0; manifests->at[i] != m; i++) {
		const struct manifest *earlier = manifests->at[i];

		if (manifest_is(earlier, json_get_str(m->object, "kind"), manifest_meta(m, "name"),
			    manifest_meta(m, "namespace")) &&
			!json_equal(
				json_get(earlier->object, "spec"), json_get(m->object, "spec"))) {
			reader_warn(r, "DuplicateName", manifest_place(r->a, m),
				"is in %s, too, with another spec, and only the last one applies; rename or remove one of them",
				earlier->file);
			return;
		}
	}
}

size_t manifests_check(struct arena *a, const struct vec *manifests, enum toolkit_severity unknown,
	struct toolkit_diagnostics *ret)
{
	size_t n = 0;

	vec_foreach (const struct manifest *, m, manifests) {
		struct reader r = { .a = a, .diagnostics = ret, .document = m->file };
		const enum kind kind = manifest_kind(&r, m);

		if (kind == KIND_NONE)
			continue;
		spec_check(&r, manifest_place(a, m), kind, unknown);
		duplicate_check(&r, manifests, m);
		if (kind == KIND_API) {
			api_check(&r, manifests, m);
			n++;
		}
	}
	return n;
}
