#include "cli/manifests/manifest_spec.h"

#include "compiler/extension.h"
#include "compiler/levels.h"
#include "compiler/openapi/spelling.h"
#include "compiler/policy/policy.h"
#include "gateway/core/auth/jwt/discovery.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/api.h"
#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/api/limit/ratelimiting.h"
#include "lib/api/security.h"
#include "lib/api/targetendpoint.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

void findings_report(struct reader *r, struct place object, const struct findings *f)
{
	vec_foreach (const struct finding *, x, &f->all) {
		const struct place p = { .path = arena_printf(
						 r->a, "%s, %s", object.path, x->path) };

		if (finding_is_fatal(x->kind))
			reader_refuse(r, "InvalidObject", p, "%s", x->message);
		else
			reader_warn(r, "FieldIgnored", p, "%s", x->message);
	}
}

/* Decodes a Security, and also checks its URLs with the gateway's parsers. */
static void security_check(const struct json *object, struct findings *f)
{
	struct security security = { 0 };
	struct contract_target target;
	const char *path;
	struct err err;

	security_decode(f->arena, object, &security, f);
	vec_foreach (const struct security_entry *, e, &security.entries) {
		if (e->jwks_url && security_is_url(e->jwks_url) &&
			!jwks_url_parse(f->arena, e->jwks_url, &target, &path, &err))
			finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "jwksURL"),
				"%s", err.msg);
		if (security_entry_uses_discovery(security.type, e) &&
			!discovery_url(f->arena, e->issuer, &err))
			finding_add(f, FINDING_INVALID_FIELD, field_path(f, e->path, "issuer"),
				"%s", err.msg);
	}
}

/* Decodes the object for its findings, and returns the kind's table of fields. */
static const struct spec_field *object_decode(
	const struct json *object, enum kind kind, struct findings *f)
{
	if (kind == KIND_API) {
		api_decode(f->arena, object, &(struct api){ 0 }, f);
		return api_fields;
	}
	if (kind == KIND_SHARED_GATEWAY) {
		shared_gateway_decode(f->arena, object, &(struct api){ 0 }, f);
		return shared_gateway_fields;
	}
	if (kind == KIND_API_POLICY) {
		api_policy_decode(f->arena, object, &(struct api_policy){ 0 }, f);
		return api_policy_fields;
	}
	if (kind == KIND_SECURITY) {
		security_check(object, f);
		return security_fields;
	}
	if (kind == KIND_RATE_LIMITING) {
		rate_limiting_decode(f->arena, object, &(struct rate_limiting){ 0 }, f);
		return rate_limiting_fields;
	}
	target_endpoint_decode(f->arena, object, &(struct target_endpoint){ 0 }, f);
	return target_endpoint_fields;
}

/* Adds a field's path to the tree of known fields: "ports[].name" becomes {ports: {name: {}}}. */
static void tree_add(struct arena *a, struct json *tree, const char *path)
{
	while (*path) {
		const size_t n = strcspn(path, "[].");

		tree = json_sub(a, tree, arena_dupn(a, path, n));
		path += n + strspn(path + n, "[].");
	}
}

static const struct json *tree_of(struct arena *a, const struct spec_field *row)
{
	struct json *tree = json_object(a);

	for (; row->field.key; row++) {
		tree_add(a, tree, row->field.key);
		for (size_t i = 0; i < row->n_members; i++)
			tree_add(a, tree,
				arena_printf(a, "%s%s", row->field.key, row->members[i].key));
	}
	return tree;
}

/* The search for unknown fields in the spec of one object. */
struct field_check {
	struct reader *r;
	enum kind kind;
	const struct json *top; /* the tree of the spec's known fields */
	enum toolkit_severity severity;
};

/* Returns advice on where a setting of the gateway works, or NULL if the key names no setting. */
static const char *setting_remedy(const struct field_check *c, const char *key)
{
	struct model m = { .reader = *c->r };

	extensions_attach(&m);
	const char *remedy = levels_locate_field(&m, key);
	const bool fits_policy = remedy && !levels_explain_field(&m, key, FIELD_IN_POLICY);

	if (c->kind == KIND_API_POLICY && fits_policy)
		return "move it below spec.defaults or spec.overrides";
	return remedy;
}

static void unknown_field_report(
	const struct field_check *c, struct place p, const struct json *known)
{
	const char *key = json_key(p.at);
	const char *remedy = key ? setting_remedy(c, key) : NULL;
	/* Outside the API's own spec, a similar field is more likely meant than a setting. */
	const bool is_certain = remedy && c->kind == KIND_API && known == c->top;

	json_foreach (field, known)
		if (!is_certain && word_is_close(key, json_key(field)))
			remedy = arena_printf(c->r->a, "did you mean %s?", json_key(field));
	remedy = remedy ? remedy : "check its spelling";
	if (c->severity == TOOLKIT_ERROR)
		reader_refuse(c->r, "UnknownField", p, "unknown field; %s", remedy);
	else
		reader_warn(c->r, "UnknownField", p, "unknown field, ignored; %s", remedy);
}

/* Recursively reports the fields at `p` that are not in the tree of known fields. Anything is
 * allowed below a leaf of the tree. */
static void unknown_fields_check(
	const struct field_check *c, struct place p, const struct json *tree)
{
	size_t i = 0;

	if (json_len(tree) == 0)
		return;
	json_foreach (v, p.at)
		if (json_is_array(p.at))
			unknown_fields_check(c, place_element(c->r, p, i++, v), tree);
		else if (json_get(tree, json_key(v)))
			unknown_fields_check(
				c, place_member(c->r, p, v), json_get(tree, json_key(v)));
		else
			unknown_field_report(c, place_member(c->r, p, v), tree);
}

/* Checks an APIPolicy's settings, and adds the file name that their diagnostics lack. */
static void policy_settings_check(struct reader *r, struct place object, const char *spec)
{
	const struct vec *list = &r->diagnostics->list;
	const size_t before = list->n;
	struct api_policy policy;
	struct findings ignored;

	findings_init(&ignored, r->a);
	api_policy_decode(r->a, object.at, &policy, &ignored);
	policy_check(r, spec, &policy);
	for (size_t i = before; i < list->n; i++)
		((struct toolkit_diagnostic *)list->at[i])->document = r->document;
}

void spec_check(
	struct reader *r, struct place object, enum kind kind, enum toolkit_severity unknown)
{
	const struct place spec = { .path = arena_printf(r->a, "%s, spec", object.path),
		.at = json_get(object.at, "spec") };
	const struct spec_field *fields;
	struct findings f;

	findings_init(&f, r->a);
	fields = object_decode(object.at, kind, &f);
	findings_report(r, object, &f);
	const struct field_check c = { r, kind, tree_of(r->a, fields), unknown };

	unknown_fields_check(&c, spec, c.top);
	if (kind == KIND_API_POLICY)
		policy_settings_check(r, object, spec.path);
}
