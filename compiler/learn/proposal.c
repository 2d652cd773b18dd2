/* proposal_admit chooses the remedy for a logged validation error (a "cause"): relax the schema's
 * keyword, accept another media type, or add a rule to the API's spec.operations. The last resort
 * is a rule that stops enforcing validation for the operation. A "site" is the violated part of the
 * document (locate.h). */
#include "compiler/learn/proposal.h"

#include "compiler/openapi/reference.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct json *proposal_update(
	const struct reader *r, const struct json *at, const struct json *update)
{
	return json_format(r->a, "{'target':%s,'update':%j}", site_path(r, at), update);
}

/* Returns an action that adds a media type to the operation's request body. */
static struct json *type_declare(struct reader *r, const struct model_operation *op,
	const char *type, const struct json *schema)
{
	struct json *list = json_array(r->a);

	if (!r->swagger2)
		return proposal_update(r, site_request(r, op),
			json_format(r->a,
				schema ? "{'content':{%s:{'schema':%j}}}" : "{'content':{%s:{}}}",
				type, schema));
	/* An operation's own `consumes` replaces the inherited list, so a new one must repeat
	 * that. */
	if (!json_get(op->place.at, "consumes"))
		list = json_is_array(op->consumes) ? json_dup(r->a, op->consumes)
						   : json_format(r->a, "['application/json']");
	json_add_str(r->a, list, type);
	return proposal_update(r, op->place.at, json_format(r->a, "{'consumes':%j}", list));
}

/* Proposes to accept a media type. The body may be mislabelled JSON, because by default fetch()
 * sends text/plain and curl sends application/x-www-form-urlencoded. */
static void type_propose(
	struct reader *r, const struct model_operation *op, const char *type, struct proposal *to)
{
	const enum media_format format = media_format_of(span_of(type));
	const struct json *body = site_request(r, op);
	const struct json *schema = json_get(body, "schema");
	struct json *declared;

	json_foreach (v, json_get(body, "content"))
		if (media_format_of(media_essence(span_of(json_key(v)))) == MEDIA_JSON)
			schema = json_get(v, "schema");
	declared = type_declare(r, op, type, format == MEDIA_OTHER ? NULL : schema);
	to->text = arena_printf(r->a, "%s, with the type %s", to->text, type);
	if (!schema ||
		(format != MEDIA_JSON && format != MEDIA_FORM && !str_eq(type, "text/plain"))) {
		json_add(to->actions, declared);
		return;
	}
	json_add(to->actions, proposal_update(r, op->place.at,
				      json_format(r->a, "{%s:[%s]}", EXTENSION_JSON_TYPES, type)));
	to->otherwise = format == MEDIA_JSON ? NULL : "If these bodies are not JSON";
	to->alternative = declared;
}

/* Returns an action that declares the member or removes the violated keyword. Returns NULL if the
 * schema lacks the keyword. */
static struct json *keyword_relax(
	struct reader *r, const struct json *schema, const char *keyword, const char *member)
{
	bool is_leaf = true;

	if (schema && member && str_ends(keyword, "Properties") &&
		span_is_printable(span_of(member)))
		return proposal_update(
			r, schema, json_format(r->a, "{'properties':{%s:{}}}", member));
	if (member && str_eq(keyword, "writeOnly"))
		schema = json_path(schema, "properties", member, NULL);
	if (str_eq(keyword, "enum") && !json_get(schema, keyword))
		keyword = "const";
	if (!json_get(schema, keyword))
		schema = reference_followed(r, schema);
	if (!json_get(schema, keyword))
		return NULL;
	json_foreach (v, schema)
		is_leaf &= !keyword_has_schema(json_key(v)) && !keyword_has_schemas(json_key(v));
	/* Search a leaf with "..", because an earlier action may have moved the keyword into an
	 * anyOf. */
	return json_format(r->a, "{'target':%s,'remove':true}",
		arena_printf(r->a, "%s%s%s", site_path(r, schema), is_leaf ? ".." : ".", keyword));
}

void proposal_admit(struct reader *r, const struct model_operation *op, const struct site *s,
	const struct json *cause, struct proposal *to)
{
	const char *keyword = span_of(json_get_str(cause, "keyword")).at;
	const char *got = span_of(json_get_str(cause, "got")).at;
	struct json *relaxation =
		keyword_relax(r, s->schema, keyword, json_get_str(cause, "member"));

	if (str_eq(keyword, "readOnly")) {
		to->text = arena_printf(r->a, "%s in %.200s; the backend must ignore such members",
			to->text, op->id);
		to->is_rule = true;
		json_add(to->actions,
			json_format(
				r->a, "{'match':%s,'validation':{'readOnly':'allow'}}", op->id));
	} else if (relaxation) {
		if (str_eq(keyword, "anyOf") || str_eq(keyword, "oneOf"))
			to->text = arena_printf(r->a,
				"%s; this drops the checks of all alternatives, so prefer to correct the one that was meant",
				to->text);
		json_add(to->actions, relaxation);
	} else if (str_eq(keyword, "content") && body_type_ok(got) && !strchr(got, '*')) {
		type_propose(r, op, got, to);
	} else if (str_eq(got, "large")) {
		to->text = arena_printf(r->a, "%s, which is too large to be validated", to->text);
		to->is_rule = true;
		json_add(to->actions,
			json_format(r->a, "{'match':%s,'maxBodySize':%s}", op->id,
				arena_printf(r->a, "%dMi", BODY_MAX_LARGE_BYTES >> 20)));
	} else {
		to->text = arena_printf(r->a, "%s%s; this exempts the whole operation", to->text,
			str_eq(keyword, "end") ? ", which did not end" : "");
		to->is_rule = true;
		json_add(to->actions, json_format(r->a, "{'match':%s,'validation':%j}", op->id,
					      json_format(r->a, json_get(cause, "request")
									? "{'requests':'report'}"
									: "{'responses':'none'}")));
	}
}
