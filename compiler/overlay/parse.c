/* A recursive descent parser for JSONPath (RFC 9535), which also checks the types of function
 * arguments.
 *
 * A query such as $.paths[?@.get] is a chain of segments, and each segment has selectors: a name,
 * an index, a slice, a wildcard or a filter. Each *_parse function consumes its part of the text at
 * p->at, and returns false after setting p->err. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "compiler/overlay/query.h"
#include "gateway/schema/decimal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define MAX_INTEGER ((INT64_C(1) << 53) - 1)

enum {
	MAX_TEXT = 4096,
	MAX_NESTING = 16, /* of filters, parentheses and functions */
};

struct parser {
	struct arena *a;
	const char *text;
	const char *at;
	int nesting;
	struct err *err;
};

static bool query_parse(struct parser *p, struct jsonpath *ret);
static bool operand_parse(struct parser *p, struct expression *ret);
static bool junction_parse(struct parser *p, enum expression_kind kind, struct expression *ret);

/* ---- tokens ---- */

/* Sets the error for the current position. Always returns false, so `ok || expected(…)` fails with
 * a message. */
static bool expected(struct parser *p, const char *what)
{
	return err_set(p->err, ERR_INVALID, "column %td, at \"%.20s\": expected %s",
		p->at - p->text + 1, p->at, what);
}

static const char *blanks_skip(const char *at)
{
	return at + strspn(at, " \t\r\n");
}

static bool text_take(struct parser *p, const char *text)
{
	const bool is_there = str_starts(p->at, text);

	p->at += is_there ? strlen(text) : 0;
	return is_there;
}

/* Consumes the text if it comes next, and the whitespace around it. */
static bool token_take(struct parser *p, const char *text)
{
	bool is_there;

	p->at = blanks_skip(p->at);
	is_there = text_take(p, text);
	p->at = blanks_skip(p->at);
	return is_there;
}

/* Returns whether the text at c may follow a backslash in a string with these quotes. */
static bool escape_is_valid(const char *c, char quote)
{
	if (*c == 'u')
		return strspn(c + 1, "0123456789abcdefABCDEF") >= 4;
	return *c == quote || strchr("bfnrt/\\", *c);
}

/* Parses a string literal by rewriting it as a JSON string, from which it differs only in its
 * quotes. */
static bool string_parse(struct parser *p, const struct json **ret)
{
	const char quote = *p->at;
	const char *c = p->at + 1;
	struct str s;

	str_init(&s, p->a, 2 * (size_t)MAX_TEXT);
	str_addc(&s, '"');
	for (; *c != quote; c++) {
		const bool is_escape = *c == '\\';

		/* Skip the backslash. It is written again below if JSON needs it. */
		if (is_escape)
			c++;
		if ((unsigned char)*c < ' ' || (is_escape && !escape_is_valid(c, quote)))
			return expected(p, "a string with valid escapes and a closing quote");
		if (*c == '"' || (is_escape && *c != '\''))
			str_addc(&s, '\\');
		str_addc(&s, *c);
	}
	str_addc(&s, '"');
	*ret = json_parse(p->a, s.ptr, s.len, p->err);
	if (!*ret)
		return expected(p, "a string without \\u0000 and unpaired surrogates");
	p->at = c + 1;
	return true;
}

static bool number_begins(const struct parser *p)
{
	return *p->at == '-' || isdigit((unsigned char)*p->at);
}

/* Parses an optional integer. *ret is unchanged if there is none. */
static bool integer_parse(struct parser *p, int64_t *ret)
{
	const char *digits = *p->at == '-' ? p->at + 1 : p->at;
	char *end;

	if (!number_begins(p))
		return true;
	*ret = strtoll(p->at, &end, 10);
	/* Refuse a lone "-", a leading zero (also in "-0"), and a number out of range. */
	if (end == p->at || (*digits == '0' && end > p->at + 1) || *ret > MAX_INTEGER ||
		*ret < -MAX_INTEGER)
		return expected(p, "an integer below 2^53 without a leading zero");
	p->at = end;
	return true;
}

static bool literal_parse(struct parser *p, const struct json **ret)
{
	const struct span number = { p->at, strspn(p->at, "0123456789+-.eE") };

	if (*p->at == '"' || *p->at == '\'')
		return string_parse(p, ret);
	if (text_take(p, "true")) {
		*ret = json_boolean(p->a, true);
	} else if (text_take(p, "false")) {
		*ret = json_boolean(p->a, false);
	} else if (text_take(p, "null")) {
		*ret = json_null(p->a);
	} else if (decimal_is_valid(number)) {
		*ret = json_number(p->a, strtod(p->at, NULL));
		p->at += number.n;
	}
	return *ret || expected(p, "@, $, a number, a quoted string or a function of RFC 9535");
}

/* ---- filters ---- */

static struct expression *operand_add(struct parser *p, struct expression *to)
{
	struct expression *e = arena_alloc(p->a, sizeof(*e));

