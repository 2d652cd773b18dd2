/* Validates a request's path, query, header and cookie parameters against the OpenAPI document.
 *
 * The query, headers and cookies are split into name=value pairs. Each declared parameter first
 * claims the pairs with its name, and is then decoded and checked against its schema. A budget of
 * steps limits the CPU time for one request. */
#include "gateway/core/validate/parameter.h"

#include "gateway/core/auth/place.h"
#include "gateway/core/contract/field.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	/* For all parameters of a request, which are validated on the event loop. */
	MAX_STEPS = 300 * 1000,
	MAX_COOKIE_BYTES = 2 * 1024 * 1024,
};

const char *const parameter_in_names[PARAMETER_IN_COUNT] = {
	[PARAMETER_IN_PATH] = "path",
	[PARAMETER_IN_QUERY] = "query",
	[PARAMETER_IN_QUERYSTRING] = "querystring",
	[PARAMETER_IN_HEADER] = "header",
	[PARAMETER_IN_COOKIE] = "cookie",
	[PARAMETER_IN_FORM] = "formData",
	[PARAMETER_IN_BODY] = "body",
};

bool parameter_finish(struct loader *l, void *object)
{
	struct contract_parameter *p = object;

	if (p->in >= PARAMETER_IN_FORM)
		return field_bad(l, "in", "path, query, querystring, header or cookie");
	if (p->n_parts > 0 && p->in != PARAMETER_IN_PATH)
		return field_bad(l, "parts", "0 outside the path");
	p->field = (struct style_field){
		.name = span_of(p->in == PARAMETER_IN_HEADER ? str_lower(l->a, p->name) : p->name),
		.style = p->style,
		.explode = p->explode,
		.allows_empty = p->allows_empty,
		.schema = p->schema == SIZE_MAX ? NULL : l->c->schemas[p->schema].compiled,
	};
	p->place = p->in == PARAMETER_IN_QUERYSTRING
			   ? "query"
			   : arena_printf(l->a, "%s %s", parameter_in_names[p->in], p->name);
	return true;
}

/* ---- the pairs of a request ---- */

/* One attempt to read a request. */
struct attempt {
	const struct decision *decision;
	struct decoder decoder;
	struct pairs pairs[PARAMETER_IN_COUNT];
	unsigned int parsed;	 /* a bit for each entry of `pairs` that is filled */
	bool is_greedy;		 /* "{name}.{ext}" splits "a.b.c" at the last dot, not the first */
	bool has_shared_segment; /* a segment has several parameters, so is_greedy matters */
	struct vec repeated_lists; /* for the verdict */
};

static struct pairs headers_parse(const struct decision *decision)
{
	const struct core_request *r = decision->request;
	struct pairs all = { 0 };

	if (r->headers)
		r->headers(r->arg, decision->a, &all);
	return all;
}

static struct span cookies_join(struct arena *a, struct pairs headers)
{
	struct str s;

	str_init(&s, a, MAX_COOKIE_BYTES);
	for (const struct pair *h = headers.at; h < headers.at + headers.n; h++)
		if (span_is(h->name, "cookie")) {
			str_addn(&s, h->value.at, h->value.n);
			str_addc(&s, ';');
		}
	return (struct span){ s.ptr, s.len };
}

/* Marks the pairs that carry an API key or a token, so that an object that collects all undeclared
 * pairs does not take them. */
static void keys_claim(struct attempt *t, enum key_place in, struct pairs pairs)
{
	const struct decision *decision = t->decision;
	const struct api_operation o = { decision->verdict->api, decision->verdict->operation };
	const char *name;

	for (size_t at = 0; (name = place_name_next(decision->core->contract, o, in, &at));)
		field_claim(&t->decoder, pairs, &(struct style_field){ .name = span_of(name) });
}

/* Returns the request's pairs in one location, and parses them on first use. */
static struct pairs pairs_get(struct attempt *t, enum parameter_in in)
{
	const struct decision *decision = t->decision;
	struct pairs *pairs = &t->pairs[in];
	bool ok = true;

