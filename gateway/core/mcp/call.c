/* Converts the JSON arguments of an MCP tool call into an HTTP request. Each argument is written to
 * the path, query, cookies, headers or body, as OpenAPI's `style` and `explode` prescribe.
 *
 * The *_add functions append to the encoder's current output. They record errors as violations and
 * continue, so that the client learns of several errors at once. */
#include "gateway/core/mcp/call.h"

#include "gateway/core/auth/place.h"
#include "gateway/core/http/header.h"
#include "gateway/core/mcp/message.h"
#include "gateway/core/mcp/text.h"
#include "gateway/core/validate/media.h"
#include "gateway/schema/decimal.h"
#include "lib/base/arena.h"
#include "lib/base/percent.h"

enum {
	MAX_BYTES = 4 * MCP_MAX_MESSAGE_BYTES, /* of each part of the request */
	MAX_SHOWN_KEY = 64,
	/* Limits the number of nested values. MAX_BYTES is not enough, because an empty list takes
	 * time to visit but adds no bytes. */
	MAX_NESTED_VALUES = 10 * 1000,
	MAX_WHOLE_DIGITS = 20,			  /* enough for any 64-bit integer */
	MAX_NESTED_NAME = CONTRACT_MAX_TEXT / 16, /* bytes of a name such as a[b][c] */
};

struct encoder {
	struct arena *a;
	const struct contract *contract;
	const struct contract_api *api;
	const struct mcp_tool *tool;
	struct violations *violations;
	const struct mcp_argument *argument; /* the argument that is being encoded */
	struct str *out;
	const char *separator; /* written before the next name=value pair */
	size_t n_nested;       /* the values that nested_add has visited */
	bool keeps_slashes;    /* "/" is not percent-encoded */
};

static void argument_refuse(struct encoder *e, const char *rule, const char *text)
{
	violations_add(e->a, e->violations, (struct violation){ e->argument->key, rule, text });
}

/* ---- text ---- */

/* Appends text, percent-encoded unless the argument is a header or has the style `cookie`. */
static void text_add(struct encoder *e, struct span text)
{
	if (e->argument->in == PARAMETER_IN_HEADER) {
		str_add_span(e->out, text);
	} else if (e->argument->style != STYLE_COOKIE) {
		percent_encode(e->out, text,
			e->keeps_slashes ? PERCENT_UNRESERVED "/" : PERCENT_UNRESERVED);
	} else {
		if (text.n > 0 && (!span_is_printable(text) || memchr(text.at, ';', text.n) ||
					  memchr(text.at, '"', text.n)))
			argument_refuse(
				e, "style", "must be ASCII without blanks, quotes and \";\"");
		str_add_span(e->out, text);
	}
}

/* Writes an integer such as 5.0 or 1e2 as plain digits. JSON Schema accepts these spellings, but
 * the parser of a parameter does not. */
static struct span number_text(struct arena *a, struct span written)
{
	const struct decimal d = decimal_of(written);
	const char *digit = d.digits;
	char text[MAX_WHOLE_DIGITS + 1] = "-";
	/* The digits overwrite the minus sign unless the number is negative. */
	size_t n = d.sign < 0;

	if (d.sign == 0)
		return span_of("0");
	if (!decimal_is_integer(&d) || d.exponent > MAX_WHOLE_DIGITS)
		return written;
	/* The integer has d.exponent digits: the d.n significant ones, and then zeros. */
	for (size_t i = 0; i < (size_t)d.exponent; i++) {
		if (i < d.n && *digit == '.')
			digit++;
		text[n++] = (char)(i < d.n ? *digit++ : '0');
	}
	return (struct span){ arena_dupn(a, text, n), n };
}

/* Returns the text of a string, number or boolean. In a struct value, is_plain marks a number
 * without a fraction or exponent, and n holds a boolean's value. */
static struct span scalar_text(struct encoder *e, const struct value *v)
{
	if (v->type == VALUE_NUMBER && !v->is_plain)
		return number_text(e->a, value_span(v));
	if (v->type == VALUE_STRING || v->type == VALUE_NUMBER)
		return value_span(v);
	if (v->type == VALUE_BOOLEAN)
		return span_of(v->n ? "true" : "false");
	argument_refuse(e, "type", "can contain only strings, numbers and booleans");
	return span_of("");
}

/* Appends one item of a delimited list. An item that contains the delimiter is refused: backends
 * decode before they split, so escaping would not help. */
static void item_add(struct encoder *e, struct span text, char delimiter)
{
	if (text.n > 0 && memchr(text.at, delimiter, text.n))
		argument_refuse(e, "style",
			arena_printf(e->a, "cannot have \"%c\" within an item", delimiter));
	text_add(e, text);
}

