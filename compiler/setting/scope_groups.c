#include "compiler/setting/scope_groups.h"

#include "compiler/openapi/reader.h"
#include "compiler/openapi/reference.h"
#include "compiler/toolkit.h"
#include "lib/api/document/groups.h"
#include "lib/json/json.h"

#define BINDINGS "x-scopes-bindings"

static void binding_read(struct reader *r, struct place binding, struct json *all)
{
	const struct json *earlier = json_get(all, json_key(binding.at));
	struct json *groups = groups_parse(r->a, binding.at);

	/* WSO2 API Manager exports "" for a scope without groups. */
	if (json_is_str(binding.at) && !*json_str(binding.at))
		return;
	if (json_len(groups) == 0)
		reader_refuse(r, "InvalidSecurity", binding,
			"is %.100s, expected groups such as [hr, finance] or \"hr, finance\"",
			json_text(r->a, binding.at));
	else if (earlier && !groups_are_equal(earlier, groups))
		reader_refuse(r, "InvalidSecurity", binding,
			"differs from this scope's other binding, %.100s; name the same groups in both",
			json_text(r->a, earlier));
	else
		json_set(r->a, all, json_key(binding.at), groups);
}

/* Reads the bindings of a scheme or of one of its flows. */
static void bindings_read(struct reader *r, struct place parent, struct json *all)
{
	const struct place bindings = place_get(r, parent, BINDINGS);
	const struct json *scopes = json_get(parent.at, "scopes");

	if (bindings.at && !json_is_object(bindings.at)) {
		reader_refuse(r, "InvalidSecurity", bindings,
			"%s, expected scopes with their groups, such as {admin: [hr]}",
			json_type_name(bindings.at));
		return;
	}
	json_foreach (v, bindings.at) {
		if (scopes && !json_get(scopes, json_key(v)))
			reader_warn(r, "UnknownField", place_member(r, bindings, v),
				"is not among the scopes declared here; check its spelling");
		binding_read(r, place_member(r, bindings, v), all);
	}
}

static void schemes_read(struct reader *r, struct place schemes, struct json *all)
{
	if (!json_is_object(schemes.at))
		return;
	json_foreach (v, schemes.at) {
		struct place scheme = place_member(r, schemes, v);
		struct place flows;

		scheme.at = reference_followed(r, v);
		flows = place_get(r, scheme, "flows");
		bindings_read(r, scheme, all);
		if (!json_is_object(flows.at))
			continue;
		bindings_read(r, flows, all);
		json_foreach (flow, flows.at)
			bindings_read(r, place_member(r, flows, flow), all);
	}
}

struct json *scope_groups_read(struct reader *r)
{
	const struct place root = { .path = "", .at = r->root };
	struct json *all = json_object(r->a);

	schemes_read(r, place_get(r, place_get(r, root, "components"), "securitySchemes"), all);
	schemes_read(r, place_get(r, root, "securityDefinitions"), all);
	schemes_read(r, place_get(r, root, "securitySchemes"), all);
	return all;
}

struct json *scope_groups_of(struct arena *a, const struct json *document)
{
	struct toolkit_diagnostics ignored = { 0 };

	return scope_groups_read(&(struct reader){
		.a = a, .diagnostics = &ignored, .document = "", .root = document });
}
