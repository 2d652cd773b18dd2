#include "compiler/document/openapi.h"

#include <ctype.h>

#include "compiler/document/carve.h"
#include "compiler/document/key_locations.h"
#include "compiler/document/paths.h"
#include "compiler/extension.h"
#include "compiler/guard/binding.h"
#include "compiler/guard/certificate.h"
#include "compiler/guard/sources.h"
#include "compiler/guard/undocumented.h"
#include "compiler/lint/dropped_backends.h"
#include "compiler/lint/grpc.h"
#include "compiler/lint/misplaced.h"
#include "compiler/lint/security_warning.h"
#include "compiler/mcp/tools.h"
#include "compiler/openapi/cors.h"
#include "compiler/openapi/endpoint.h"
#include "compiler/openapi/model.h"
#include "compiler/openapi/reference.h"
#include "compiler/openapi/resource.h"
#include "compiler/openapi/spelling.h"
#include "compiler/openapi/transport.h"
#include "compiler/overlay/removed.h"
#include "compiler/policy/apply.h"
#include "compiler/route/methods.h"
#include "compiler/setting/access.h"
#include "compiler/setting/affinity.h"
#include "compiler/setting/authorization.h"
#include "compiler/setting/backend_path.h"
#include "compiler/setting/backends.h"
#include "compiler/setting/hosts.h"
#include "compiler/setting/rule.h"
#include "compiler/setting/scope_groups.h"
#include "compiler/setting/security.h"
#include "compiler/setting/sign_in.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

/* ---- the text ---- */

/* The parser's message begins with the line, which a diagnostic has a place of its own for. */
void syntax_error_report(struct reader *r, const char *message)
{
	size_t before = r->diagnostics->list.n;
	size_t line = 0;
	char *end;

	if (str_starts(message, "line ")) {
		line = strtoul(message + strlen("line "), &end, 10);
		message = str_starts(end, ", ") ? end + 2 : end;
	}
	reader_refuse(r, "NotYaml", (struct place){ .path = "" }, "%s", message);
	if (r->diagnostics->list.n > before) {
		struct toolkit_diagnostic *told = r->diagnostics->list.at[before];

		told->line = line;
	}
}

bool toolkit_parse(struct arena *a, struct toolkit_document *d, struct err *err)
{
	if (d->errors.n > 0)
		return err_set(err, ERR_INVALID, "%s", toolkit_diagnostic_text(a, d->errors.at[0]));
	if (d->root)
		return true;
	if (!gzip_unpack(a, &d->text, &d->n, TOOLKIT_MAX_DOCUMENT_BYTES, err))
		return false;
	if (d->n > TOOLKIT_MAX_DOCUMENT_BYTES)
		return err_set(err, ERR_LIMIT, "the document has %zu bytes, the limit is %d", d->n,
			TOOLKIT_MAX_DOCUMENT_BYTES);
	d->root = yaml_parse(a, d->text, d->n, &d->lines, err);
	return d->root != NULL;
}

/* Overlays are applied before it is known whether the revision is an edit, so their errors for
 * edits arrive as warnings. */
static void diagnostics_copy(struct reader *r, const struct vec *list)
{
	struct toolkit_diagnostics *to = r->diagnostics;

	vec_foreach (const struct toolkit_diagnostic *, d, list) {
		struct toolkit_diagnostic *copy = reader_copy(r, d);

		copy->document = r->document;
		if (d->refuses_edits && !r->is_accepted_revision)
			copy->severity = TOOLKIT_ERROR;
		*(copy->severity == TOOLKIT_ERROR ? &to->errors : &to->warnings) += 1;
	}
}

bool openapi_parse(struct reader *r, struct toolkit_document *d)
{
	struct err err;

	diagnostics_copy(r, &d->errors);
	diagnostics_copy(r, &d->warnings);
	if (d->errors.n > 0)
		return false;
	if (toolkit_parse(r->a, d, &err)) {
		r->root = d->root;
		r->lines = d->lines;
	} else if (d->n > TOOLKIT_MAX_DOCUMENT_BYTES) {
		reader_refuse(r, "LimitExceeded", (struct place){ .path = "" }, "%s", err.msg);
	} else {
		syntax_error_report(r, err.msg);
	}
	return d->root != NULL;
}

/* ---- which OpenAPI ---- */

