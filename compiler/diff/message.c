/* Pairs the parameters, bodies, responses and headers of an old and a new ("fresh") operation, and
 * passes their schemas to diff_schemas. A struct place is a value (`at`, NULL if it is absent) with
 * its path for messages. reader_refuse reports a breaking change, and diff_spend returns false once
 * the comparison has used up its budget of work. */
#include "compiler/diff/message.h"

#include <fnmatch.h>
#include <string.h>

#include "compiler/openapi/parameter.h"
#include "compiler/openapi/reference.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* ---- request bodies and responses ---- */

static void media_compare(struct diff *d, const struct json *old, struct place now, bool is_request)
{
	if (!diff_values_are_equal(d, json_get(old, "encoding"), json_get(now.at, "encoding")))
		reader_refuse(d->fresh, "EncodingChanged", place_get(d->fresh, now, "encoding"),
			"changed");
	diff_schemas(d, json_get(old, "schema"), place_get(d->fresh, now, "schema"), is_request);
}

/* Compares two `content` maps. The most specific media type applies, so a new type is also compared
 * with an old range that includes it. */
static void contents_compare(
	struct diff *d, const struct json *old, struct place p, bool is_request)
{
	if (!json_is_object(old))
		return;
	json_foreach (media, old) {
		const struct place now = place_get(d->fresh, p, json_key(media));

		if (!diff_spend(d, STEPS_PER_LOOKUP * (1 + json_len(p.at))))
			return;
		if (now.at)
			media_compare(d, media, now, is_request);
		else
			reader_refuse(d->fresh, "MediaTypeRemoved", now, "was removed");
		if (!json_is_object(p.at))
			continue;
		json_foreach (added, p.at)
			if (!reference_get(d->old, old, json_key(added)) &&
				diff_spend(d, strlen(json_key(media)) * strlen(json_key(added))) &&
				fnmatch(json_key(media), json_key(added), 0) == 0)
				media_compare(d, media, place_get(d->fresh, p, json_key(added)),
					is_request);
	}
}

/* Compares two request bodies or two responses. */
static void payloads_compare(
	struct diff *d, const struct json *old, struct place p, bool is_request)
{
	old = reference_followed(d->old, old);
	p.at = reference_followed(d->fresh, p.at);
	if (!diff_spend(d, STEPS_PER_LOOKUP * (json_len(old) + json_len(p.at))))
		return;
	if (is_request && json_get_bool(p.at, "required", false) &&
		!json_get_bool(old, "required", false))
		reader_refuse(d->fresh, "NowRequired", p, "is now required");
	if (!old || !p.at)
		return;
	diff_schemas(d, json_get(old, "schema"), place_get(d->fresh, p, "schema"), is_request);
	contents_compare(
		d, json_get(old, "content"), place_get(d->fresh, p, "content"), is_request);
}

/* ---- parameters ---- */

/* Compares two parameters or response headers. `p` locates the new one for diagnostics. */
static void parameter_values_compare(struct diff *d, const struct model_parameter *old,
	const struct model_parameter *fresh, struct place p, bool is_request)
{
	const bool had_content = old->content.at != NULL, has_content = fresh->content.at != NULL;

	p.at = fresh->place.at;
	/* The collectionFormat of Swagger 2 is compared with the schema, where it may be nested. */
	if (!d->fresh->swagger2 && (old->style != fresh->style || old->explode != fresh->explode ||
					   had_content != has_content))
		reader_refuse(
			d->fresh, "EncodingChanged", p, "has another style, explode or content");
	if (is_request && fresh->required && !old->required)
		reader_refuse(d->fresh, "NowRequired", p, "is now required");
	if (!is_request && old->required && !fresh->required)
		reader_refuse(d->fresh, "PropertyRemoved", p, "may now be missing");
	/* In Swagger 2, a parameter other than the body is its own schema. */
	diff_schemas(d, old->schema.at,
		fresh->schema.at == p.at ? p : place_get(d->fresh, p, "schema"), is_request);
	contents_compare(d, old->content.at, place_get(d->fresh, p, "content"), is_request);
}

/* Returns the position of a path parameter, which matters to callers while its name does not. The
 * position counts each "/" and "{" up to the name, and is 0 if the path lacks the parameter. */
static size_t parameter_position(
	struct arena *a, const struct model_operation *op, const char *name)
{
	const char *end = strstr(op->place.path, arena_printf(a, "{%s}", name));
	size_t position = 0;

