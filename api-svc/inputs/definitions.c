/* A "definition" is the raw content of one ConfigMap. Its `bytes` are NULL if the ConfigMap has
 * several files, until those are merged. definitions_read finds the ConfigMaps, parses them,
 * applies the overlays and "scans" the result. The scan is the compiler's first pass, which finds
 * errors and the names of the objects that the documents refer to. */
#include "api-svc/inputs/definitions.h"

#include <string.h>

#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/rollback_rules.h"
#include "api-svc/names.h"
#include "compiler/bundle.h"
#include "compiler/diff/lost_guard.h"
#include "compiler/document/overlay.h"
#include "compiler/document/stub.h"
#include "compiler/merge/configmap.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/orphan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define PACKED_ENTRY "openapi.gz"
#define MERGED_ENTRY "openapi.json"

enum {
	MAX_READABLE = 256 * 1024,     /* the copy of a larger document is compressed */
	MAX_MEMORY = 64 * 1024 * 1024, /* beyond it no further document is parsed */
};

struct parsed {
	struct toolkit_document *documents;
	struct toolkit_scan scan;
	const struct json *settings; /* the API's, as they were scanned */
	const struct json *newest_scopes;
	const char *stricter_operation;
	const char *error; /* NULL if the documents were scanned */
	bool is_ambiguous; /* the error is reported as AmbiguousDefinition */
};

/* Adds a ConfigMap to in->definitions, or records why it is unusable. A ConfigMap with several
 * entries is added without bytes, and merged later. */
static void find_document(struct inputs *in, const char *map)
{
	const struct object *o = world_find(in->world, KIND_CONFIG_MAP, in->ns, map);
	struct definition d = { .config_map = map };
	size_t entries = 0;

	if (!o) /* it has not been read yet */
		return;
	/* follow_apply reports why no document was fetched. */
	if (!o->json && in->api.from_service && !in->rollback.entry)
		return;
	if (!o->json)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_DEFINITION_NOT_FOUND,
			"ConfigMap \"%s\" not found in namespace \"%s\"; create it with the OpenAPI document as its "
			"only entry, or correct spec.definition",
			map, in->ns);
	else if (data_only_entry(in->arena, o->json, &d.key, &d.bytes, &d.n, &entries) ||
		 entries > 1)
		in->definitions[in->n_documents++] = d;
	else if (entries == 0)
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_DEFINITION,
			"ConfigMap \"%s\" has no entry, expected one that holds the OpenAPI document",
			map);
	else
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_DEFINITION,
			"ConfigMap \"%s\": its entry is not valid base64", map);
}

/* Adds the stub to in->definitions, as if a ConfigMap held it. Like a ConfigMap, it appears only
 * after the first round of reads, because the scan is kept and must know the policies. */
static void stub_add(struct inputs *in)
{
	const char *text = stub_text(in->arena, in->name);

	if (!api_policies_are_read(in))
		return;
	in->definitions[in->n_documents++] = (struct definition){ names_stub(in->arena, in->name),
		MERGED_ENTRY, text, strlen(text) };
}

static bool overlays_are_found(struct inputs *in)
{
	bool ok = true;

	vec_foreach (const char *, map, &in->api.overlays) {
		const struct object *o = world_find(in->world, KIND_CONFIG_MAP, in->ns, map);

		if (o && !o->json)
			inputs_problem(in, PROBLEM_UNRESOLVED, REASON_DEFINITION_NOT_FOUND,
				"ConfigMap \"%s\" not found in namespace \"%s\"; create it with the overlay as its "
				"entry, or correct spec.definition.overlays",
				map, in->ns);
		ok = ok && o && o->json;
	}
	return ok;
}

/* Returns whether the document has several files or overlays, in which case builds and the history
 * get the merged text. */
static bool document_is_rewritten(const struct inputs *in, size_t i)
{
	return !in->definitions[i].bytes || in->api.overlays.n > 0;
}

/* Returns the ConfigMap's name for diagnostics. */
static const char *source_name(struct arena *a, const struct inputs *in, const char *map)
{
	const char *file = json_get_str(json_get(in->world->env, ENV_FILES), map);

	return file ? arena_printf(a, "%s#%s", file, map) : arena_dup(a, map);
}