/* Appends a delimiter. Space, tab and "|" are not allowed in a URL, so they are encoded like
 * text. */
static void delimiter_add(struct encoder *e, char delimiter)
{
	if (strchr(",.=", delimiter))
		str_addc(e->out, delimiter);
	else
		text_add(e, (struct span){ &delimiter, 1 });
}

/* Appends a scalar, or the parts of a list or an object with a delimiter between them. `equals`
 * separates a member's name from its value: "x=1,y=2" or "x,1,y,2". */
static void joined_add(struct encoder *e, const struct value *v, char delimiter, char equals)
{
	if (v->type != VALUE_ARRAY && v->type != VALUE_OBJECT) {
		text_add(e, scalar_text(e, v));
		return;
	}
	for (size_t i = 0; i < v->n; i++) {
		const bool is_member = v->type == VALUE_OBJECT;

		if (i > 0)
			delimiter_add(e, delimiter);
		if (is_member) {
			item_add(e, value_span(&v->members[i].name), delimiter);
			delimiter_add(e, equals);
		}
		item_add(e, scalar_text(e, is_member ? &v->members[i].value : &v->items[i]),
			delimiter);
	}
}

/* Appends a value in the argument's style, without its name. */
static void unnamed_add(struct encoder *e, const struct value *v)
{
	const enum parameter_style style = e->argument->style;
	const bool explode = e->argument->explode;
	char delimiter = ',';
	struct str json;

	if (style == STYLE_JSON) {
		str_init(&json, e->a, MAX_BYTES);
		str_add_value(&json, v);
		e->out->overflow |= json.overflow;
		text_add(e, (struct span){ json.ptr, json.len });
		return;
	}
	if (style == STYLE_SPACE_DELIMITED)
		delimiter = ' ';
	else if (style == STYLE_PIPE_DELIMITED)
		delimiter = '|';
	else if (style == STYLE_TAB_DELIMITED)
		delimiter = '\t';
	else if (style == STYLE_LABEL && explode)
		delimiter = '.';
	joined_add(e, v, delimiter, (char)(explode ? '=' : delimiter));
}

/* ---- pairs ---- */

static void pair_begin(struct encoder *e, struct span name)
{
	const enum parameter_in in = e->argument->in;

	str_add(e->out, e->separator);
	if (in == PARAMETER_IN_COOKIE)
		e->separator = "; ";
	else
		e->separator = in == PARAMETER_IN_PATH ? ";" : "&";
	percent_encode(e->out, name, PERCENT_UNRESERVED "$");
	str_addc(e->out, '=');
}

/* Returns whether the name belongs to another parameter or is reserved. The members of an exploded
 * object become parameters whose names the caller chooses, so they could override those. */
static bool name_is_taken(const struct encoder *e, struct span name)
{
	const enum parameter_in in =
		e->argument->in == PARAMETER_IN_QUERYSTRING ? PARAMETER_IN_QUERY : e->argument->in;
	struct span keys;

	for (size_t i = 0; i < e->tool->n_arguments; i++) {
		const struct mcp_argument *other = &e->tool->arguments[i];

		if (other != e->argument && other->in == in &&
			name_may_mean(name, span_of(other->name), &keys))
			return true;
	}
	return mcp_parameter_is_reserved(e->contract, e->api, e->tool->operation, in, name);
}

/* Appends name=1&name=2 for a list, and name[key]=1 for an object. */
static void nested_add(struct encoder *e, struct span name, const struct value *v)
{
	/* Too many values are reported like an output that is too large. */
	if (++e->n_nested > MAX_NESTED_VALUES)
		e->out->overflow = true;
	if (v->type == VALUE_NULL || e->out->overflow)
		return;
	if (v->type != VALUE_ARRAY && v->type != VALUE_OBJECT) {
		pair_begin(e, name);
		text_add(e, scalar_text(e, v));
		return;
	}
	if (name.n > MAX_NESTED_NAME) {
		argument_refuse(e, "style", "has a name that is too long");
		return;
	}
	if (v->type == VALUE_ARRAY) {
		for (size_t i = 0; i < v->n && !e->out->overflow; i++) {
			struct span item_name = name;

			/* A list or an object needs an index, as in name[0][key]. */
			if (v->items[i].type & (VALUE_ARRAY | VALUE_OBJECT))
				item_name = span_of(
					arena_printf(e->a, "%.*s[%zu]", (int)name.n, name.at, i));
			nested_add(e, item_name, &v->items[i]);
		}
		return;
	}
	for (size_t i = 0; i < v->n && !e->out->overflow; i++) {
		const struct span key = value_span(&v->members[i].name);

		if (memchr(key.at, '[', key.n) || memchr(key.at, ']', key.n) ||
			memchr(key.at, '\0', key.n))
			argument_refuse(e, "style", "cannot have brackets in the name of a member");
		nested_add(e,
			span_of(arena_printf(
				e->a, "%.*s[%.*s]", (int)name.n, name.at, (int)key.n, key.at)),
			&v->members[i].value);
	}
}

