#include "toolkit/diff.h"

#include <fnmatch.h>
#include <search.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/model.h"

enum {
	MAX_DEPTH = 100,
	MAX_PARTS = 100, /* of a schema, by allOf */
};

struct diff {
	struct arena *a;
	struct reader *old;
	struct reader *fresh;
	void *compared; /* a tree of struct pair: schemas may refer to themselves */
};

/* ---- schemas ---- */

struct pair {
	const struct json *old;
	const struct json *fresh;
	uintptr_t is_request;
};

static int by_pair(const void *x, const void *y)
{
	return memcmp(x, y, sizeof(struct pair));
}

static void pair_leave(void *pair)
{
	(void)pair; /* it is the arena's */
}

static struct place place_follow(struct reader *r, struct place p)
{
	p.at = reference_followed(r->a, r->root, p.at);
	return p;
}

/* The schema and all that it includes by allOf. */
static void parts_add(struct reader *r, const struct json *schema, struct vec *parts)
{
	schema = reference_followed(r->a, r->root, schema);
	if (!schema || parts->n >= MAX_PARTS)
		return;
	vec_add(r->a, parts, (void *)(uintptr_t)schema);
	json_foreach (part, json_get(schema, "allOf"))
		parts_add(r, part, parts);
}

/* name may be NULL. */
static const struct json *parts_get(const struct vec *parts, const char *keyword, const char *name)
{
	vec_foreach (const struct json *, part, parts)
		if (json_path(part, keyword, name, NULL))
			return json_path(part, keyword, name, NULL);
	return NULL;
}

static bool list_has(const struct json *list, const struct json *wanted)
{
	json_foreach (v, list)
		if (json_equal(v, wanted))
			return true;
	return json_equal(list, wanted);
}

static bool parts_require(const struct vec *parts, const struct json *name)
{
	vec_foreach (const struct json *, part, parts)
		if (list_has(json_get(part, "required"), name))
			return true;
	return false;
}

/* Whether each type that may be sent is one that is taken. */
static bool types_fit(struct arena *a, const struct json *sent, const struct json *taken)
{
	json_foreach (one, sent)
		if (!types_fit(a, one, taken))
			return false;
	return !taken || !json_is_str(sent) || list_has(taken, sent) ||
	       (str_eq(json_str(sent), "integer") && list_has(taken, json_string(a, "number")));
}

static bool parts_are_closed(const struct vec *parts)
{
	const struct json *more = parts_get(parts, "additionalProperties", NULL);

	return json_is_bool(more) && !json_is_true(more);
}

static void bounds_compare(
	struct diff *d, const struct vec *old, const struct vec *fresh, struct place p)
{
	static const char *const bounds[] = { "maximum", "maxLength", "maxItems", "minimum",
		"minLength", "minItems" };
	const struct json *values = parts_get(fresh, "enum", NULL);
	double before, after;

	for (size_t i = 0; i < ARRAY_LEN(bounds); i++)
		if (json_num(parts_get(fresh, bounds[i], NULL), &after) &&
			(!json_num(parts_get(old, bounds[i], NULL), &before) ||
				(str_starts(bounds[i], "max") ? after < before : after > before)))
			refuse(d->fresh, "ValuesNarrowed", p, "has a tighter %s: %g", bounds[i],
				after);
	if (parts_are_closed(fresh) && !parts_are_closed(old))
		refuse(d->fresh, "ValuesNarrowed", p,
			"no longer accepts other properties than its own");
	if (values && !parts_get(old, "enum", NULL))
		refuse(d->fresh, "ValuesNarrowed", p, "now accepts only the values of its enum");
	json_foreach (v, values ? parts_get(old, "enum", NULL) : NULL)
		if (!list_has(values, v))
			refuse(d->fresh, "ValuesNarrowed", p, "no longer accepts %.100s",
				json_text(d->a, v));
}

static void required_compare(struct diff *d, const struct vec *sender, const struct vec *receiver,
	struct place p, bool is_request)
{
	vec_foreach (const struct json *, part, receiver)
		json_foreach (name, json_get(part, "required"))
			if (json_str(name) && !parts_require(sender, name) &&
				!json_get_bool(parts_get(receiver, "properties", json_str(name)),
					is_request ? "readOnly" : "writeOnly", false))
				refuse(d->fresh, is_request ? "NowRequired" : "PropertyRemoved",
					inside(d->fresh, p, json_str(name)), "%s",
					is_request ? "is now required" : "may now be missing");
}

static void schemas_compare(
	struct diff *d, const struct json *before, struct place p, bool is_request, int depth)
{
	struct pair *pair = arena_alloc(d->a, sizeof(*pair));
	struct vec old = { 0 }, fresh = { 0 };
	const struct vec *sender = is_request ? &old : &fresh,
			 *receiver = is_request ? &fresh : &old;
	struct place next;