	for (const char *c = op->place.path; end && c <= end; c++)
		position += *c == '/' || *c == '{';
	return position;
}

/* Returns a key that is equal for parameters that are the same to callers. */
static const char *parameter_key(
	struct arena *a, const struct model_operation *op, enum parameter_in in, const char *name)
{
	if (in == PARAMETER_IN_PATH)
		name = arena_printf(a, "%zu", parameter_position(a, op, name));
	else if (in == PARAMETER_IN_HEADER)
		name = str_lower(a, name);
	return arena_printf(a, "%d %s", (int)in, in == PARAMETER_IN_BODY ? "" : name);
}

/* Finds an operation's parameter by its parameter_key. */
static const struct model_parameter *parameter_find(
	struct diff *d, const struct model_operation *op, const char *key)
{
	bool is_new;
	struct map *by_key = diff_memo(d, MEMO_PARAMETERS, op, sizeof(*by_key), &is_new);

	/* Go backwards, so that the first of two duplicates is kept. */
	for (size_t i = op->parameters.n; is_new && i-- > 0;) {
		struct model_parameter *p = op->parameters.at[i];

		map_set(d->a, by_key, span_of(parameter_key(d->a, op, p->in, p->name)), p);
	}
	return map_get(by_key, span_of(key));
}

static struct place parameter_place(struct diff *d, const struct model_operation *fresh,
	const char *name, const struct json *at)
{
	return (struct place){ .path = arena_printf(
				       d->a, "%s.parameters.%s", fresh->place.path, name),
		.at = at,
		.around = fresh->place.at };
}

/* Compares a parameter that both versions have. Renaming a path parameter is harmless, unless the
 * old path had the new name at another position, as when /{a}/{b} becomes /{b}/{a}. */
static void kept_parameter_compare(struct diff *d, const struct model_operation *old,
	const struct model_parameter *before, const struct model_parameter *now, struct place p)
{
	if ((before->allows_empty && !now->allows_empty) ||
		(before->allows_reserved && !now->allows_reserved))
		reader_refuse(d->fresh, "EncodingChanged", p,
			"has lost allowEmptyValue or allowReserved");
	else if (now->in == PARAMETER_IN_PATH && !str_eq(before->name, now->name) &&
		 parameter_position(d->a, old, now->name) > 0)
		reader_warn(d->fresh, "BehaviorChanged", p, "stands at another place in the path");
	parameter_values_compare(d, before, now, p, true);
}

static void added_parameter_compare(
	struct diff *d, const struct model_parameter *added, struct place p)
{
	const struct model_parameter undeclared = parameter_undeclared(d->old, added->name);

	/* Callers already sent a value for a path parameter, even if it was not declared. */
	if (added->in == PARAMETER_IN_PATH)
		parameter_values_compare(d, &undeclared, added, p, true);
	else if (added->required)
		reader_refuse(d->fresh, "NowRequired", p, "is now required");
}

static void parameters_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	vec_foreach (const struct model_parameter *, before, &old->parameters) {
		const struct model_parameter *now = parameter_find(
			d, fresh, parameter_key(d->a, old, before->in, before->name));

		if (!diff_spend(d, 1))
			return;
		if (before->in == PARAMETER_UNKNOWN)
			continue;
		if (now)
			kept_parameter_compare(d, old, before, now,
				parameter_place(d, fresh, now->name, now->place.at));
		else if (before->in != PARAMETER_IN_PATH)
			reader_warn(d->fresh, "BehaviorChanged",
				parameter_place(d, fresh, before->name, NULL),
				"was removed; callers may still send it");
	}
	vec_foreach (const struct model_parameter *, now, &fresh->parameters)
		if (now->in != PARAMETER_UNKNOWN && diff_spend(d, 1) &&
			!parameter_find(d, old, parameter_key(d->a, fresh, now->in, now->name)))
			added_parameter_compare(
				d, now, parameter_place(d, fresh, now->name, now->place.at));
}

bool path_parameter_may_be(
	struct diff *d, const struct model_operation *op, const char *name, const char *text)
{
	const struct model_parameter *p =
		parameter_find(d, op, parameter_key(d->a, op, PARAMETER_IN_PATH, name));
	const struct vec parts = parts_of(d, d->old, p ? p->schema.at : NULL);
	const char *type = json_str(parts_get(&parts, "type"));
	const struct json *values = parts_values(d->a, &parts);