	if (t->parsed & 1U << in)
		return *pairs;
	t->parsed |= 1U << in;
	if (in == PARAMETER_IN_HEADER) {
		*pairs = headers_parse(decision);
	} else if (in == PARAMETER_IN_QUERY) {
		ok = pairs_parse(
			decision->a, span_from(decision->target.query, 1), ESCAPING_FORM, pairs);
		keys_claim(t, KEY_IN_QUERY, *pairs);
	} else if (in == PARAMETER_IN_COOKIE) {
		ok = pairs_parse(decision->a, cookies_join(decision->a, headers_parse(decision)),
			ESCAPING_COOKIE, pairs);
		keys_claim(t, KEY_IN_COOKIE, *pairs);
	}
	if (!ok)
		violations_add(decision->a, t->decoder.violations,
			(struct violation){
				parameter_in_names[in], "limit", "has too many parts" });
	return *pairs;
}

/* ---- parameters ---- */

static struct span path_capture(struct attempt *t, const struct contract_parameter *p)
{
	const struct route_capture c =
		route_capture(&t->decision->route, p->segment, p->slot, t->is_greedy);

	t->has_shared_segment |= c.shares_segment;
	t->decoder.escaping = ESCAPING_PATH;
	return c.sent;
}

/* Returns whether the text is a valid value for p, which is NULL if the document does not declare
 * it. */
static bool part_is_valid(struct decoder *d, const struct contract_parameter *p, struct span text)
{
	const struct schema_options options = decoder_options(d);
	struct value v;

	return !p || !p->field.schema ||
	       (segment_decode(d, text, &p->field, &v) &&
		       schema_validate(d->a, p->field.schema, &v, &options, NULL) == SCHEMA_VALID);
}

/* Returns whether some split of the text gives each of the n parameters a valid value. */
static bool parts_are_valid(struct decoder *d, const struct contract_parameter *const *parts,
	size_t n, struct span text)
{
	if (n == 1)
		return part_is_valid(d, *parts, text);
	/* Try each length for the first parameter, longest first, while steps are left. */
	for (size_t i = text.n + 1; i-- > 0 && decoder_spend(d, 1);)
		if (parts_are_valid(d, parts + 1, n - 1, span_from(text, i)) &&
			part_is_valid(d, *parts, (struct span){ text.at, i }))
			return true;
	return false;
}

/* Validates parameters that share a slot, as in "{id}{suffix}". The call for the first of them
 * validates all, and the other calls do nothing. */
static void adjacent_validate(struct attempt *t, const struct contract_parameter *p,
	const struct contract_parameter *first, const struct contract_parameter *end)
{
	const struct contract_parameter *parts[PARAMETERS_MAX_ADJACENT] = { 0 };
	struct decoder *d = &t->decoder;
	struct violations *found = d->violations;
	struct violations discarded = { 0 };
	const char *place = "path ";
	bool ok;

	for (const struct contract_parameter *q = first; q < end; q++) {
		if (q->n_parts == 0 || q->segment != p->segment || q->slot != p->slot)
			continue;
		if (q < p)
			return; /* the call for q has validated this slot */
		parts[q->part] = q;
	}
	/* Discard the violations of the splits that are only tried. */
	d->violations = &discarded;
	ok = parts_are_valid(d, parts, p->n_parts, path_capture(t, p));
	d->violations = found;
	d->problem = NULL;
	if (ok || d->steps < 0)
		return;
	for (size_t i = 0; i < p->n_parts; i++)
		place = arena_printf(d->a, "%s{%s}", place, parts[i] ? parts[i]->name : "");
	violations_add(d->a, found,
		(struct violation){ place, "style", "must have a valid value for each parameter" });
}

static enum field_state querystring_decode(
	struct attempt *t, const struct contract_parameter *p, struct value *ret)
{
	const struct span query = span_from(t->decision->target.query, 1);
	struct decoder *d = &t->decoder;