	p = place_follow(d->fresh, p);
	*pair = (struct pair){ reference_followed(d->a, d->old->root, before), p.at, is_request };
	if (!pair->old || !pair->fresh || depth > MAX_DEPTH || tfind(pair, &d->compared, by_pair) ||
		!tsearch(pair, &d->compared, by_pair))
		return;
	parts_add(d->old, before, &old);
	parts_add(d->fresh, p.at, &fresh);
	if (!types_fit(d->a, parts_get(sender, "type", NULL), parts_get(receiver, "type", NULL)))
		refuse(d->fresh, "TypeChanged", p, "changed its type, which was %s",
			json_text(d->a, parts_get(&old, "type", NULL)));
	if (is_request)
		bounds_compare(d, &old, &fresh, p);
	vec_foreach (const struct json *, part, &old)
		json_foreach (property, json_get(part, "properties")) {
			if (!json_key(property))
				break;
			next = inside(d->fresh, p, json_key(property));
			next.at = parts_get(&fresh, "properties", json_key(property));
			if (!next.at && (!is_request || parts_are_closed(&fresh)))
				refuse(d->fresh, "PropertyRemoved", next, "was removed");
			schemas_compare(d, property, next, is_request, depth + 1);
		}
	required_compare(d, sender, receiver, p, is_request);
	next = inside(d->fresh, p, "items");
	next.at = parts_get(&fresh, "items", NULL);
	schemas_compare(d, parts_get(&old, "items", NULL), next, is_request, depth + 1);
}

/* ---- operations ---- */

/* A parameter, a request body or a response. */
static void carriers_compare(
	struct diff *d, const struct json *old, struct place p, bool is_request)
{
	const struct json *content;

	old = reference_followed(d->a, d->old->root, old);
	content = json_get(old, "content");
	p = place_follow(d->fresh, p);
	if (json_get_bool(p.at, "required", false) && !json_get_bool(old, "required", false))
		refuse(d->fresh, "NowRequired", p, "is now required");
	if (json_get(old, "type")) /* a parameter of Swagger 2 is its own schema */
		schemas_compare(d, old, p, is_request, 0);
	schemas_compare(d, json_get(old, "schema"), inside(d->fresh, p, "schema"), is_request, 0);
	json_foreach (media, p.at && json_is_object(content) ? content : NULL) {
		const struct place now =
			inside(d->fresh, inside(d->fresh, p, "content"), json_key(media));

		if (!now.at)
			refuse(d->fresh, "MediaTypeRemoved", now, "was removed");
		schemas_compare(d, json_get(media, "schema"), inside(d->fresh, now, "schema"),
			is_request, 0);
	}
}

/* The operation's own goes before its path's. */
static const struct json *parameter_find(
	struct reader *r, const struct model_operation *op, const char *in, const char *name)
{
	for (int i = 0; i < 2; i++)
		json_foreach (v, json_get(i ? op->item.at : op->place.at, "parameters")) {
			const struct json *p = reference_followed(r->a, r->root, v);
			const char *own = json_get_str(p, "name");

			if (own && str_eq(json_get_str(p, "in"), in) &&
				(str_eq(in, "body") || str_eq(own, name) ||
					(str_eq(in, "header") && str_eq_nocase(own, name))))
				return p;
		}
	return NULL;
}

static void parameters_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	for (int i = 0; i < 2; i++)
		json_foreach (v, json_get(i ? fresh->item.at : fresh->place.at, "parameters")) {
			const struct json *now = reference_followed(d->a, d->fresh->root, v);
			const char *in = json_get_str(now, "in"), *name = json_get_str(now, "name");
			const struct json *before =
				name ? parameter_find(d->old, old, in, name) : NULL;

			/* Callers do not see the name of a path's parameter. */
			if (name && now == parameter_find(d->fresh, fresh, in, name) &&
				(before || !str_eq(in, "path")))
				carriers_compare(d, before,
					(struct place){
						.path = arena_printf(d->a, "%s.parameters.%s",
							fresh->place.path, name),
						.at = now },
					true);
		}
}

/* Each former entry has to be there still. */
static bool security_is_kept(const struct model_operation *old, const struct model_operation *fresh)
{
	const struct json *before = old->security ? old->security->place.at : NULL;
	const struct json *after = fresh->security ? fresh->security->place.at : NULL;
	const char *scope = json_get_str(fresh->place.at, "x-scope");

	json_foreach (entry, before)
		if (!list_has(after, entry))
			return false;
	return old->secured && (fresh->optional || !old->optional) &&
	       (json_len(before) > 0 || json_len(after) == 0) &&
	       str_eq(scope, json_get_str(old->place.at, "x-scope")) &&
	       (old->contract.all_scopes || !fresh->contract.all_scopes || fresh->scopes->n < 2);
}

