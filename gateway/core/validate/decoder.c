/* Converts the text of a parameter or form field into a typed value, guided by its schema. An
 * ambiguous text has several readings, and the first one that satisfies the schema is chosen. A
 * schema's shapes are the types that are worth trying, as a bit mask.
 *
 * All work is charged to a budget of steps, roughly in proportion to its CPU time, so that no
 * request can stall the gateway. */
#include "gateway/core/validate/decoder.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"

#define TOO_COSTLY "takes too many steps to validate"

bool decoder_fail(struct decoder *d, const char *problem)
{
	d->problem = problem;
	return false;
}

void decoder_report(struct decoder *d, const char *place)
{
	if (d->problem)
		violations_add(d->a, d->violations,
			d->steps < 0 ? (struct violation){ place, "limit", TOO_COSTLY }
				     : (struct violation){ place, "style", d->problem });
	d->problem = NULL;
}

bool decoder_spend(struct decoder *d, size_t steps)
{
	d->steps -= (int64_t)steps;
	return d->steps >= 0 || decoder_fail(d, TOO_COSTLY);
}

void decoder_validate(
	struct decoder *d, const struct schema *s, const struct value *v, const char *place)
{
	struct schema_options options = decoder_options(d);

	options.place = place;
	if (s)
		(void)schema_validate(d->a, s, v, &options, d->violations);
}

/* ---- readings: the possible meanings of a text, such as the number 5 and the string "5" ---- */

static bool value_is_valid(struct decoder *d, const struct schema *s, const struct value *v)
{
	const struct schema_options options = decoder_options(d);

	return !s || schema_validate(d->a, s, v, &options, NULL) == SCHEMA_VALID;
}

/* Validation is put off until a second reading arrives, because most texts have only one. */
void readings_add(struct decoder *d, struct readings *r, struct value v)
{
	if (r->n == 1)
		r->is_valid = value_is_valid(d, r->schema, &r->best);
	/* Keep the first valid reading or, if none is valid, the first one. */
	if (r->n++ == 0) {
		r->best = v;
	} else if (!r->is_valid && value_is_valid(d, r->schema, &v)) {
		r->best = v;
		r->is_valid = true;
	}
}

unsigned int shapes_of(const struct schema *s)
{
	const unsigned int types = s ? schema_types(s) : VALUE_STRING;

	/* If the schema allows nothing but null, other texts are read as strings. */
	if (types == VALUE_NULL || types == 0)
		return VALUE_STRING | VALUE_NULL;
	if (types != VALUE_ANY)
		return types;
	/* Without a type, infer the shape from the keywords for items or members. */
	if (schema_item(s, 0))
		return VALUE_ARRAY;
	return schema_has_members(s) ? VALUE_OBJECT : VALUE_ANY;
}

/* ---- scalars ---- */

static bool text_decode(
	struct decoder *d, struct span text, enum escaping escaping, struct span *ret)
{
	return decoder_spend(d, 1 + text.n / 8) &&
	       (text_unescape(d->a, text, escaping, ret) ||
		       decoder_fail(d, "must have two hex digits after each %"));
}

/* Parses a number. Leading zeros are allowed, as in the month "05". "1e3" does not count as an
 * integer, because a backend's parser may stop at the e. */
static bool number_read(struct span text, unsigned int types, struct value *ret)
{
	while (text.n > 1 && text.at[0] == '0' && text.at[1] >= '0' && text.at[1] <= '9')
		text = span_from(text, 1);
	if (!value_number(text, ret))
		return false;
	ret->is_plain = true;
	for (size_t i = 0; i < text.n; i++)
		if (text.at[i] == '.' || text.at[i] == 'e' || text.at[i] == 'E')
			ret->is_plain = false;
	/* Without VALUE_NUMBER, the schema allows only integers. */
	return ret->is_plain || (types & VALUE_NUMBER);
}

/* Parses a number, a boolean or null, as far as `types` allows. If strings are allowed, "" and
 * "null" are not null, since a backend would read them as strings. */