	vec_add(p->a, &to->operands, e);
	return e;
}

static bool nesting_enter(struct parser *p)
{
	return ++p->nesting <= MAX_NESTING || expected(p, "at most 16 nested expressions");
}

/* Returns whether an operand is a call of match() or search(), whose result is true or false. */
static bool operand_is_logical(const struct expression *e)
{
	return e->kind >= EXPRESSION_MATCH;
}

/* Fails unless the expression yields one value, rather than several nodes or a logical result. */
static bool value_check(struct parser *p, const struct expression *e)
{
	return (e->query ? e->query->is_singular : !operand_is_logical(e)) ||
	       expected(p, "a single value before this");
}

static bool arguments_parse(struct parser *p, struct expression *call)
{
	const bool takes_nodes = call->kind == EXPRESSION_COUNT || call->kind == EXPRESSION_VALUE;

	if (!nesting_enter(p))
		return false;
	/* match() and search() take two arguments, and the other functions one. */
	for (int remaining = operand_is_logical(call) ? 2 : 1; remaining > 0; remaining--) {
		const bool is_last = remaining == 1;
		struct expression *e = operand_add(p, call);

		if (!operand_parse(p, e) || (!takes_nodes && !value_check(p, e)))
			return false;
		if (takes_nodes && !e->query)
			return expected(p, "a query before this");
		if (!token_take(p, is_last ? ")" : ","))
			return expected(p, is_last ? "\")\"" : "a second argument");
	}
	p->nesting--;
	return true;
}

static bool operand_parse(struct parser *p, struct expression *ret)
{
	static const char *const functions[] = { [EXPRESSION_LENGTH] = "length(",
		[EXPRESSION_COUNT] = "count(",
		[EXPRESSION_VALUE] = "value(",
		[EXPRESSION_MATCH] = "match(",
		[EXPRESSION_SEARCH] = "search(" };

	if (*p->at == '@' || *p->at == '$') {
		struct jsonpath *query = arena_alloc(p->a, sizeof(*query));

		*ret = (struct expression){ .kind = EXPRESSION_QUERY, .query = query };
		return query_parse(p, query);
	}
	for (ret->kind = EXPRESSION_LENGTH; ret->kind <= EXPRESSION_SEARCH; ret->kind++)
		if (token_take(p, functions[ret->kind]))
			return arguments_parse(p, ret);
	ret->kind = EXPRESSION_LITERAL;
	return literal_parse(p, &ret->literal);
}

/* Consumes a comparison operator and returns its mask of enum order, or 0 if none follows. */
static unsigned int comparison_take(struct parser *p)
{
	static const struct {
		const char *text;
		unsigned int orders;
	} all[] = {
		{ "==", ORDER_EQUAL },
		{ "!=", ORDER_LESS | ORDER_GREATER | ORDER_NONE },
		{ "<=", ORDER_LESS | ORDER_EQUAL },
		{ ">=", ORDER_GREATER | ORDER_EQUAL },
		{ "<", ORDER_LESS },
		{ ">", ORDER_GREATER },
	};

	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		if (token_take(p, all[i].text))
			return all[i].orders;
	return 0;
}

static bool filter_parse(struct parser *p, struct expression *ret)
{
	const bool ok = nesting_enter(p) && junction_parse(p, EXPRESSION_OR, ret);

	p->nesting--;
	return ok;
}

/* Parses a comparison (@.a == 1), a test (@.a) or a filter in parentheses. A test or filter is
 * wrapped in a NOT if "!" precedes it, and otherwise in an AND with one operand. */
static bool condition_parse(struct parser *p, struct expression *ret)
{
	struct expression *left = operand_add(p, ret);
	struct expression *right;

	ret->kind = token_take(p, "!") ? EXPRESSION_NOT : EXPRESSION_AND;
	if (token_take(p, "("))
		return filter_parse(p, left) && (token_take(p, ")") || expected(p, "\")\""));
	if (!operand_parse(p, left))
		return false;
	/* A comparison can be negated only in parentheses. Without a comparison, the operand must
	 * be a test: a query, match() or search(). */
	ret->orders = ret->kind == EXPRESSION_NOT ? 0 : comparison_take(p);
	if (ret->orders == 0)
		return left->query || operand_is_logical(left) || expected(p, "a comparison");
	ret->kind = EXPRESSION_COMPARISON;
	right = operand_add(p, ret);
	return value_check(p, left) && operand_parse(p, right) && value_check(p, right);
}

/* Parses a list of operands that are joined by "||" or by "&&", depending on `kind`. */
static bool junction_parse(struct parser *p, enum expression_kind kind, struct expression *ret)
{
	ret->kind = kind;
	do {
		struct expression *e = operand_add(p, ret);

		/* "&&" binds more tightly, so each operand of an OR is an AND. */
		if (kind == EXPRESSION_OR ? !junction_parse(p, EXPRESSION_AND, e)
					  : !condition_parse(p, e))
			return false;
	} while (token_take(p, kind == EXPRESSION_OR ? "||" : "&&"));
	return true;
}

