#include "toolkit/diff/message.h"

#include <fnmatch.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/openapi/reference.h"

/* ---- parameters, request bodies, responses and their headers ---- */

static void media_compare(struct diff *d, const struct json *old, struct place now, bool is_request)
{
	if (!diff_values_are_equal(d, json_get(old, "encoding"), json_get(now.at, "encoding")))
		reader_refuse(d->fresh, "EncodingChanged", place_get(d->fresh, now, "encoding"),
			"changed");
	diff_schemas(d, json_get(old, "schema"), place_get(d->fresh, now, "schema"), is_request);
}

/* The most specific media type applies, so a new one takes over from a range that has it. */
static void contents_compare(
	struct diff *d, const struct json *old, struct place p, bool is_request)
{
	json_foreach (media, json_is_object(old) ? old : NULL) {
		const struct place now = place_get(d->fresh, p, json_key(media));

		if (now.at)
			media_compare(d, media, now, is_request);
		else
			reader_refuse(d->fresh, "MediaTypeRemoved", now, "was removed");
		json_foreach (added, json_is_object(p.at) ? p.at : NULL)
			if (!json_get(old, json_key(added)) &&
				fnmatch(json_key(media), json_key(added), 0) == 0)
				media_compare(d, media, place_get(d->fresh, p, json_key(added)),
					is_request);
	}
}

/* Of a parameter or a response's header. */
static const char *carrier_encoding(struct arena *a, const struct json *p)
{
	const char *in = json_get_str(p, "in"), *style = json_get_str(p, "style");

	if (!style)
		style = str_eq(in, "query") || str_eq(in, "cookie") ? "form" : "simple";
	return arena_printf(a, "%s %d %d", style,
		json_get_bool(p, "explode", str_eq(style, "form")), json_get(p, "content") != NULL);
}

static void carriers_compare(
	struct diff *d, const struct json *old, struct place p, bool is_request)
{
	bool was_required, is_required;

	old = reference_followed(d->a, d->old->root, old);
	p.at = reference_followed(d->a, d->fresh->root, p.at);
	was_required = json_get_bool(old, "required", false);
	is_required = json_get_bool(p.at, "required", false);
	if (is_request && is_required && !was_required)
		reader_refuse(d->fresh, "NowRequired", p, "is now required");
	if (!old || !p.at)
		return;
	if (!is_request && was_required && !is_required)
		reader_refuse(d->fresh, "PropertyRemoved", p, "may now be missing");
	if (json_get(old, "type")) /* a parameter of Swagger 2 is its own schema */
		diff_schemas(d, old, p, is_request);
	diff_schemas(d, json_get(old, "schema"), place_get(d->fresh, p, "schema"), is_request);
	contents_compare(
		d, json_get(old, "content"), place_get(d->fresh, p, "content"), is_request);
}

static void styles_compare(struct diff *d, const struct json *old, struct place p)
{
	old = reference_followed(d->a, d->old->root, old);
	p.at = reference_followed(d->a, d->fresh->root, p.at);
	if (old && p.at && !str_eq(carrier_encoding(d->a, old), carrier_encoding(d->a, p.at)))
		reader_refuse(
			d->fresh, "EncodingChanged", p, "has another style, explode or content");
}

/* ---- parameters ---- */

static bool flag_is_lost(const struct json *old, const struct json *fresh)
{
	static const char *const flags[] = { "allowEmptyValue", "allowReserved" };

	for (size_t i = 0; i < ARRAY_LEN(flags); i++)
		if (json_get_bool(old, flags[i], false) && !json_get_bool(fresh, flags[i], false))
			return true;
	return false;
}

/* Callers see where a path's parameter stands, not its name. */
static size_t parameter_position(
	struct arena *a, const struct model_operation *op, const char *name)
{
	const char *end = strstr(op->place.path, arena_printf(a, "{%s}", name));
	size_t position = 0;

	for (const char *c = op->place.path; end && c <= end; c++)
		position += *c == '/' || *c == '{';
	return position;
}