static void pairs_add(struct encoder *e, const struct value *v);

/* Appends a member of an exploded object. In a form body, a member with an `encoding` is written
 * like a parameter of that style. */
static void member_add(struct encoder *e, struct span name, const struct value *v)
{
	const struct mcp_argument *whole = e->argument;
	const size_t n_encodings = whole->in == PARAMETER_IN_BODY ? e->tool->n_encodings : 0;

	for (size_t i = 0; i < n_encodings; i++) {
		const struct contract_encoding *c = &e->tool->encodings[i];
		const struct mcp_argument field = { .key = whole->key,
			.name = c->name,
			.in = PARAMETER_IN_FORM,
			.style = c->style,
			.explode = c->explode };

		if (c->style == STYLE_UNKNOWN || v->type == VALUE_NULL || !span_is(name, c->name))
			continue;
		e->argument = &field;
		pairs_add(e, v);
		e->argument = whole;
		return;
	}
	nested_add(e, name, v);
}

static void members_add(struct encoder *e, const struct value *object)
{
	if (object->n > MCP_MAX_ARGUMENTS) {
		argument_refuse(e, "maxProperties", "has too many members");
		return;
	}
	for (size_t i = 0; i < object->n; i++) {
		const struct span name = value_span(&object->members[i].name);

		if (name_is_taken(e, name))
			argument_refuse(e, "style",
				"has a member with the name of another parameter; remove it");
		member_add(e, name, &object->members[i].value);
	}
}

static void pairs_add(struct encoder *e, const struct value *v)
{
	const struct mcp_argument *arg = e->argument;

	if (arg->style == STYLE_JSON || (!arg->explode && arg->style != STYLE_DEEP_OBJECT)) {
		/* One pair holds the whole value: name=1,2. */
		pair_begin(e, span_of(arg->name));
		unnamed_add(e, v);
	} else if (v->type == VALUE_OBJECT && arg->style != STYLE_DEEP_OBJECT) {
		/* Each member becomes a pair under its own name: x=1&y=2. */
		members_add(e, v);
	} else if (arg->style == STYLE_DEEP_OBJECT && v->type == VALUE_ARRAY && v->n > 0 &&
		   !(v->items[0].type & (VALUE_ARRAY | VALUE_OBJECT))) {
		/* A list of scalars in the style deepObject is written as name[]=1&name[]=2. */
		nested_add(e, span_of(arena_printf(e->a, "%s[]", arg->name)), v);
	} else {
		nested_add(e, span_of(arg->name), v);
	}
}

/* ---- path, query, headers and body ---- */

static void path_value_add(struct encoder *e, const struct value *v)
{
	const size_t n_violations = e->violations->n;
	const size_t before = e->out->len;

	e->separator = ";"; /* the style `matrix` begins with one: ";id=3" */
	if (e->argument->style == STYLE_LABEL)
		str_addc(e->out, '.');
	if (e->argument->style == STYLE_MATRIX)
		pairs_add(e, v);
	else
		unnamed_add(e, v);
	/* Refuse a value that has added no text, unless it was refused already. */
	if (e->out->len == before && e->violations->n == n_violations)
		argument_refuse(e, "minLength", "must not be empty");
	else if (!e->api->allows_encoded_slashes && strstr(e->out->ptr + before, "%2F"))
		argument_refuse(e, "style", "must not contain \"/\"");
}

/* Appends the base path and the tool's path template, with the arguments in place of each
 * {name}. */