/* Applies the overlays and serializes rewritten documents. Returns an error or NULL. Errors inside
 * documents and overlays are left to the scan. */
static const char *documents_finish(struct arena *a, const struct inputs *in,
	struct toolkit_document *documents, bool is_lenient)
{
	struct vec overlays = { 0 };
	struct err err;

	vec_foreach (const char *, map, &in->api.overlays)
		if (!overlays_add(a, world_get(in->world, KIND_CONFIG_MAP, in->ns, map),
			    source_name(a, in, map), &overlays, &err))
			return arena_printf(a, "ConfigMap \"%s\" %s", map, err.msg);
	if (is_lenient)
		overlays_apply_leniently(a, &overlays, documents, &in->api.definitions);
	else
		overlays_apply(a, &overlays, documents, &in->api.definitions);
	for (size_t i = 0; i < in->n_documents; i++) {
		struct toolkit_document *d = &documents[i];

		if (!document_is_rewritten(in, i) || !d->root || d->errors.n > 0)
			continue;
		d->text = document_text(a, d, &err);
		d->n = span_of(d->text).n;
		if (!d->text)
			return arena_printf(a, "ConfigMap \"%s\", %s", d->name, err.msg);
	}
	return NULL;
}

static bool document_parse(struct arena *a, const struct inputs *in, const struct definition *from,
	struct toolkit_document *ret, struct err *err)
{
	if (!from->bytes)
		return configmap_merge(a,
			world_get(in->world, KIND_CONFIG_MAP, in->ns, from->config_map),
			json_get(in->world->env, ENV_FILES)
				? arena_printf(a, "%s/", source_name(a, in, from->config_map))
				: "",
			ret, err);
	ret->text = arena_dupn(a, from->bytes, from->n);
	ret->n = from->n;
	/* Ignore a syntax error in a small document: the scan parses it again and reports the error
	 * with its location. */
	return toolkit_parse(a, ret, err) || ret->n <= MAX_READABLE;
}

static struct parsed *parse_documents(struct arena *a, const struct inputs *in,
	void (*scan)(struct arena *, const struct toolkit_inputs *, struct toolkit_scan *))
{
	struct parsed *ret = arena_alloc(a, sizeof(*ret));
	size_t n = 0;

	ret->documents = arena_alloc(a, in->n_documents * sizeof(*ret->documents));
	const size_t used_before = arena_used(a);

	for (; n < in->n_documents; n++) {
		const struct definition *from = &in->definitions[n];
		struct toolkit_document *d = &ret->documents[n];
		bool ok = false;
		struct err err;

		if (arena_used(a) - used_before > MAX_MEMORY)
			err_set(&err, ERR_LIMIT,
				"the documents are too large for one gateway: split them among several APIs");
		else
			ok = document_parse(a, in, from, d, &err);
		d->name = source_name(a, in, from->config_map);
		if (ok)
			continue;
		ret->is_ambiguous = err.code == ERR_CONFLICT;
		ret->error = arena_printf(a, "ConfigMap \"%s\", %s", from->config_map, err.msg);
		return ret;
	}
	/* Without a scan, the documents are only compared. An action may fit just the newer one,
	 * and the other actions must still guard the older one. */
	ret->error = documents_finish(a, in, ret->documents, !scan);
	if (ret->error || !scan)
		return ret;
	struct toolkit_inputs inputs = { .documents = ret->documents,
		.n_documents = n,
		.settings = { .jwt_header = in->conf.jwt_header,
			.validate_requests = in->conf.validate_requests,
			.validate_responses = in->conf.validate_responses },
		.fields = json_dup(a, in->api.settings),
		/* build_compile judges the API's own documents as an edit, if they are one. */
		.is_accepted_revision = scan == toolkit_scan };

	scan(a, &inputs, &ret->scan);
	rollback_rules_excuse(a, in, &inputs, &ret->scan);
	rollback_guards_check(a, in, &inputs, &ret->scan);
	ret->stricter_operation = rollback_stricter_operation(in, &inputs, &ret->scan);
	ret->settings = inputs.fields;
	ret->newest_scopes = rollback_newest_scopes(a, in, &inputs);
	return ret;
}