static void security_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (fresh->secured && !security_is_kept(old, fresh))
		refuse(d->fresh, "SecurityChanged", fresh->place, "needs %s",
			old->secured ? "other credentials or scopes"
				     : "credentials now, but needed none before");
}

static void backends_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (old->is_mocked)
		return;
	if (fresh->is_mocked)
		refuse(d->fresh, "BackendRemoved", fresh->place,
			"is mocked now: examples answer instead of the backend");
	else if (old->production && !fresh->production)
		refuse(d->fresh, "BackendRemoved", fresh->place,
			"has no production backend any more");
	else if (old->sandbox && !fresh->sandbox)
		refuse(d->fresh, "BackendRemoved", fresh->place, "has no sandbox backend any more");
}

static void operations_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const struct json *responses = json_get(old->place.at, "responses");

	security_compare(d, old, fresh);
	backends_compare(d, old, fresh);
	parameters_compare(d, old, fresh);
	carriers_compare(d, json_get(old->place.at, "requestBody"),
		inside(d->fresh, fresh->place, "requestBody"), true);
	json_foreach (response, json_is_object(responses) ? responses : NULL) {
		const struct place now = inside(
			d->fresh, inside(d->fresh, fresh->place, "responses"), json_key(response));

		if (!now.at && json_key(response)[0] == '2')
			refuse(d->fresh, "ResponseRemoved", now, "was removed");
		carriers_compare(d, response, now, false);
	}
}

static const struct model_operation *path_operation(
	const struct model_path *path, enum method method)
{
	vec_foreach (const struct model_operation *, op, &path->operations)
		if (op->method == method)
			return op;
	return NULL;
}

static const struct model_operation *operation_find(
	const struct model *m, const struct vec *shapes, const char *shape, enum method method)
{
	vec_foreach (const struct model_path *, path, &m->paths)
		if (str_eq(shapes->at[path_i], shape) && path_operation(path, method))
			return path_operation(path, method);
	return NULL;
}

/* Returns the template's first segment as a pattern for fnmatch, and moves *template behind it. */
static const char *segment_take(struct arena *a, const char **template)
{
	char *pattern = arena_dupn(a, *template + 1, strcspn(*template + 1, "/"));
	size_t n = 0;

	*template += 1 + strlen(pattern);
	for (const char *c = pattern; *c; c++) {
		const char *end = *c == '{' ? strchr(c, '}') : NULL;

		pattern[n++] = (char)(end ? '*' : *c);
		c = end ? end : c;
	}
	pattern[n] = '\0';
	return pattern;
}

/* Some URL matches both, and the first segment that differs is narrower in `added`. */
static bool template_shadows(struct arena *a, const char *added, const char *old)
{
	bool wins = false;

	while (*added && *old) {
		const bool is_rest = str_eq(old, "/*") || str_eq(old, "/**");
		const char *x = segment_take(a, &added), *y = segment_take(a, &old);
		const bool is_narrower = fnmatch(y, x, 0) == 0;

		if (is_rest)
			return true;
		if (!is_narrower && (!wins || fnmatch(x, y, 0) != 0))
			return false;
		wins = wins || !str_eq(x, y);
	}
	return wins && !*added && !*old;
}

/* The first matching path decides, also if it lacks the method. */
static void shadows_compare(struct diff *d, const struct model *fresh, const struct vec *shapes,
	const struct vec *added, const struct model_path *old, const struct model_operation *op)
{
	vec_foreach (const struct model_path *, path, added) {
		const struct model_operation *now;

		if (!template_shadows(d->a, path->template, old->template))
			continue;
		now = operation_find(
			fresh, shapes, contract_template_shape(d->a, path->template), op->method);
		if (now)
			operations_compare(d, op, now);
		else
			refuse(d->fresh, "OperationRemoved", path->place,
				"hides %s %.200s: calls that match both paths get 405",
				method_name(op->method), old->template);
	}
}

/* Until a path has its own, GET answers for HEAD, and the gateway answers OPTIONS for everybody. */
static void implied_compare(struct diff *d, const struct model *fresh, const struct vec *shapes,
	const struct model_path *old)
{
	const char *shape = contract_template_shape(d->a, old->template);
	const struct model_operation *head = operation_find(fresh, shapes, shape, METHOD_HEAD);
	const struct model_operation *options =
		operation_find(fresh, shapes, shape, METHOD_OPTIONS);
	const struct model_operation *get = path_operation(old, METHOD_GET);

	if (head && get && !path_operation(old, METHOD_HEAD))
		security_compare(d, get, head);
	if (options && !path_operation(old, METHOD_OPTIONS))
		security_compare(d, &(struct model_operation){ .secured = false }, options);
}

