#include "compiler/openapi/cors.h"

#include <ctype.h>

#include "compiler/openapi/model.h"
#include "compiler/openapi/spelling.h"
#include "gateway/core/cors.h"
#include "gateway/core/http/header.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define ORIGINS_ARE_MISSING                                                                        \
	"is missing; list origins such as \"https://shop.example\", or \"*\" for all"

enum {
	MAX_WORD_BYTES = 512,
};

/* What [corsConfiguration] of the original says where a document says nothing. */
static const char *const default_origins[] = { "*" };
static const char *const default_methods[] = { "GET", "PUT", "POST", "DELETE", "PATCH", "OPTIONS",
	"QUERY" };
static const char *const default_headers[] = { "authorization", "Access-Control-Allow-Origin",
	"Content-Type", "SOAPAction" };

typedef bool word_fn(struct reader *r, struct place p, const char *word);

/* Returns whether the host, which follows "://", ends in a port. An IPv6 address has brackets. */
static bool host_has_port(const char *host)
{
	const char *colon = strrchr(host, ':');

	return colon && !strchr(colon, ']');
}

static bool is_origin(struct reader *r, struct place p, const char *word)
{
	const bool has_any_port = cors_origin_has_any_port(word);
	const char *origin =
		has_any_port ? arena_dupn(r->a, word, strlen(word) - strlen(":*")) : word;
	const char *host = strstr(origin, "://");

	if (strpbrk(word, " ,\t"))
		return reader_refuse(r, "InvalidCors", p,
			"\"%.100s\" is not an origin, expected one such as \"https://shop.example\" or \"*\"",
			word);
	if (!str_eq(word, "*") && !str_eq(word, "null") &&
		(!host || host == origin || !host[3] || strpbrk(host + 3, "/?#") ||
			(has_any_port && host_has_port(host + 3))))
		reader_warn(r, "InvalidCors", p,
			"\"%.100s\" matches no browser's Origin header: write scheme://host[:port], as in \"https://shop.example\"",
			word);
	else if (host && strchr(origin, '*') && !cors_origin_is_wildcard(word))
		reader_warn(r, "InvalidCors", p,
			"\"%.100s\" is compared literally and matches no browser's Origin header: write * only as the first label or as the port, as in \"https://*.shop.example\"",
			word);
	else if (strpbrk(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") ||
		 (str_starts(word, "https:") && str_ends(word, ":443")) ||
		 (str_starts(word, "http:") && str_ends(word, ":80")))
		reader_warn(r, "InvalidCors", p,
			"\"%.100s\" matches no browser's Origin header: write it in lower case, without the default port",
			word);
	return true;
}

static bool is_method(struct reader *r, struct place p, const char *word)
{
	if (str_eq(word, "*") || method_is_forwardable(span_of(word))) {
		method_warn_misspelt(r, "InvalidCors", p, word);
		return true;
	}
	return reader_refuse(r, "InvalidCors", p,
		"\"%.100s\" is not an HTTP method, expected one such as \"GET\"", word);
}

static bool is_header(struct reader *r, struct place p, const char *word)
{
	if (!header_name_is_valid(span_of(word)))
		return reader_refuse(
			r, "InvalidCors", p, "\"%.100s\" is not a valid header name", word);
	if (strchr(word, '*') && !str_eq(word, "*"))
		reader_warn(r, "InvalidCors", p,
			"\"%.100s\" is compared literally: list each header, or write \"*\"", word);
	return true;
}

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

/* Sorted, each once: their order means nothing. */
static void keep(struct reader *r, const char **texts, size_t n, struct contract_words *ret)
{
	if (n > 1)
		qsort(texts, n, sizeof(*texts), by_text);
	ret->at = arena_alloc(r->a, (n + 1) * sizeof(*ret->at));
	ret->n = 0;
	for (size_t i = 0; i < n; i++)
		if (i == 0 || !str_eq(texts[i - 1], texts[i]))
			ret->at[ret->n++] = texts[i];
}

static void read_list(
	struct reader *r, struct place p, word_fn *is_right, struct contract_words *ret)
{
	const char **texts = arena_alloc(r->a, (json_len(p.at) + 1) * sizeof(*texts));
	size_t n = 0;

	if (!json_is_array(p.at) || json_len(p.at) == 0 || json_len(p.at) > CONTRACT_MAX_CORS) {
		reader_refuse(r, "InvalidCors", p, "expected a list of 1 to %d strings",
			CONTRACT_MAX_CORS);
		return;
	}
	json_foreach (v, p.at) {
		const char *word = json_str(v);
		struct place at = place_element(r, p, n, v);

		if (str_empty(word) || strlen(word) > MAX_WORD_BYTES)
			reader_refuse(r, "InvalidCors", at, "expected a string of 1 to %d bytes",
				MAX_WORD_BYTES);
		else if (is_right(r, at, word))
			texts[n++] = word;
	}
	keep(r, texts, n, ret);
}

static bool read_flag(struct reader *r, struct place p)
{
	if (!json_is_bool(p.at))
		return reader_refuse(
			r, "InvalidCors", p, "%s, expected true or false", json_type_name(p.at));
	return str_eq(json_text(r->a, p.at), "true");
}

/* "access-control-allow-origins", "access_control_…" and "accessControl…" are one name. */
static bool is_spelling(const char *key, const char *name)
{
	for (; *key; key++) {
		if (*key == '-' || *key == '_')
			continue;
		if (tolower((unsigned char)*key) != *name)
			return false;
		name++;
	}
	return *name == '\0';
}

enum field {
	ORIGINS,
	METHODS,
	HEADERS,
	CREDENTIALS,
	ENABLED,
	N_FIELDS
};

static const char *const of_api[N_FIELDS] = { "allowOrigins", "allowMethods", "allowHeaders",
	"allowCredentials" };

/* N_FIELDS: unknown. */
static enum field field_of(struct place p, const char *key)
{
	static const char *const names[N_FIELDS] = { "accesscontrolalloworigins",
		"accesscontrolallowmethods", "accesscontrolallowheaders",
		"accesscontrolallowcredentials", "corsconfigurationenabled" };
	enum field f = ORIGINS;

	while (f < N_FIELDS && !(p.is_field ? str_eq(key, of_api[f]) : is_spelling(key, names[f])))
		f++;
	return f;
}

static void max_age_read(struct reader *r, struct place p, struct contract_cors *c)
{
	if (!json_int(p.at, &c->max_age_s) || c->max_age_s < 0 ||
		c->max_age_s > CONTRACT_MAX_CORS_AGE_S)
		reader_refuse(r, "InvalidCors", p, "is %.60s, expected seconds from 0 to %d",
			json_text(r->a, p.at), CONTRACT_MAX_CORS_AGE_S);
}

static void read_member(struct reader *r, struct place p, struct contract_cors *c, bool *is_on)
{
	const enum field f = field_of(p, json_key(p.at));

	if (f == ORIGINS)
		read_list(r, p, is_origin, &c->origins);
	else if (f == METHODS)
		read_list(r, p, is_method, &c->methods);
	else if (f == HEADERS)
		read_list(r, p, is_header, &c->headers);
	else if (f == CREDENTIALS)
		c->credentials = read_flag(r, p);
	else if (f == ENABLED)
		*is_on = read_flag(r, p);
	else if (p.is_field && str_eq(json_key(p.at), "exposeHeaders"))
		read_list(r, p, is_header, &c->exposed);
	else if (p.is_field && str_eq(json_key(p.at), "maxAgeSeconds"))
		max_age_read(r, p, c);
	else
		field_warn_unknown(r, p);
}

static void spellings_check(struct reader *r, struct place p)
{
	const struct json *earlier[N_FIELDS + 1] = { 0 };

	json_foreach (v, p.at) {
		const enum field f = field_of(p, json_key(v));

		if (f < N_FIELDS && earlier[f])
			reader_warn(r, "DuplicateName", place_member(r, p, earlier[f]),
				"is ignored, because %.100s is the same field; remove one of them",
				json_key(v));
		earlier[f] = v;
	}
}

static void add_defaults(
	struct reader *r, const char *const *texts, size_t n, struct contract_words *w)
{
	const char **copy = arena_alloc(r->a, n * sizeof(*copy));

	if (w->n > 0)
		return;
	for (size_t i = 0; i < n; i++)
		copy[i] = texts[i];
	keep(r, copy, n, w);
}

struct contract_cors *cors_of(struct reader *r, struct place p)
{
	struct contract_cors *c = arena_alloc(r->a, sizeof(*c));
	const char *origins = p.is_field ? "allowOrigins" : "accessControlAllowOrigins";
	size_t errors = r->diagnostics->errors;
	bool is_on = true;

	if (!json_is_object(p.at)) {
		reader_refuse(r, "InvalidCors", p,
			"%s, expected an object with %s and the other CORS fields",
			json_type_name(p.at), origins);
		return NULL;
	}
	if (p.is_field && !json_get(p.at, origins))
		reader_refuse(r, "InvalidCors", place_get(r, p, origins), ORIGINS_ARE_MISSING);
	c->max_age_s = -1;
	json_foreach (v, p.at)
		read_member(r, place_member(r, p, v), c, &is_on);
	spellings_check(r, p);
	if (is_on && c->origins.n == 0 && errors == r->diagnostics->errors)
		reader_refuse_edit(r, "InvalidCors", place_get(r, p, origins),
			"pages of every origin may call the API", ORIGINS_ARE_MISSING);
	add_defaults(r, default_origins, ARRAY_LEN(default_origins), &c->origins);
	add_defaults(r, default_methods, ARRAY_LEN(default_methods) - !r->has_query, &c->methods);
	c->has_default_headers = c->headers.n == 0;
	add_defaults(r, default_headers, ARRAY_LEN(default_headers), &c->headers);
	for (size_t i = 0; i < c->origins.n; i++)
		if (is_on && errors == r->diagnostics->errors && c->credentials &&
			str_eq(c->origins.at[i], "*"))
			reader_refuse(r, "InvalidCors", p,
				"credentials for every origin would let any web page act as the user; list the origins "
				"in %s",
				origins);
	if (c->credentials && str_is_among("*", c->exposed.at, c->exposed.n))
		reader_refuse(r, "InvalidCors", place_get(r, p, "exposeHeaders"),
			"has \"*\", which browsers ignore in calls with credentials; list each header, or remove allowCredentials");
	return is_on ? c : NULL;
}

static void default_header_add(struct arena *a, struct contract_cors *c, const char *header)
{
	const char **all;

	if (!c || !c->has_default_headers || !header || c->headers.n == CONTRACT_MAX_CORS)
		return;
	all = arena_alloc(a, (c->headers.n + 1) * sizeof(*all));
	for (size_t i = 0; i < c->headers.n; i++) {
		if (str_eq_nocase(c->headers.at[i], header))
			return;
		all[i] = c->headers.at[i];
	}
	all[c->headers.n++] = header;
	c->headers.at = all;
}

/* Returns the settings that a rule or route gives the operation, or NULL. */
static struct contract_cors *own_cors(const struct model_operation *op)
{
	return op->contract.traffic->replaces_cors ? op->contract.traffic->cors : NULL;
}

void cors_allow_credentials_in(struct model *m, const char *header)
{
	default_header_add(m->reader.a, m->contract.traffic.cors, header);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			default_header_add(m->reader.a, own_cors(op), header);
}

static void header_parameters_collect(
	struct arena *a, const struct model_operation *op, struct vec *names)
{
	vec_foreach (const struct model_parameter *, p, &op->parameters)
		if (p->in == PARAMETER_IN_HEADER && strlen(p->name) <= MAX_WORD_BYTES &&
			header_name_is_valid(span_of(p->name)))
			vec_add(a, names, str_lower(a, p->name));
	vec_foreach (const struct model_operation *, twin, &op->twins)
		header_parameters_collect(a, twin, names);
}

static void declared_headers_set(
	struct reader *r, struct contract_cors *c, const struct vec *operations)
{
	struct vec names = { 0 };

	if (!c || !c->has_default_headers)
		return;
	vec_foreach (const struct model_operation *, op, operations)
		header_parameters_collect(r->a, op, &names);
	keep(r, (const char **)(uintptr_t)names.at, names.n, &c->declared);
}

void cors_allow_declared_headers(struct model *m)
{
	struct vec all = { 0 };

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (void *, op, &p->operations) {
			declared_headers_set(
				&m->reader, own_cors(op), &(struct vec){ .at = &op, .n = 1 });
			vec_add(m->reader.a, &all, op);
		}
	declared_headers_set(&m->reader, m->contract.traffic.cors, &all);
}

struct json *cors_as_field(struct reader *r, struct place p)
{
	struct json *field = json_object(r->a);

	json_foreach (v, json_is_object(p.at) ? p.at : NULL) {
		const enum field f = field_of(p, json_key(v));

		if (f == ENABLED && !json_is_true(v))
			return json_boolean(r->a, false);
		if (f < ENABLED)
			json_set(r->a, field, of_api[f], json_dup(r->a, v));
	}
	return field;
}