static void path_add(struct encoder *e, const struct value *const *values)
{
	static const char kept[] = PERCENT_UNRESERVED "/:@!$&'()*+,=";
	struct span rest = span_of(e->tool->template);

	percent_encode(e->out, span_of(e->api->base_path), kept);
	while (rest.n > 0) {
		const struct span literal = span_before(rest, '{');
		const struct span name = span_before(span_from(rest, literal.n + 1), '}');

		percent_encode(e->out, literal, kept);
		/* Slashes remain unencoded only in the parameter that may span several segments. */
		e->keeps_slashes =
			e->tool->path->spanning ==
			contract_template_segment(e->tool->template, rest.at + literal.n);
		/* Skip the literal, the name and its two braces. */
		rest = span_from(rest, literal.n + name.n + 2);
		for (size_t i = 0; i < e->tool->n_arguments; i++) {
			e->argument = &e->tool->arguments[i];
			if (values[i] && e->argument->in == PARAMETER_IN_PATH && name.n > 0 &&
				span_is(name, e->argument->name))
				path_value_add(e, values[i]);
		}
	}
	e->keeps_slashes = false;
	if (e->tool->has_last_slash)
		str_addc(e->out, '/');
}

/* Appends all arguments of one location as name=value pairs. */
static void location_add(struct encoder *e, enum parameter_in in, const struct value *const *values)
{
	for (size_t i = 0; i < e->tool->n_arguments; i++) {
		e->argument = &e->tool->arguments[i];
		if (values[i] && e->argument->in == in)
			pairs_add(e, values[i]);
	}
}

/* Copies the API keys and the token from the query of the MCP request to the query of the
 * operation's request. */
static void credentials_add(struct encoder *e, struct span query)
{
	const struct api_operation o = { e->api, e->tool->operation };
	const char *name;
	struct span key;

	for (size_t at = 0;
		query.n > 0 && (name = place_name_next(e->contract, o, KEY_IN_QUERY, &at));) {
		if (!query_find(e->a, query, name, &key))
			continue;
		/* Copy the key only once, even if two Securities use this parameter. */
		query = query_without(e->a, query, name);
		str_add(e->out, e->separator);
		e->separator = "&";
		percent_add_component(e->out, name);
		str_addc(e->out, '=');
		percent_encode(e->out, key, PERCENT_UNRESERVED);
	}
}

static void header_add(struct encoder *e, const struct value *v, struct mcp_call *ret)
{
	struct str value;

	str_init(&value, e->a, MAX_BYTES);
	e->out = &value;
	unnamed_add(e, v);
	e->out = NULL;
	if (value.overflow || !header_value_is_exact((struct span){ value.ptr, value.len }))
		argument_refuse(e, "style", "must be one line of text, without blanks at its ends");
	ret->headers[ret->n_headers++] = (struct answer_header){ e->argument->name, value.ptr };
}

static void body_add(struct encoder *e, const struct value *v)
{
	if (e->argument->style == STYLE_JSON)
		str_add_value(e->out, v);
	else if (e->argument->style == STYLE_SIMPLE)
		str_add_span(e->out, scalar_text(e, v));
	else
		pairs_add(e, v);
}

/* ---- the call ---- */

static void argument_check_type(struct encoder *e, const struct value *v)
{
	const struct mcp_argument *arg = e->argument;

	if (!v && arg->required)
		argument_refuse(e, "required", "is required");
	if (!v || arg->style == STYLE_JSON)
		return;
	if (v->type == VALUE_ARRAY && !arg->takes_list)
		argument_refuse(e, "type", "must not be an array");
	else if (v->type == VALUE_OBJECT && !arg->takes_object)
		argument_refuse(e, "type", "must not be an object");
	/* An argument without a name is a whole form, whose members become the fields. */
	else if (v->type != VALUE_OBJECT && arg->style == STYLE_FORM && !*arg->name)
		argument_refuse(e, "type", "must be an object");
}

static void unknown_argument_refuse(struct encoder *e, struct span key)
{
	const char *shown = arena_dupn(e->a, key.at, key.n < MAX_SHOWN_KEY ? key.n : MAX_SHOWN_KEY);

	/* Violations are logged, so the client's key is quoted only if it is a plain name. */
	violations_add(e->a, e->violations,
		(struct violation){ mcp_name_is_valid(shown) ? shown : "arguments",
			"additionalProperties", "is not an argument of this tool" });
}

/* Returns the value of each of the tool's arguments, or NULL where it is absent. JSON null counts
 * as absent, because models send it for arguments that they omit. */
static const struct value **values_find(struct encoder *e, const struct value *arguments)
{
	const struct mcp_tool *t = e->tool;
	const struct value **values =
		arena_alloc(e->a, (t->n_arguments + 1) * sizeof(const struct value *));

	/* The limits bound the work. Among more than MCP_MAX_ARGUMENTS members, one is unknown, so
	 * the call is refused anyway. */
	for (size_t k = 0; arguments && k < arguments->n && e->violations->n < VIOLATIONS_MAX &&
			   k <= MCP_MAX_ARGUMENTS;
		k++) {
		const struct value_member *m = &arguments->members[k];
		size_t i = 0;

		while (i < t->n_arguments && !span_is(value_span(&m->name), t->arguments[i].key))
			i++;
		if (i == t->n_arguments)
			unknown_argument_refuse(e, value_span(&m->name));
		else if (m->value.type != VALUE_NULL)
			values[i] = &m->value;
	}
	for (size_t i = 0; i < t->n_arguments; i++) {
		e->argument = &t->arguments[i];
		argument_check_type(e, values[i]);
	}
	return values;
}