/* The same for parameters that callers cannot tell apart. NULL: malformed. */
static const char *parameter_key(
	struct arena *a, const struct model_operation *op, const struct json *p)
{
	const char *in = json_get_str(p, "in"), *name = json_get_str(p, "name");
	char *key;

	if (!in || !name)
		return NULL;
	if (str_eq(in, "path"))
		return arena_printf(a, "path %zu", parameter_position(a, op, name));
	if (str_eq(in, "body"))
		return in;
	key = arena_printf(a, "%s %s", in, name);
	return str_eq(in, "header") ? str_lower(a, key) : key;
}

/* The operation's own goes before its path's. */
static const struct json *parameter_find(
	struct reader *r, const struct model_operation *op, const char *key)
{
	for (int i = 0; key && i < 2; i++)
		json_foreach (v, json_get(i ? op->item.at : op->place.at, "parameters")) {
			const struct json *p = reference_followed(r->a, r->root, v);

			if (str_eq(parameter_key(r->a, op, p), key))
				return p;
		}
	return NULL;
}

static void parameter_compare(struct diff *d, const struct model_operation *old,
	const struct model_operation *fresh, const char *key)
{
	const struct json *before = parameter_find(d->old, old, key);
	const struct json *now = parameter_find(d->fresh, fresh, key);
	const char *name = json_get_str(now ? now : before, "name");
	const struct place p = { .path = arena_printf(
					 d->a, "%s.parameters.%s", fresh->place.path, name),
		.at = now,
		.around = fresh->place.at };

	if (str_starts(key, "path ") && !now)
		return;
	if (str_starts(key, "path ") && !before) /* undeclared, it took any text */
		before = json_format(d->a,
			d->old->swagger2
				? "{'name':%s,'in':'path','required':true,'type':'string'}"
				: "{'name':%s,'in':'path','required':true,'schema':{'type':'string'}}",
			name);
	if (!now)
		reader_warn(
			d->fresh, "BehaviorChanged", p, "was removed; callers may still send it");
	else if (before && flag_is_lost(before, now))
		reader_refuse(d->fresh, "EncodingChanged", p,
			"has lost allowEmptyValue or allowReserved");
	else if (str_starts(key, "path ") && !str_eq(json_get_str(before, "name"), name) &&
		 parameter_position(d->a, old, name) > 0)
		reader_warn(d->fresh, "BehaviorChanged", p, "stands at another place in the path");
	styles_compare(d, before, p);
	carriers_compare(d, before, p, true);
}

bool path_parameter_may_be(
	struct reader *r, const struct model_operation *op, const char *name, const char *text)
{
	const struct json *p = parameter_find(
		r, op, arena_printf(r->a, "path %zu", parameter_position(r->a, op, name)));
	const struct vec parts = parts_of(r, r->swagger2 ? p : json_get(p, "schema"));
	const char *type = json_str(parts_get(&parts, "type", NULL));
	const struct json *values = parts_values(r->a, &parts);

	if (str_eq(type, "integer") || str_eq(type, "number"))
		return text[strspn(text, "0123456789+-.eE")] == '\0';
	if (str_eq(json_str(parts_get(&parts, "format", NULL)), "uuid"))
		return strlen(text) == strlen("00000000-0000-0000-0000-000000000000");
	return !values || !str_eq(type, "string") || diff_list_has(values, json_string(r->a, text));
}

static void parameter_keys_add(
	struct reader *r, const struct model_operation *op, struct json *keys)
{
	for (int i = 0; i < 2; i++)
		json_foreach (v, json_get(i ? op->item.at : op->place.at, "parameters")) {
			const char *key =
				parameter_key(r->a, op, reference_followed(r->a, r->root, v));

			if (key)
				json_set_bool(r->a, keys, key, true);
		}
}

/* ---- responses ---- */

