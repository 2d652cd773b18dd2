#include "compiler/route/methods.h"

#include "compiler/openapi/spelling.h"
#include "compiler/policy/attached.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	USUAL_METHODS = METHOD_GET | METHOD_POST | METHOD_PUT | METHOD_PATCH | METHOD_DELETE |
			METHOD_OPTIONS,
};

static void name_add(struct arena *a, struct span name, struct contract_words *to)
{
	const struct contract_api known = { .other_methods = *to };

	if (api_find_method(&known, name) != METHOD_OTHER || to->n == CONTRACT_MAX_OTHER_METHODS)
		return;
	/* Two models may begin with the same list, so it is never changed in place. */
	const char **names = arena_alloc(a, (to->n + 1) * sizeof(*names));

	for (size_t i = 0; i < to->n; i++)
		names[i] = to->at[i];
	names[to->n] = arena_dupn(a, name.at, name.n);
	*to = (struct contract_words){ names, to->n + 1 };
}

void methods_add_listed(struct arena *a, const struct json *fields, struct contract_words *to)
{
	json_foreach (route, json_get(fields, "routes"))
		json_foreach (name, json_get(route, "methods"))
			name_add(a, span_of(json_str(name)), to);
}

static bool path_has_unlisting_route(struct model *m, const char *shape)
{
	struct arena *a = m->reader.a;

	json_foreach (route, json_get(m->fields.at, "routes")) {
		const char *path = json_get_str(route, "path");
		const char *template = path ? model_path_template(a, path) : NULL;

		if (template && !json_get(route, "methods") &&
			str_eq(contract_template_shape(a, template), shape))
			return true;
	}
	return false;
}

void methods_add_opened(struct model *m)
{
	vec_foreach (const struct model_policy *, p, &m->policies)
		vec_foreach (const char *, call, &p->open) {
			const struct span name = span_before(span_of(call), ' ');

			if (api_find_method(&m->contract, name) == METHOD_OTHER &&
				path_has_unlisting_route(m, call + name.n + 1))
				name_add(m->reader.a, name, &m->contract.other_methods);
		}
}

static bool method_read(struct model *m, struct place p, struct model_route *route)
{
	struct reader *r = &m->reader;
	const enum method method = api_find_method(&m->contract, span_of(json_str(p.at)));

	if (method == METHOD_NONE)
		return reader_refuse(r, "InvalidRoute", p,
			"is %.60s, expected GET, POST or another method of at most %d capital letters, \"-\" or \"_\"; CONNECT and TRACE cannot be forwarded",
			json_text(r->a, p.at), CONTRACT_MAX_METHOD_BYTES);
	if (method == METHOD_OTHER)
		return reader_refuse(r, "InvalidRoute", p,
			"the routes list more than %d methods besides the usual ones; list fewer, or split the API",
			CONTRACT_MAX_OTHER_METHODS);
	method_warn_misspelt(r, "InvalidRoute", p, json_str(p.at));
	route->methods |= method;
	return true;
}

bool methods_read(struct model *m, struct place list, struct model_route *route)
{
	struct reader *r = &m->reader;
	const unsigned int others = api_methods_end(&m->contract) - (METHOD_OTHER << 1);
	size_t i = 0;

	route->api = &m->contract;
	route->lists_methods = list.at != NULL;
	route->methods = list.at ? 0 : USUAL_METHODS | others;
	if (list.at && (!json_is_array(list.at) || json_len(list.at) == 0))
		return reader_refuse(r, "InvalidRoute", list,
			"is %.60s; write a list such as [GET, POST], or remove the field",
			json_text(r->a, list.at));
	json_foreach (v, list.at)
		if (!method_read(m, place_element(r, list, i++, v), route))
			return false;
	if ((route->methods & (METHOD_GET | METHOD_HEAD)) == METHOD_HEAD)
		return reader_refuse(r, "InvalidRoute", list,
			"has HEAD without GET; write GET, which includes HEAD");
	route->methods &= ~(unsigned int)METHOD_HEAD;
	return true;
}
