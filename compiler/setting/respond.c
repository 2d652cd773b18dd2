#include "compiler/setting/respond.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/setting/value.h"
#include "gateway/core/http/location.h"
#include "gateway/core/mock.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool response_has_header(const struct contract_example *e, const char *name)
{
	for (size_t i = 0; i < e->n_headers; i++)
		if (str_eq_nocase(e->headers[i].name, name))
			return true;
	return *e->type && str_eq_nocase(name, "content-type");
}

/* Returns why the response cannot get this header, or NULL if it can. */
static const char *header_error(
	const struct contract_example *e, const char *name, const char *value)
{
	if (!value)
		return "the value is not a string";
	if (response_has_header(e, name))
		return "the header is already set";
	/* An example keeps Content-Type apart from its headers, so only the value is checked. */
	return mock_header_wrong(str_eq_nocase(name, "content-type") ? "type" : name, value);
}

static int headers_compare(const void *x, const void *y)
{
	return strcmp(
		((const struct answer_header *)x)->name, ((const struct answer_header *)y)->name);
}

/* Reads the headers, and sorts them, because Kubernetes does not keep the order of a map. */
static void response_read_headers(struct reader *r, struct place p, struct contract_example *e)
{
	if (!p.at)
		return;
	if (!json_is_object(p.at) || json_len(p.at) > MOCK_MAX_HEADERS) {
		value_refuse(r, p,
			arena_printf(r->a,
				"a map of at most %d headers, such as {Retry-After: \"600\"}",
				MOCK_MAX_HEADERS));
		return;
	}
	struct answer_header *headers = arena_alloc(r->a, (json_len(p.at) + 1) * sizeof(*headers));

	e->headers = headers;
	json_foreach (v, p.at) {
		const char *value = reader_text(r, v);
		const char *why = header_error(e, json_key(v), value);

		value_check_variables(r, place_member(r, p, v));
		/* A Location may have the path's parameters, which placeholders_check knows. */
		if (!str_eq_nocase(json_key(v), "location"))
			value_check_placeholders(r, place_member(r, p, v));
		if (why)
			reader_refuse(r, "InvalidSetting", place_member(r, p, v),
				"%s; correct or remove this entry", why);
		else if (str_eq_nocase(json_key(v), "content-type"))
			e->type = value;
		else
			headers[e->n_headers++] = (struct answer_header){ json_key(v), value };
	}
	qsort(headers, e->n_headers, sizeof(*headers), headers_compare);
}

static const char *body_default_type(const char *body)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct err ignored;
	const struct json *v = json_parse(scratch, body, strlen(body), &ignored);

	return json_is_object(v) || json_is_array(v) ? "application/json"
						     : "text/plain; charset=utf-8";
}

static void response_read_body(struct reader *r, struct place p, struct contract_example *e)
{
	const char *body = p.at ? json_str(p.at) : "";

	if (!body)
		value_refuse(r, p, "a string, such as '{\"error\": \"gone\"}'");
	else if (strlen(body) > MOCK_MAX_BYTES)
		reader_refuse(r, "LimitExceeded", p, "has %zu bytes, the limit is %d; shorten it",
			strlen(body), MOCK_MAX_BYTES);
	else if (*body && (e->status == 204 || e->status == 205 || e->status == 304))
		reader_refuse(r, "InvalidSetting", p,
			"cannot be sent with status %u; remove it, or choose another status",
			e->status);
	else
		e->body = body;
	if (*e->body && !*e->type)
		e->type = body_default_type(e->body);
}

static bool status_is_redirect(uint16_t status)
{
	return (status >= 301 && status <= 303) || status == 307 || status == 308;
}

static struct contract_example *response_read(struct reader *r, struct place p)
{
	struct contract_example *e = arena_alloc(r->a, sizeof(*e));
	const struct place status = place_get(r, p, "status");

	*e = (struct contract_example){ .name = "", .type = "", .body = "" };
	if (status.at)
		e->status = (uint16_t)value_integer(r, status, 200, 599);
	else
		reader_refuse(r, "InvalidSetting", status, "is missing; write one such as 503");
	response_read_headers(r, place_get(r, p, "headers"), e);
	response_read_body(r, place_get(r, p, "body"), e);
	if (status_is_redirect(e->status) && !response_has_header(e, "location"))
		reader_refuse(r, "InvalidSetting", status,
			"%u is a redirect, and needs a target; add headers: {Location: URL}",
			e->status);
	return e;
}

/* Returns whether the redirect uses a parameter of the operation. Warns of the placeholders that
 * are sent as written. */
static bool placeholders_check(const struct setting *s, const struct answer_header *location)
{
	const struct place p = place_get(s->r, place_get(s->r, s->p, "headers"), location->name);
	const char *path = location->value + location_origin_length(location->value);
	bool uses_parameter = false;

	for (struct span name = location_next_placeholder(location->value); name.n > 0;
		name = location_next_placeholder(name.at + name.n))
		if (name.at < path)
			reader_warn(s->r, "NotSupported", p,
				"%.*s is sent as written, because a caller must not choose the host; move it into the path or the query",
				(int)name.n, name.at);
		else if (!location_placeholder_is_known(s->op->template, name))
			reader_warn(s->r, "NotSupported", p,
				"%.*s is sent as written, because %.200s has no such parameter; correct the name, or write %%7B and %%7D for literal braces",
				(int)name.n, name.at, s->op->template);
		else
			uses_parameter = true;
	if (str_ends(location->value, "/*"))
		reader_warn(s->r, "NotSupported", p,
			"the final * is sent as written; write {*} for the rest that the path's * matches, or %%2A for a literal *");
	return uses_parameter;
}

void respond_read(const struct setting *s)
{
	static const char *const known[] = { "status", "headers", "body", NULL };
	const uintptr_t key = (uintptr_t)s->p.at;
	struct contract_example *response = map_get(&s->m->shared_values, MAP_KEY(key));
	const struct answer_header *location;

	/* An empty value makes an exception from an earlier rule. */
	if (!response && value_is_object(s->r, s->p, known) && json_first(s->p.at)) {
		response = response_read(s->r, s->p);
		map_set(s->r->a, &s->m->shared_values, MAP_KEY(key), response);
	}
	s->op->contract.fixed_response = response;
	location = response ? location_of_redirect(response) : NULL;
	s->op->contract.redirect_template =
		location && placeholders_check(s, location) ? s->op->template : NULL;
}