/* Parses and scans the documents, or reuses the result of an earlier round of this reconcile. */
static void scan_documents(struct inputs *in)
{
	struct context local_context = { .arena = in->arena };
	struct context *context = in->world->context ? in->world->context : &local_context;
	const struct parsed *parsed;

	if (!context->data)
		context->data = parse_documents(context->arena, in, toolkit_scan);
	parsed = context->data;
	in->documents = parsed->documents;
	in->scan = parsed->scan;
	in->scanned = !parsed->error;
	in->rollback.newest_scopes = parsed->newest_scopes;
	in->rollback.stricter_operation = parsed->stricter_operation;
	if (in->scanned && in->rollback.entry)
		in->api.settings = parsed->settings;
	/* Replace the raw content of each rewritten document by its final text. */
	for (size_t i = 0; in->scanned && i < in->n_documents; i++)
		if (document_is_rewritten(in, i))
			in->definitions[i] = (struct definition){ in->definitions[i].config_map,
				MERGED_ENTRY, in->documents[i].text, in->documents[i].n };
	if (parsed->error)
		inputs_problem(in, PROBLEM_INVALID,
			parsed->is_ambiguous ? REASON_AMBIGUOUS_DEFINITION
					     : REASON_INVALID_DEFINITION,
			"%s", parsed->error);
	else if (in->scan.diagnostics.errors > 0)
		inputs_problem(in, PROBLEM_INVALID,
			in->scan.has_interceptors ? REASON_INTERCEPTOR
						  : diagnostics_reason(&in->scan.diagnostics),
			"%s", diagnostics_errors(in->arena, &in->scan.diagnostics));
}

void definitions_read(struct inputs *in)
{
	const size_t n = api_document_count(&in->api);

	in->definitions = arena_alloc(in->arena, (n + 1) * sizeof(*in->definitions));
	vec_foreach (const char *, map, &in->api.definitions)
		find_document(in, map);
	if (in->api.has_only_routes)
		stub_add(in);
	if (overlays_are_found(in) && n > 0 && in->n_documents == n)
		scan_documents(in);
	in->mode = api_effective_mode(&in->api,
		in->scan.n_documents == 1 ? in->scan.documents[0].mode : NULL, &in->findings);
}

/* Parses the text as the API's only document, and scans it unless `scan` is NULL. Returns NULL
 * while an overlay is missing. */
static const struct parsed *text_parse(struct arena *a, const struct inputs *in, struct span text,
	void (*scan)(struct arena *, const struct toolkit_inputs *, struct toolkit_scan *))
{
	struct definition d = { in->api.definitions.at[0], MERGED_ENTRY, text.at, text.n };
	struct inputs trial = { .world = in->world,
		.arena = a,
		.ns = in->ns,
		.api = in->api,
		.conf = in->conf,
		.definitions = &d,
		.n_documents = 1 };

	return overlays_are_found(&trial) ? parse_documents(a, &trial, scan) : NULL;
}

bool definitions_with_text(
	struct arena *a, const struct inputs *in, struct span text, struct toolkit_inputs *ret)
{
	const struct parsed *parsed = text_parse(a, in, text, toolkit_scan);

	if (!parsed || parsed->error)
		return false;
	*ret = (struct toolkit_inputs){ .documents = parsed->documents,
		.n_documents = 1,
		.securities = in->securities,
		.n_securities = in->n_securities,
		.fields = parsed->scan.fields };
	return true;
}

const char *definitions_try(const struct inputs *in, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct parsed *parsed = text_parse(a, in, span_of(text), toolkit_check_inputs);

	/* An overlay is missing. Report no errors yet, because that overlay may correct them, and
	 * nothing is built without it. */
	if (!parsed)
		return NULL;
	if (parsed->error)
		return arena_dup(in->arena, parsed->error);
	if (parsed->scan.diagnostics.errors == 0)
		return NULL;
	/* Drop the locations, because no ConfigMap has this text. */
	vec_foreach (struct toolkit_diagnostic *, x, &parsed->scan.diagnostics.list)
		if (!x->file) {
			x->document = "";
			x->line = 0;
		}
	return diagnostics_errors(in->arena, &parsed->scan.diagnostics);
}