static void headers_compare(struct diff *d, const struct json *old, struct place headers)
{
	json_foreach (header, json_is_object(old) ? old : NULL) {
		struct place now = place_get(d->fresh, headers, json_key(header));

		json_foreach (v, json_is_object(headers.at) ? headers.at : NULL)
			if (str_eq_nocase(json_key(v), json_key(header)))
				now.at = v;
		if (!now.at)
			reader_refuse(d->fresh, "PropertyRemoved", now, "was removed");
		styles_compare(d, header, now);
		carriers_compare(d, header, now, false);
	}
}

/* The response that describes a status: its own, that of its range, or for an error the default. */
static const struct json *response_find(const struct json *responses, const char *status)
{
	const char range[] = { status[0], 'X', 'X', '\0' };

	if (json_get(responses, status))
		return json_get(responses, status);
	if (json_get(responses, range))
		return json_get(responses, range);
	return status[0] == '4' || status[0] == '5' ? json_get(responses, "default") : NULL;
}

/* Without a successful response, the default describes that, too. */
static const struct json *former_response_find(const struct json *responses, const char *status)
{
	const struct json *found = response_find(responses, status);

	json_foreach (v, json_is_object(responses) ? responses : NULL)
		if (json_key(v)[0] == '2')
			return found;
	return found || status[0] != '2' ? found : json_get(responses, "default");
}

static void response_compare(
	struct diff *d, const struct json *old, struct place responses, const char *status)
{
	const struct json *before =
		reference_followed(d->a, d->old->root, former_response_find(old, status));
	struct place now = place_get(d->fresh, responses, status);

	now.at = response_find(responses.at, status);
	if (!now.at && (status[0] == '2' || status[0] == '3'))
		reader_refuse(d->fresh, "ResponseRemoved", now, "was removed");
	now.at = reference_followed(d->a, d->fresh->root, now.at);
	carriers_compare(d, before, now, false);
	if (now.at)
		headers_compare(
			d, json_get(before, "headers"), place_get(d->fresh, now, "headers"));
}

static void responses_compare(struct diff *d, const struct json *old, struct place responses)
{
	json_foreach (v, json_is_object(old) ? old : NULL)
		response_compare(d, old, responses, json_key(v));
	json_foreach (v, json_is_object(responses.at) ? responses.at : NULL)
		if (!json_get(old, json_key(v)))
			response_compare(d, old, responses, json_key(v));
}

/* Swagger 2 lists media types at the operation, or else at the root. Without a list, people mean
 * JSON. */
static void media_lists_compare(
	struct diff *d, const struct json *old, struct place operation, const char *name)
{
	const struct json *before = json_get(json_get(old, name) ? old : d->old->root, name);
	const struct json *implied = json_format(d->a, "['application/json']");
	struct place now = place_get(d->fresh, operation, name);

	if (!now.at)
		now = place_get(d->fresh, (struct place){ .path = "", .at = d->fresh->root }, name);
	json_foreach (type, before ? before : implied)
		if (!diff_list_has(now.at ? now.at : implied, type))
			reader_refuse(d->fresh, "MediaTypeRemoved", now, "no longer has %.100s",
				json_text(d->a, type));
}

void diff_messages(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const struct json *old_body = json_get(old->place.at, "requestBody");
	const struct place body = place_get(d->fresh, fresh->place, "requestBody");
	struct json *keys = json_object(d->a);

	parameter_keys_add(d->old, old, keys);
	parameter_keys_add(d->fresh, fresh, keys);
	json_foreach (key, keys)
		parameter_compare(d, old, fresh, json_key(key));
	if (old_body && !body.at)
		reader_warn(d->fresh, "BehaviorChanged", body,
			"was removed; callers may still send it");
	carriers_compare(d, old_body, body, true);
	responses_compare(d, json_get(old->place.at, "responses"),
		place_get(d->fresh, fresh->place, "responses"));
	media_lists_compare(d, old->place.at, fresh->place, "consumes");
	media_lists_compare(d, old->place.at, fresh->place, "produces");
}