static bool read_kind(struct reader *r, struct place root)
{
	struct place openapi = place_get(r, root, "openapi");
	struct place swagger = place_get(r, root, "swagger");
	const char *version = reader_text(r, openapi.at ? openapi.at : swagger.at);

	if (openapi.at && swagger.at)
		return reader_refuse(r, "UnsupportedVersion", openapi,
			"the document has both \"openapi\" and \"swagger\"; remove one of them");
	if (!openapi.at && !swagger.at)
		return reader_refuse(r, "UnsupportedVersion", root,
			"the document has neither \"openapi: 3.x\" nor \"swagger: '2.0'\"; is it an OpenAPI "
			"document?");
	r->swagger2 = swagger.at != NULL;
	if (!version)
		version = "(not a string)";
	r->has_query = !r->swagger2 && str_starts(version, "3.2");
	if (r->swagger2 ? str_eq(version, "2.0") || str_eq(version, "2")
			: str_starts(version, "3.0") || str_starts(version, "3.1") || r->has_query)
		return true;
	return reader_refuse(r, "UnsupportedVersion", r->swagger2 ? swagger : openapi,
		"version \"%.40s\" is not supported, expected OpenAPI 3.0, 3.1 or 3.2, or Swagger 2.0",
		version);
}

static const char *read_info(struct reader *r, struct place p)
{
	const char *text = reader_text(r, p.at);

	if (!str_empty(text) && strlen(text) <= CONTRACT_MAX_TEXT)
		return text;
	reader_refuse(r, "InvalidDocument", p, "%s, expected a string",
		!text	? json_type_name(p.at)
		: *text ? "too long"
			: "empty");
	return "";
}

static void identity_read(struct model *m, struct place info)
{
	struct reader *r = &m->reader;
	const struct place published = setting_place(m, NULL, "x-apim-published-version");

	if (!str_eq(json_get_str(info.at, "title"), ""))
		m->title = read_info(r, place_get(r, info, "title"));
	m->info_version = read_info(r, place_get(r, info, "version"));
	m->version = published.at ? read_info(r, published) : m->info_version;
}

/* For an empty title, which drf-spectacular writes by default: "/orders/v1" gives "orders-v1". */
static const char *title_derive(struct arena *a, const char *base_path)
{
	char *title = arena_dup(a, str_empty(base_path) ? "API" : base_path + 1);

	for (char *c = strchr(title, '/'); c; c = strchr(c, '/'))
		*c = '-';
	return title;
}

/* ---- base path ---- */

static const char *with_version(struct arena *a, const char *text, const char *version)
{
	static const char mark[] = "{version}";
	const char *from = text;
	const char *at;
	struct str s;

	str_init(&s, a, (size_t)2 * CONTRACT_MAX_TEXT);
	while ((at = strstr(from, mark))) {
		str_addn(&s, from, (size_t)(at - from));
		str_add(&s, version);
		from = at + sizeof(mark) - 1;
	}
	str_add(&s, from);
	return s.ptr;
}

/* Where the base path comes from, and its text; NULL: wrong, and told. */
static const char *find_base_path(
	struct reader *r, struct model *m, struct place root, struct place *ret)
{
	const char *url;

	*ret = setting_place(m, NULL, "x-wso2-basePath");
	if (ret->at) {
		const char *text = reader_text(r, ret->at);

		if (str_empty(text)) {
			reader_refuse(r, "InvalidBasePath", *ret,
				"is not a string, expected a path such as \"/store\"");
			return NULL;
		}
		text = with_version(r->a, text, m->version);
		return *text == '/' ? text : arena_printf(r->a, "/%s", text);
	}
	*ret = place_get(r, root, r->swagger2 ? "basePath" : "servers");
	url = r->swagger2 ? reader_text(r, ret->at) : endpoint_server_url(r, root);
	if (url)
		return endpoint_url_path(r->a, url);
	if (!r->swagger2 && json_len(ret->at) > 0)
		return NULL; /* told by server_url */
	*ret = root;
	reader_warn(r, "BasePathMissing", root,
		"no x-wso2-basePath and no %s: the API is served below \"/\"; spec.basePath of the API sets another path",
		r->swagger2 ? "basePath" : "servers");
	return "/";
}

static const char *read_base_path(struct reader *r, struct model *m, struct place root)
{
	const char *text = find_base_path(r, m, root, &m->base_path_place);
	char *path = text ? model_path_decode(r->a, text) : NULL;
	struct err err = { .msg = "invalid percent-encoding" };
	size_t n;

	if (path) {
		n = strlen(path);
		while (n > 0 && path[n - 1] == '/')
			path[--n] = '\0';
		if (contract_base_path_ok(path, &err))
			return path;
	}
	if (text)
		reader_refuse(r, "InvalidBasePath", m->base_path_place, "base path \"%.100s\": %s",
			text, err.msg);
	return NULL;
}