	if (str_eq(type, "integer") || str_eq(type, "number"))
		return text[strspn(text, "0123456789+-.eE")] == '\0';
	if (str_eq(json_str(parts_get(&parts, "format")), "uuid"))
		return strlen(text) == strlen("00000000-0000-0000-0000-000000000000");
	return !values || !str_eq(type, "string") ||
	       diff_list_find(d, values, json_string(d->a, text));
}

/* ---- responses ---- */

static void headers_compare(struct diff *d, const struct json *old, struct place headers)
{
	if (!json_is_object(old))
		return;
	json_foreach (header, old) {
		const struct model_parameter before =
			parameter_of_header(d->old, (struct place){ .path = "", .at = header });
		struct place now = place_get(d->fresh, headers, json_key(header));
		struct model_parameter after;

		if (!diff_spend(d, STEPS_PER_LOOKUP * json_len(headers.at)))
			return;
		if (json_is_object(headers.at))
			json_foreach (v, headers.at)
				if (str_eq_nocase(json_key(v), json_key(header)))
					now.at = v;
		if (!now.at) {
			reader_refuse(d->fresh, "PropertyRemoved", now, "was removed");
			continue;
		}
		after = parameter_of_header(d->fresh, now);
		if (before.place.at && after.place.at)
			parameter_values_compare(d, &before, &after, now, false);
	}
}

/* Finds the response that describes a status. For "404", tries "404", "4XX" and "default". The
 * default applies only to errors. */
static const struct json *response_find(const struct json *responses, const char *status)
{
	const char range[] = { status[0], 'X', 'X', '\0' };

	if (json_get(responses, status))
		return json_get(responses, status);
	if (json_get(responses, range))
		return json_get(responses, range);
	return status[0] == '4' || status[0] == '5' ? json_get(responses, "default") : NULL;
}

/* Works like response_find, but the default also covers 2xx if no successful response is
 * declared. */
static const struct json *former_response_find(const struct json *responses, const char *status)
{
	const struct json *found = response_find(responses, status);

	if (found || status[0] != '2')
		return found;
	if (json_is_object(responses))
		json_foreach (v, responses)
			if (json_key(v)[0] == '2')
				return NULL;
	return json_get(responses, "default");
}

static void response_compare(
	struct diff *d, const struct json *old, struct place responses, const char *status)
{
	const struct json *before = reference_followed(d->old, former_response_find(old, status));
	struct place now = place_get(d->fresh, responses, status);

	now.at = response_find(responses.at, status);
	if (!now.at && (status[0] == '2' || status[0] == '3'))
		reader_refuse(d->fresh, "ResponseRemoved", now, "was removed");
	now.at = reference_followed(d->fresh, now.at);
	payloads_compare(d, before, now, false);
	if (now.at)
		headers_compare(
			d, json_get(before, "headers"), place_get(d->fresh, now, "headers"));
}

static void responses_compare(struct diff *d, const struct json *old, struct place responses)
{
	const size_t steps = STEPS_PER_LOOKUP * (json_len(old) + json_len(responses.at));

	if (json_is_object(old))
		json_foreach (v, old)
			if (diff_spend(d, steps))
				response_compare(d, old, responses, json_key(v));
	/* An added status may have been covered by an old range or default. */
	if (json_is_object(responses.at))
		json_foreach (v, responses.at)
			if (diff_spend(d, steps) && !json_get(old, json_key(v)))
				response_compare(d, old, responses, json_key(v));
}

/* Compares Swagger 2's `consumes` or `produces`, which default to JSON. */
static void media_lists_compare(struct diff *d, const struct json *before, struct place now)
{
	if (!before && !now.at)
		return;
	const struct json *implied = json_format(d->a, "['application/json']");

	json_foreach (type, before ? before : implied)
		if (diff_spend(d, 1) && !diff_list_find(d, now.at ? now.at : implied, type))
			reader_refuse(d->fresh, "MediaTypeRemoved", now, "no longer has %.100s",
				json_text(d->a, type));
}

void diff_messages(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	parameters_compare(d, old, fresh);
	if (old->request_body.at && !fresh->request_body.at)
		reader_warn(d->fresh, "BehaviorChanged", fresh->request_body,
			"was removed; callers may still send it");
	payloads_compare(d, old->request_body.at, fresh->request_body, true);
	responses_compare(d, old->responses.at, fresh->responses);
	media_lists_compare(d, old->consumes, operation_media_list(d->fresh, fresh, "consumes"));
	media_lists_compare(d, old->produces, operation_media_list(d->fresh, fresh, "produces"));
}