	if (query.n == 0)
		return FIELD_ABSENT;
	d->escaping = ESCAPING_PATH;
	if (p->style == STYLE_FORM ? form_decode(d, query, p->field.schema, NULL, 0, ret)
				   : segment_decode(d, query, &p->field, ret))
		return FIELD_FOUND;
	return FIELD_MALFORMED;
}

static enum field_state parameter_decode(
	struct attempt *t, const struct contract_parameter *p, struct value *ret)
{
	struct decoder *d = &t->decoder;

	if (p->in == PARAMETER_IN_PATH)
		return segment_decode(d, path_capture(t, p), &p->field, ret) ? FIELD_FOUND
									     : FIELD_MALFORMED;
	if (p->in == PARAMETER_IN_QUERYSTRING)
		return querystring_decode(t, p, ret);
	if (p->in == PARAMETER_IN_COOKIE)
		d->escaping = p->style == STYLE_COOKIE ? ESCAPING_NONE : ESCAPING_COOKIE;
	else
		d->escaping = p->in == PARAMETER_IN_QUERY ? ESCAPING_FORM : ESCAPING_HEADER;
	return field_decode(d, t->pairs[p->in], &p->field, ret);
}

/* Returns whether an absent parameter is a valid empty object. Clients send nothing for an exploded
 * object without members, such as springdoc's Pageable. */
static bool absence_is_empty_object(struct decoder *d, const struct contract_parameter *p)
{
	const struct schema_options options = { .steps = &d->steps };
	const struct value empty = value_object(NULL, 0);

	return p->in == PARAMETER_IN_QUERY && (p->explode || p->style == STYLE_DEEP_OBJECT) &&
	       shapes_of(p->field.schema) == VALUE_OBJECT &&
	       schema_validate(d->a, p->field.schema, &empty, &options, NULL) == SCHEMA_VALID;
}

/* Returns how many items of a list such as "ids=1&ids=2" were sent, or 0 for any other value. */
static size_t exploded_items_count(const struct contract_parameter *p, const struct value *v)
{
	const bool is_exploded =
		p->explode && p->style == STYLE_FORM && p->in != PARAMETER_IN_QUERYSTRING;

	return is_exploded && v->type == VALUE_ARRAY ? v->n : 0;
}

/* Validates an exploded list with one item. If commas explain why the item is invalid, the
 * violation names `explode`, so that `learn` corrects the style and keeps the items' checks. */
static void single_item_validate(
	struct attempt *t, const struct contract_parameter *p, const struct value *v)
{
	struct decoder *d = &t->decoder;
	struct violations *all = d->violations;
	struct violations as_item = { 0 }, as_list = { 0 };
	struct style_field unexploded = p->field;
	bool is_list = false;
	struct value list;

	d->violations = &as_item;
	decoder_validate(d, p->field.schema, v, p->place);
	d->violations = &as_list;
	unexploded.explode = false;
	if (as_item.n > 0 && field_decode(d, t->pairs[p->in], &unexploded, &list) == FIELD_FOUND &&
		list.type == VALUE_ARRAY && list.n > 1) {
		decoder_validate(d, p->field.schema, &list, p->place);
		/* Free text may contain a comma, but numbers and the words of an enum do not. */
		is_list = as_list.n == 0 || str_eq(as_item.at[0].rule, "type") ||
			  str_eq(as_item.at[0].rule, "enum");
	}
	d->violations = all;
	d->problem = NULL;
	if (is_list)
		violations_add(d->a, all,
			(struct violation){ p->place, "explode",
				"must be repeated for each item instead of having commas" });
	violations_add_all(d->a, all, is_list ? &as_list : &as_item);
}