/* With validation they are errors, which should not come as a surprise. */
static void references_check(
	struct resources *all, const struct resource *around, const struct json *v)
{
	const char *ref = json_get_str(v, "$ref");
	const struct place p = { .path = ref, .at = v };
	const struct resource *own = resources_locate(all, around, p).resource;
	struct located target;

	if (ref && !resources_resolve(all, own, ref, &target)) {
		if (str_starts(ref, "#/components/schemas/") || str_starts(ref, "#/definitions/"))
			reader_warn(all->r, "UnresolvedReference", p,
				"there is no such schema; add it or correct the $ref");
		if (*ref != '#' && !reader_has_reported(all->r, "UnresolvedReference"))
			reader_warn(all->r, "UnresolvedReference", p, "%s",
				reference_remedy(all->r->a, ref));
	}
	json_foreach (child, v)
		if (json_first(child))
			references_check(all, own, child);
}

static void root_check_fields(struct reader *r, struct place root)
{
	static const char *const known[] = { "openapi", "swagger", "info", "servers", "paths",
		"components", "security", "tags", "externalDocs", "webhooks", "jsonSchemaDialect",
		"$schema", "$self", "$defs", "host", "basePath", "schemes", "consumes", "produces",
		"definitions", "parameters", "responses", "securityDefinitions",
		"securitySchemes" };
	static const char *const of_swagger2[] = { "host", "basePath", "securityDefinitions" };

	fields_check_extensible(r, root, known, ARRAY_LEN(known));
	json_foreach (v, root.at)
		if (r->swagger2 ? str_eq(json_key(v), "servers")
				: str_is_among(json_key(v), of_swagger2, ARRAY_LEN(of_swagger2)))
			reader_warn(r, "UnknownField", place_member(r, root, v),
				"is a field of %s, ignored; use %s",
				r->swagger2 ? "OpenAPI 3" : "Swagger 2",
				r->swagger2 ? "host and basePath"
				: str_eq(json_key(v), "securityDefinitions")
					? "components.securitySchemes"
					: "servers");
	misplaced_check_below(r, root);
}

struct model *openapi_read(struct arena *a, const struct toolkit_document *d,
	const struct toolkit_inputs *in, struct toolkit_diagnostics *diagnostics)
{
	struct model *m = arena_alloc(a, sizeof(*m));
	struct toolkit_document parsed = *d;
	struct reader *r = &m->reader;
	struct place root = { .path = "" };

	*r = (struct reader){ .a = a,
		.diagnostics = diagnostics,
		.document = d->name,
		.is_accepted_revision = in->is_accepted_revision };
	if (!openapi_parse(r, &parsed))
		return NULL;
	root.at = r->root;
	if (!json_is_object(root.at)) {
		reader_refuse(r, "InvalidDocument", root,
			"%s, expected an OpenAPI document (an object)", json_type_name(root.at));
		return NULL;
	}
	if (!read_kind(r, root))
		return NULL;
	extensions_attach(m);
	m->fields = (struct place){ .path = "spec", .at = in->fields, .is_field = true };
	identity_read(m, place_get(r, root, "info"));
	m->mode = json_get_str(root.at, "x-wso2-mode");
	m->base_path = read_base_path(r, m, root);
	m->title = m->title ? m->title : title_derive(a, m->base_path);
	hosts_read(m);
	m->tier = extension_tier_of(r, NULL, root);
	m->hooks = extension_hooks_of(r, root);
	m->contract.transport = transport_of(r, root);
	extensions_read(m, NULL, root, EXTENSION_AT_ROOT);
	policy_apply_to_root(m);
	authorization_check_sign_in(m);
	security_check_types(r, root);
	(void)scope_groups_read(r); /* only the portal applies them */
	if (!backends_are_given(m, NULL))
		endpoint_read_named(r, m, root);
	if (in->other_methods)
		m->contract.other_methods = *in->other_methods;
	methods_add_listed(a, in->fields, &m->contract.other_methods);
	rules_read(m);
	paths_read(r, m, root);
	if (!m->securities)
		security_warning_check_document(r, m);
	sources_check(m);
	certificates_check(m);
	access_apply(m);
	removed_hide(m);
	carve_guarded_paths(m);
	bindings_apply(m, in);
	backends_apply_settings(m);
	affinity_apply(m);
	dropped_backends_warn(m);
	key_locations_choose(m);
	sign_in_check(m);
	backend_paths_check(m);
	grpc_check_base_path(m);
	policy_lock_headers(m);
	cors_allow_declared_headers(m);
	tools_read(m);
	undocumented_close_deeper_paths(m);
	references_check(resources_index(r), NULL, root.at);
	misplaced_check_fields(m, root);
	root_check_fields(r, root);
	if (r->n_ignored_guards > 0)
		model_refuse_all(m);
	return m;
}