/* Directs the encoder's output to s, for one part of the request: target, cookies or body. */
static void part_begin(struct encoder *e, struct str *s)
{
	str_init(s, e->a, MAX_BYTES);
	e->out = s;
	e->separator = "";
}

static struct span part_end(struct encoder *e)
{
	const struct str *s = e->out;

	if (s->overflow)
		violations_add(e->a, e->violations,
			(struct violation){ "arguments", "limit", "are too large" });
	e->out = NULL;
	return (struct span){ s->ptr, s->len };
}

/* Checks the size limits that apply to any request. Exceeding one is reported as a violation, so
 * that the model can react. */
static void sizes_check(struct encoder *e, const struct mcp_call *call)
{
	size_t n = call->cookies.n;

	for (size_t i = 0; i < call->n_headers; i++)
		n += strlen(call->headers[i].name) + strlen(call->headers[i].value);
	if (n > e->contract->max_header_bytes || call->target.n > e->contract->max_uri_bytes)
		violations_add(e->a, e->violations,
			(struct violation){
				"arguments", "limit", "are too long for a URL or for headers" });
}

bool mcp_call_make(struct arena *a, const struct contract *c, const struct contract_api *api,
	const struct mcp_tool *tool, const struct value *arguments, struct span query,
	struct mcp_call *ret, struct violations *ret_violations)
{
	struct encoder e = {
		.a = a, .contract = c, .api = api, .tool = tool, .violations = ret_violations
	};
	const struct value **values = values_find(&e, arguments);
	struct str part;

	if (ret_violations->n > 0)
		return false;
	/* The three extra headers are Accept, Accept-Encoding and Content-Type. */
	*ret = (struct mcp_call){ .headers = arena_alloc(
					  a, (tool->n_arguments + 3) * sizeof(*ret->headers)) };
	part_begin(&e, &part);
	path_add(&e, values);
	e.separator = "?";
	location_add(&e, PARAMETER_IN_QUERY, values);
	location_add(&e, PARAMETER_IN_QUERYSTRING, values);
	credentials_add(&e, query);
	ret->target = part_end(&e);

	part_begin(&e, &part);
	location_add(&e, PARAMETER_IN_COOKIE, values);
	ret->cookies = part_end(&e);

	part_begin(&e, &part);
	location_add(&e, PARAMETER_IN_FORM, values);
	for (size_t i = 0; i < tool->n_arguments; i++) {
		e.argument = &tool->arguments[i];
		if (values[i] && e.argument->in == PARAMETER_IN_BODY)
			body_add(&e, values[i]);
	}
	ret->body = part_end(&e);

	for (size_t i = 0; i < tool->n_arguments; i++) {
		e.argument = &tool->arguments[i];
		if (values[i] && e.argument->in == PARAMETER_IN_HEADER)
			header_add(&e, values[i], ret);
	}
	sizes_check(&e, ret);
	ret->headers[ret->n_headers++] =
		(struct answer_header){ "Accept", tool->accept ? tool->accept : "*/*" };
	ret->headers[ret->n_headers++] = (struct answer_header){ "Accept-Encoding", "identity" };
	if (ret->body.n > 0)
		ret->headers[ret->n_headers++] =
			(struct answer_header){ "Content-Type", tool->body_type };
	return ret_violations->n == 0;
}

bool mcp_call_drops_header(const struct mcp_call *call, struct span name)
{
	static const char *const prefixes[] = { "mcp-", "content-", "content_", "if-" };
	static const char *const names[] = { "expect", "last-event-id", "range",
		"transfer-encoding", "upgrade" };

	/* For speed, the first two loops begin by comparing the first letter in lower case. */
	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++)
		if (name.n > 0 && (*name.at | 0x20) == *prefixes[i] &&
			span_starts_nocase(name, prefixes[i]))
			return true;
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (name.n > 0 && (*name.at | 0x20) == *names[i] && span_is_nocase(name, names[i]))
			return true;
	for (size_t i = 0; i < call->n_headers; i++)
		if (header_names_match(name, span_of(call->headers[i].name)))
			return true;
	return false;
}