static bool literal_read(struct span text, unsigned int types, struct value *ret)
{
	if ((types & (VALUE_NUMBER | VALUE_INTEGER)) && number_read(text, types, ret))
		return true;
	if ((types & VALUE_BOOLEAN) &&
		(span_is_nocase(text, "true") || span_is_nocase(text, "false"))) {
		*ret = value_boolean(text.n == strlen("true"));
		return true;
	}
	*ret = value_null();
	return (types & VALUE_NULL) && !(types & VALUE_STRING) &&
	       (text.n == 0 || span_is(text, "null"));
}

static bool string_read(struct decoder *d, struct span text, struct value *ret)
{
	return value_string(text, ret) || decoder_fail(d, "must be UTF-8");
}

static bool scalar_read(
	struct decoder *d, struct span text, const struct schema *s, struct value *ret)
{
	const unsigned int types = s ? schema_types(s) : VALUE_STRING;
	struct readings r = { .schema = s };

	if (!literal_read(text, types, ret))
		return string_read(d, text, ret);
	readings_add(d, &r, *ret);
	if ((types & VALUE_STRING) && value_string(text, ret))
		readings_add(d, &r, *ret);
	*ret = r.best;
	return true;
}

static bool json_read(struct decoder *d, struct span text, struct value *ret)
{
	struct err err;

	return value_parse(d->a, text, ret, &err) || decoder_fail(d, arena_dup(d->a, err.msg));
}

static bool text_opens_json(struct span text)
{
	while (text.n > 0 && text.at[0] && strchr(" \t\r\n", text.at[0]))
		text = span_from(text, 1);
	return text.n > 0 && (text.at[0] == '{' || text.at[0] == '[');
}

/* Decodes one item or member. It is parsed as JSON if it begins like JSON, and the schema allows an
 * object or an array but no string. */
static bool part_read(struct decoder *d, struct span text, enum escaping escaping,
	const struct schema *s, struct value *ret)
{
	if (!text_decode(d, text, escaping, &text))
		return false;
	if (text_opens_json(text) && (shapes_of(s) & (VALUE_OBJECT | VALUE_ARRAY)) &&
		!(shapes_of(s) & VALUE_STRING))
		return json_read(d, text, ret);
	return scalar_read(d, text, s, ret);
}

bool scalar_decode(struct decoder *d, struct span text, const struct schema *s, struct value *ret)
{
	return text_decode(d, text, d->escaping, &text) && scalar_read(d, text, s, ret);
}

bool json_decode(struct decoder *d, struct span text, struct value *ret)
{
	return text_decode(d, text, d->escaping, &text) && json_read(d, text, ret);
}

bool part_decode(struct decoder *d, struct span text, const struct schema *s, struct value *ret)
{
	return part_read(d, text, d->escaping, s, ret);
}

/* ---- lists ---- */

struct list {
	struct span text;
	enum escaping escaping; /* how the pieces between the delimiters are escaped */
	char delimiter;
	bool has_equals; /* members are written as "x=1,y=2" rather than "x,1,y,2" */
};

static size_t pieces_count(const struct list *l)
{
	/* A text that is not empty has one more piece than it has delimiters. */
	size_t n = l->text.n > 0 ? 1 : 0;

	for (size_t i = 0; i < l->text.n; i++)
		n += l->text.at[i] == l->delimiter;
	return n;
}

static struct span piece_take(struct span *rest, char delimiter)
{
	const struct span piece = span_before(*rest, delimiter);

	*rest = span_from(*rest, piece.n + 1);
	return piece;
}

static bool items_read(
	struct decoder *d, struct list l, size_t n, const struct schema *s, struct value *ret)
{
	struct value *items = arena_alloc(d->a, n * sizeof(*items));

	for (size_t i = 0; i < n; i++)
		if (!part_read(d, piece_take(&l.text, l.delimiter), l.escaping,
			    s ? schema_item(s, i) : NULL, &items[i]))
			return false;
	*ret = value_array(items, n);
	return true;
}