static struct vec paths_added(struct arena *a, const struct model *old, const struct model *fresh)
{
	struct json *known = json_object(a);
	struct vec added = { 0 };

	vec_foreach (const struct model_path *, path, &old->paths)
		json_set_bool(a, known, contract_template_shape(a, path->template), true);
	vec_foreach (struct model_path *, path, &fresh->paths)
		if (!json_get(known, contract_template_shape(a, path->template)))
			vec_add(a, &added, path);
	return added;
}

static bool words_contain(const struct contract_words *all, const char *word)
{
	for (size_t i = 0; i < all->n; i++)
		if (str_eq(all->at[i], "*") || str_eq_nocase(all->at[i], word))
			return true;
	return false;
}

static bool words_are_kept(const struct contract_words *old, const struct contract_words *fresh)
{
	for (size_t i = 0; i < old->n; i++)
		if (!words_contain(fresh, old->at[i]))
			return false;
	return true;
}

static bool cors_is_kept(const struct contract_cors *old, const struct contract_cors *fresh)
{
	return !old || (fresh && words_are_kept(&old->origins, &fresh->origins) &&
			       words_are_kept(&old->methods, &fresh->methods) &&
			       words_are_kept(&old->headers, &fresh->headers) &&
			       (fresh->credentials || !old->credentials));
}

static void roots_compare(struct diff *d, const struct model *old, const struct model *fresh)
{
	const struct place root = { .path = "", .at = d->fresh->root };
	const struct contract_api *x = &old->contract, *y = &fresh->contract;

	if (!str_eq(old->base_path, fresh->base_path))
		refuse(d->fresh, "BasePathChanged", root, "the base path changed from %s/ to %s/",
			old->base_path, fresh->base_path);
	if (!str_eq(old->title, fresh->title) || !str_eq(old->version, fresh->version))
		warn(d->fresh, "IdentityChanged", inside(d->fresh, root, "info"),
			"title or version changed; subscriptions and endpoint variables that name the former ones no longer match");
	if (!cors_is_kept(x->cors, y->cors))
		refuse(d->fresh, "CorsNarrowed", inside(d->fresh, root, "x-wso2-cors"),
			"browsers lose an origin, a method, a header or their credentials");
	if (!str_eq(x->auth_header, y->auth_header))
		refuse(d->fresh, "SecurityChanged", inside(d->fresh, root, "x-wso2-auth-header"),
			"callers must now send credentials in another header");
	if (y->transport.client_cert == CLIENT_CERT_MANDATORY &&
		x->transport.client_cert != CLIENT_CERT_MANDATORY)
		refuse(d->fresh, "SecurityChanged", inside(d->fresh, root, "x-wso2-mutual-ssl"),
			"callers now need a client certificate");
	if (y->transport.only != TRANSPORT_BOTH && y->transport.only != x->transport.only)
		refuse(d->fresh, "TransportRemoved", inside(d->fresh, root, "x-wso2-transports"),
			"the API is no longer served over one of http and https");
}

void toolkit_diff(struct arena *a, const struct toolkit_document *before,
	const struct toolkit_document *after, struct toolkit_diagnostics *ret)
{
	struct model *old = model_read(a, before, ret), *fresh = model_read(a, after, ret);
	struct vec shapes = { 0 }, added;
	struct diff d;

	if (!old || !fresh || ret->errors > 0)
		return;
	*ret = (struct toolkit_diagnostics){ 0 }; /* warnings are for `check` */
	d = (struct diff){ a, &old->reader, &fresh->reader, NULL };
	roots_compare(&d, old, fresh);
	added = paths_added(a, old, fresh);
	vec_foreach (const struct model_path *, path, &fresh->paths)
		vec_add(a, &shapes, contract_template_shape(a, path->template));
	vec_foreach (const struct model_path *, path, &old->paths)
		implied_compare(&d, fresh, &shapes, path);
	vec_foreach (const struct model_path *, path, &old->paths)
		vec_foreach (const struct model_operation *, op, &path->operations) {
			const struct model_operation *now = operation_find(fresh, &shapes,
				contract_template_shape(a, path->template), op->method);

			shadows_compare(&d, fresh, &shapes, &added, path, op);
			if (now)
				operations_compare(&d, op, now);
			else
				refuse(d.old, "OperationRemoved", op->place, "was removed");
		}
	tdestroy(d.compared, pair_leave);
}