/* ---- segments ---- */

/* Parses an index or start:end:step. The value `beyond` marks an omitted bound. */
static bool slice_parse(struct parser *p, struct selector *ret)
{
	const int64_t beyond = MAX_INTEGER + 1;

	*ret = (struct selector){
		.kind = SELECTOR_INDEX, .start = beyond, .end = beyond, .step = 1
	};
	if (!integer_parse(p, &ret->start))
		return false;
	if (!token_take(p, ":"))
		return ret->start != beyond ||
		       expected(p, "a quoted name, an index, * or a filter");
	ret->kind = SELECTOR_SLICE;
	if (!integer_parse(p, &ret->end) || (token_take(p, ":") && !integer_parse(p, &ret->step)))
		return false;
	/* An omitted bound means the edge of the array. Bounds are clamped when they are used, so
	 * `beyond` already stands for the upper edge, and only the lower one is set here. */
	if (ret->step >= 0 && ret->start == beyond)
		ret->start = 0;
	if (ret->step < 0 && ret->end == beyond)
		ret->end = -beyond;
	return true;
}

static bool selector_parse(struct parser *p, struct selector *ret)
{
	const struct json *name = NULL;

	if (token_take(p, "*")) {
		ret->kind = SELECTOR_WILDCARD;
		return true;
	}
	if (token_take(p, "?")) {
		struct expression *filter = arena_alloc(p->a, sizeof(*filter));

		*ret = (struct selector){ .kind = SELECTOR_FILTER, .filter = filter };
		return filter_parse(p, filter);
	}
	if (*p->at != '"' && *p->at != '\'')
		return slice_parse(p, ret);
	if (!string_parse(p, &name))
		return false;
	ret->name = json_str(name);
	return true;
}

/* Parses the name or "*" that follows a dot. */
static bool shorthand_parse(struct parser *p, struct selector *ret)
{
	size_t n = 0;

	if (text_take(p, "*")) {
		ret->kind = SELECTOR_WILDCARD;
		return true;
	}
	while (isalnum((unsigned char)p->at[n]) || p->at[n] == '_' ||
		(unsigned char)p->at[n] > 0x7f)
		n++;
	if (n == 0 || number_begins(p) || p->at[n] == '-' || p->at[n] == '/')
		return expected(
			p, "a plain name; write others in brackets, as ['/pets'] or ['200']");
	ret->name = arena_dupn(p->a, p->at, n);
	p->at += n;
	return true;
}

static struct selector *selector_add(struct parser *p, struct query_segment *to)
{
	struct selector *s = arena_alloc(p->a, sizeof(*s));

	vec_add(p->a, &to->selectors, s);
	return s;
}

static bool segment_parse(struct parser *p, struct query_segment *ret)
{
	ret->is_descendant = text_take(p, "..");
	if (!text_take(p, "[")) {
		/* Skip the single dot before the name. A ".." was already consumed. */
		if (!ret->is_descendant)
			p->at++;
		return shorthand_parse(p, selector_add(p, ret));
	}
	do {
		if (!selector_parse(p, selector_add(p, ret)))
			return false;
	} while (token_take(p, ","));
	return text_take(p, "]") || expected(p, "\"]\"");
}

/* Returns whether the segment selects at most one node. */
static bool segment_is_singular(const struct query_segment *s)
{
	if (s->is_descendant || s->selectors.n != 1)
		return false;
	const struct selector *only = s->selectors.at[0];

	return only->kind == SELECTOR_NAME || only->kind == SELECTOR_INDEX;
}

static bool query_parse(struct parser *p, struct jsonpath *ret)
{
	struct query_segment **last = &ret->first;

	ret->is_relative = *p->at++ == '@';
	ret->is_singular = true;
	while (*blanks_skip(p->at) == '.' || *blanks_skip(p->at) == '[') {
		struct query_segment *s = *last = arena_alloc(p->a, sizeof(*s));

		p->at = blanks_skip(p->at);
		if (!segment_parse(p, s))
			return false;
		ret->is_singular &= segment_is_singular(s);
		last = &s->next;
	}
	return true;
}

static bool whole_parse(struct parser *p, struct jsonpath *ret)
{
	if (strlen(p->text) > MAX_TEXT)
		return expected(p, "at most 4096 bytes");
	if (*p->at != '$')
		return expected(p, "\"$\"");
	return query_parse(p, ret) && (!*p->at || expected(p, "\".\", \"[\" or the end"));
}

const struct jsonpath *jsonpath_parse(struct arena *a, const char *text, struct err *err)
{
	struct parser p = { .a = a, .text = text, .at = text, .err = err };
	struct jsonpath *path = arena_alloc(a, sizeof(*path));

	return whole_parse(&p, path) ? path : NULL;
}