static bool member_read(
	struct decoder *d, struct list *l, const struct schema *s, struct value_member *ret)
{
	struct span name = piece_take(&l->text, l->delimiter);
	struct span value = name;

	if (l->has_equals)
		name = piece_take(&value, '=');
	else
		value = piece_take(&l->text, l->delimiter);
	return text_decode(d, name, l->escaping, &name) && string_read(d, name, &ret->name) &&
	       part_read(d, value, l->escaping, schema_member(s, name), &ret->value);
}

static bool members_read(
	struct decoder *d, struct list l, size_t n, const struct schema *s, struct value *ret)
{
	struct value_member *members = arena_alloc(d->a, n * sizeof(*members));

	if (!l.has_equals && n % 2 != 0)
		return decoder_fail(d, "must have a value after each name");
	/* A member takes one piece in "x=1,y=2", and two pieces in "x,1,y,2". */
	if (!l.has_equals)
		n /= 2;
	for (size_t i = 0; i < n; i++) {
		/* The steps pay for the comparison with the i earlier names. */
		if (!member_read(d, &l, s, &members[i]) || !decoder_spend(d, i / 4))
			return false;
		for (size_t k = 0; k < i; k++)
			if (members[k].name.n == members[i].name.n &&
				memcmp(members[k].name.text, members[i].name.text,
					members[i].name.n) == 0)
				return decoder_fail(d, "must have each name once");
	}
	*ret = value_object(members, n);
	return true;
}

/* Adds the readings of a delimited text as an array and as an object. An empty text can mean both
 * [] and [""]. */
static void list_readings_add(struct decoder *d, struct list l, struct readings *r)
{
	const unsigned int shapes = shapes_of(r->schema);
	const size_t n = pieces_count(&l);
	struct value v;

	if (!decoder_spend(d, n))
		return;
	if ((shapes & VALUE_ARRAY) && items_read(d, l, n, r->schema, &v))
		readings_add(d, r, v);
	if ((shapes & VALUE_ARRAY) && n == 0 && items_read(d, l, 1, r->schema, &v))
		readings_add(d, r, v);
	if ((shapes & VALUE_OBJECT) && members_read(d, l, n, r->schema, &v))
		readings_add(d, r, v);
}

/* In RFC 6570, "a%2Cb" is one item that contains a comma. Many clients also escape the commas
 * between items, so two items are tried as a second reading. The delimiters space, tab and "|" are
 * always escaped. */
bool list_decode(struct decoder *d, struct span text, char delimiter, bool has_equals,
	const struct schema *s, struct value *ret)
{
	const unsigned int shapes = shapes_of(s);
	const bool may_be_unescaped = delimiter == ',' || delimiter == '.';
	const struct list sent = { text, d->escaping, delimiter, has_equals };
	struct list decoded = { text, ESCAPING_NONE, delimiter, has_equals };
	struct readings r = { .schema = s };

	if (!text_decode(d, text, d->escaping, &decoded.text))
		return false;
	if (!(shapes & (VALUE_ARRAY | VALUE_OBJECT)))
		return scalar_read(d, decoded.text, s, ret);
	if ((shapes & VALUE_SCALAR & ~(unsigned int)VALUE_NULL) &&
		scalar_read(d, decoded.text, s, ret))
		readings_add(d, &r, *ret);
	/* Split the text as it was sent. Split the decoded text if all delimiters were escaped. */
	if (may_be_unescaped)
		list_readings_add(d, sent, &r);
	if (!may_be_unescaped || (pieces_count(&sent) == 1 && pieces_count(&decoded) > 1))
		list_readings_add(d, decoded, &r);
	/* Finally, "" and "null" may also mean null. */
	if (r.n > 0 && literal_read(decoded.text, shapes & (VALUE_NULL | VALUE_STRING), ret))
		readings_add(d, &r, *ret);
	*ret = r.best;
	return r.n > 0;
}