static void parameter_validate(struct attempt *t, const struct contract_parameter *p)
{
	struct decoder *d = &t->decoder;
	enum field_state state;
	struct value value;
	size_t n_items;

	d->place = p->place;
	state = parameter_decode(t, p, &value);
	if (state == FIELD_MALFORMED)
		decoder_report(d, p->place);
	n_items = state == FIELD_FOUND ? exploded_items_count(p, &value) : 0;
	if (n_items > 1)
		vec_add(d->a, &t->repeated_lists, arena_dup(d->a, p->place));
	if (n_items == 1)
		single_item_validate(t, p, &value);
	else if (state == FIELD_FOUND || state == FIELD_MISSPELT)
		decoder_validate(d, p->field.schema, &value, p->place);
	/* A misspelt name, such as "Seats" for "seats", is read by some backends and ignored by
	 * others. Its value must therefore be valid, but does not satisfy `required`. */
	if (p->required && (state == FIELD_MISSPELT ||
				   (state == FIELD_ABSENT && !absence_is_empty_object(d, p))))
		violations_add(d->a, d->violations,
			(struct violation){ p->place, "required", "is required" });
}

static void variant_validate(struct attempt *t, const struct contract_parameter *first,
	const struct contract_parameter *end, struct violations *ret)
{
	struct decoder *d = &t->decoder;

	t->parsed = 0; /* parse again, to drop the claims of the previous variant */
	d->violations = ret;
	/* All parameters claim their pairs first, so that none takes a pair of another. */
	for (const struct contract_parameter *p = first; p < end; p++)
		if (p->in != PARAMETER_IN_PATH && p->in != PARAMETER_IN_QUERYSTRING)
			field_claim(d, pairs_get(t, p->in), &p->field);
	for (const struct contract_parameter *p = first; p < end && d->steps >= 0; p++)
		if (p->n_parts > 0)
			adjacent_validate(t, p, first, end);
		else
			parameter_validate(t, p);
	/* Running out of steps is a violation, because some parameters may be unchecked. */
	if (!decoder_spend(d, 1) && ret->n == 0)
		decoder_report(d, "parameters");
}

/* Validates each variant, which is an alternative list of the operation's parameters. Returns the
 * violations of the variant that has the fewest. */
static struct violations variants_validate(struct attempt *t, const struct contract_operation *op)
{
	const struct contract_parameter *list_end = op->parameters + op->n_parameters;
	struct violations best = { 0 };

	for (const struct contract_parameter *first = op->parameters, *end = first;
		first < list_end; first = end) {
		struct violations found = { 0 };

		while (end < list_end && end->variant == first->variant)
			end++;
		variant_validate(t, first, end, &found);
		if (first == op->parameters || found.n < best.n)
			best = found;
		if (best.n == 0 || t->decoder.steps < 0)
			break;
	}
	return best;
}

/* Returns the violations of the request's parameters. A segment such as "{name}.{ext}" can be split
 * in several ways, so a greedy split is tried if the first attempt fails. */
static struct violations parameters_validate(const struct decision *decision)
{
	struct verdict *v = decision->verdict;
	const bool allows_read_only = read_only_is_allowed(v->operation);
	struct attempt t = { .decision = decision,
		.decoder = { .a = decision->a,
			.steps = MAX_STEPS,
			.is_parameter = true,
			.allows_read_only = allows_read_only } };
	const struct violations found = variants_validate(&t, v->operation);

	if (v->operation->applied_validation.requests != VALIDATION_ENFORCE)
		v->repeated_lists = t.repeated_lists;
	t.is_greedy = true;
	if (found.n > 0 && t.has_shared_segment && variants_validate(&t, v->operation).n == 0)
		return (struct violations){ 0 };
	return found;
}

bool parameters_are_admitted(struct decision *decision)
{
	struct violations found = parameters_validate(decision);
	struct verdict *v = decision->verdict;

	if (found.n == 0)
		return true;
	if (v->operation->applied_validation.requests != VALIDATION_ENFORCE) {
		violations_add_all(decision->a, &v->violations, &found);
		v->is_only_reported = v->refusal == REFUSAL_NONE;
		return true;
	}
	/* The refusal lists the violations of the parameters first, and then those of the body. */
	violations_add_all(decision->a, &found, &v->violations);
	v->violations = found;
	fault_describe(
		decision->a, REFUSAL_PARAMETER_INVALID, violations_text(decision->a, &found), v);
	return false;
}