const char *definitions_find_lost_guards(
	const struct inputs *in, struct span stored, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct parsed *old = text_parse(a, in, stored, NULL);
	const struct parsed *fresh = text_parse(a, in, span_of(text), NULL);
	const struct toolkit_document plain = { .name = "", .text = stored.at, .n = stored.n };
	struct toolkit_diagnostics found = { 0 };

	if (!old || !fresh)
		return "the document cannot be checked while an overlay is missing; create its ConfigMap, or correct spec.definition.overlays";
	/* If the overlays make the old document too large, the rules still apply to it. */
	const bool overlays_fit = !old->error && old->documents->errors.n == 0;

	toolkit_find_lost_guards(a,
		&(struct toolkit_inputs){ .documents = overlays_fit ? old->documents : &plain,
			.securities = in->securities,
			.n_securities = in->n_securities,
			.fields = in->api.settings },
		&(struct toolkit_inputs){ .documents = fresh->documents,
			.settings = { .validate_requests = in->conf.validate_requests,
				.validate_responses = in->conf.validate_responses },
			.securities = in->securities,
			.n_securities = in->n_securities,
			.fields = in->api.settings },
		&found);
	return found.errors > 0 ? diagnostics_errors(in->arena, &found) : NULL;
}

static bool copy_is_recorded(const struct inputs *in, const char *name)
{
	struct child c;

	return world_child(in->world, KIND_CONFIG_MAP, name, &c);
}

/* Before the first copy of a document is written, finds out whether another API owns its name. */
static void copy_need(const struct inputs *in, const char *map, struct needs *n)
{
	const char *usual_name = names_processed(in->arena, in->name, map);
	const char *long_name = names_processed_long(in->arena, in->name, map);

	if (!in->api.image && !in->rollback.entry && !str_eq(usual_name, long_name) &&
		!copy_is_recorded(in, usual_name) && !copy_is_recorded(in, long_name))
		need_child(n, KIND_CONFIG_MAP, in->ns, usual_name);
}

void definitions_need(const struct inputs *in, struct needs *n)
{
	rollback_rules_need(in, n);
	vec_foreach (const char *, map, &in->api.overlays)
		need_input(n, KIND_CONFIG_MAP, in->ns, map);
	vec_foreach (const char *, map, &in->api.definitions) {
		need_input(n, KIND_CONFIG_MAP, in->ns, map);
		copy_need(in, map, n);
	}
	if (in->api.has_only_routes)
		copy_need(in, names_stub(in->arena, in->name), n);
}

const char *definitions_copy_name(const struct inputs *in, const char *config_map)
{
	const char *usual_name = names_processed(in->arena, in->name, config_map);
	const char *long_name = names_processed_long(in->arena, in->name, config_map);
	const struct json *copy = world_get(in->world, KIND_CONFIG_MAP, in->ns, usual_name);
	const char *owner = object_is_orphan(copy) ? meta_label(copy, LABEL_OWNER)
						   : json_get_str(meta_controller(copy), "name");

	if (copy_is_recorded(in, long_name) || (owner && !str_eq(owner, in->name)))
		return long_name;
	return usual_name;
}

struct json *definitions_packed(const struct inputs *in, size_t i, const char *name)
{
	struct definition d = in->definitions[i];

	if (!gzip_is_packed(d.bytes, d.n))
		d.bytes = gzip_pack(in->arena, d.bytes, d.n, &d.n);
	return json_format(in->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s},'binaryData':{'" PACKED_ENTRY
		"':%s}}",
		name, base64_encode(in->arena, d.bytes, d.n));
}

struct json *definitions_copy(const struct inputs *in, size_t i, const char **ret_entry)
{
	const struct definition *d = &in->definitions[i];
	const char *name = definitions_copy_name(in, d->config_map);

	if (d->n > MAX_READABLE || !utf8_ok(d->bytes, d->n) || memchr(d->bytes, '\0', d->n)) {
		*ret_entry = PACKED_ENTRY;
		return definitions_packed(in, i, name);
	}
	/* The toolkit finds documents by their extension. */
	*ret_entry =
		str_ends(d->key, ".yaml") || str_ends(d->key, ".yml") || str_ends(d->key, ".json")
			? d->key
			: "openapi.json";
	return json_format(in->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s},'data':{%s:%s}}",
		name, *ret_entry, arena_dupn(in->arena, d->bytes, d->n));
}
