/* Decodes parameters and form fields from name=value pairs, according to OpenAPI's `style` and
 * `explode`. A value may be in one pair ("id=3,4"), in repeated pairs ("id=3&id=4"), under keys in
 * brackets ("p[x]=3"), or spread over pairs that are named after its members ("x=3&y=4").
 *
 * There are two passes. First, each field claims the pairs with its exact name. Then it is decoded
 * from those, and from unclaimed pairs that a backend might mistake for it, such as "ID". So a
 * "claimed" pair is reserved by the first pass, and a "used" one became part of a value in the
 * second.
 *
 * Some backends also split at ";". For them, "a=1;id=2" contains "id=2", which is a "shadow" pair.
 *
 * shapes_of gives the types that a schema expects. If the text has several possible readings,
 * readings_add keeps the first valid one. decoder_spend charges the work to a budget that limits
 * CPU time. */
#include "gateway/core/validate/style.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

#define SENT_TWICE "must be sent once"

enum {
	MAX_KEYS = 16,	  /* a[b][c] has two */
	MEMBER_DEPTH = 1, /* from this depth on, tree_decode accepts a value written as JSON */
	COPY_STEPS_PER_PAIR = 4, /* the estimated cost of pairs_unclaimed */
	MAX_JOINED = 2 * 1024 * 1024,
};

const char *const style_names[STYLE_COUNT] = {
	[STYLE_SIMPLE] = "simple",
	[STYLE_FORM] = "form",
	[STYLE_MATRIX] = "matrix",
	[STYLE_LABEL] = "label",
	[STYLE_SPACE_DELIMITED] = "spaceDelimited",
	[STYLE_PIPE_DELIMITED] = "pipeDelimited",
	[STYLE_TAB_DELIMITED] = "tabDelimited",
	[STYLE_DEEP_OBJECT] = "deepObject",
	[STYLE_COOKIE] = "cookie",
	[STYLE_JSON] = "json",
};

/* One of the name=value pairs that make up a value, in a linked list. */
struct occurrence {
	struct span keys; /* the rest of the name: "[b][c]" */
	struct span value;
	struct occurrence *next;
};

static bool spans_are_equal(struct span x, struct span y)
{
	return x.n == y.n && (x.n == 0 || memcmp(x.at, y.at, x.n) == 0);
}

static size_t occurrences_count(const struct occurrence *o)
{
	size_t n = 0;

	for (; o; o = o->next)
		n++;
	return n;
}

/* Estimates the steps that it takes to search the pairs for one name. */
static size_t search_cost(struct pairs pairs)
{
	return pairs.n / 2;
}

/* ---- repeated names, and keys in brackets ---- */

static bool items_decode(
	struct decoder *d, const struct occurrence *o, const struct schema *s, struct value *ret)
{
	struct value *items = arena_alloc(d->a, occurrences_count(o) * sizeof(*items));
	size_t n = 0;

	for (; o; o = o->next, n++)
		if (!part_decode(d, o->value, s ? schema_item(s, n) : NULL, &items[n]))
			return false;
	*ret = value_array(items, n);
	return true;
}

/* Decodes a name that may be repeated, as in "id=3&id=4". With allows_json, an object may be
 * written as JSON. */
static bool repeated_decode(struct decoder *d, const struct occurrence *o, const struct schema *s,
	bool allows_json, struct value *ret)
{
	const unsigned int shapes = s ? shapes_of(s) : VALUE_ANY;
	const bool is_only_array = (shapes & ~(unsigned int)VALUE_NULL) == VALUE_ARRAY;
	bool (*const one_decode)(struct decoder *, struct span, const struct schema *,
		struct value *) = allows_json ? part_decode : scalar_decode;
	struct readings r = { .schema = s };

	if (!(shapes & VALUE_ARRAY))
		return o->next ? decoder_fail(d, SENT_TWICE) : one_decode(d, o->value, s, ret);
	/* A single pair may be the whole value, or the only item of an array. The first valid
	 * reading wins, so the whole value is tried first unless only an array is expected. */
	if (!o->next && !is_only_array && one_decode(d, o->value, s, ret))
		readings_add(d, &r, *ret);
	if (items_decode(d, o, s, ret))
		readings_add(d, &r, *ret);
	/* If only an array is expected, the whole value is tried second: the pair may be that array
	 * as JSON, or null. */
	if (!o->next && is_only_array && r.n > 0 && (allows_json || (shapes & VALUE_NULL)) &&
		one_decode(d, o->value, s, ret))
		readings_add(d, &r, *ret);
	/* "id=" may also mean an empty array. */
	if (!o->next && o->value.n == 0)
		readings_add(d, &r, value_array(NULL, 0));
	*ret = r.best;
	return r.n > 0;
}

/* Returns the first key, "b" for "[b][c]". Its `at` is NULL if the text does not begin with a
 * key. */
static struct span key_first(struct span keys)
{
	const struct span key = span_before(span_from(keys, 1), ']');

	return keys.n >= key.n + 2 && keys.at[0] == '[' ? key : (struct span){ 0 };
}

static bool key_is_index(struct span key)
{
	for (size_t i = 0; i < key.n; i++)
		if (key.at[i] < '0' || key.at[i] > '9')
			return false;
	return true;
}

/* Moves the occurrences with that first key out of *list, and removes the key from them. Each "[]"
 * is an item of its own. */
static struct occurrence *group_take(struct occurrence **list, struct span key, bool is_array)
{
	struct occurrence *group = NULL;
	struct occurrence **last = &group;

	while (*list) {
		struct occurrence *o = *list;

		if (!spans_are_equal(key_first(o->keys), key)) {
			list = &o->next;
			continue;
		}
		*list = o->next;
		*o = (struct occurrence){ span_from(o->keys, key.n + 2), o->value, NULL };
		*last = o;
		last = &o->next;
		if (is_array && key.n == 0)
			break;
	}
	return group;
}

static bool tree_decode(struct decoder *d, struct occurrence *o, const struct schema *s, int depth,
	struct value *ret);

/* Groups the occurrences by their first key, and decodes each group as one item or member. */
static bool children_decode(struct decoder *d, struct occurrence *o, const struct schema *s,
	bool is_array, int depth, struct value *ret)
{
	const size_t n_occurrences = occurrences_count(o);
	struct value_member *members = arena_alloc(d->a, n_occurrences * sizeof(*members));
	struct value *items = arena_alloc(d->a, n_occurrences * sizeof(*items));
	size_t n = 0;

	for (; o; n++) {
		const struct span key = key_first(o->keys);
		const struct schema *part = NULL;

		/* Charge for group_take, which scans the rest of the list unless the key is an
		 * array's "[]". */
		if (!decoder_spend(d, is_array && key.n == 0 ? 1 : n_occurrences - n))
			return false;
		if (!value_string(key, &members[n].name))
			return decoder_fail(d, "must be UTF-8");
		if (s)
			part = is_array ? schema_item(s, n) : schema_member(s, key);
		if (!tree_decode(d, group_take(&o, key, is_array), part, depth + 1, &items[n]))
			return false;
		members[n].value = items[n];
	}
	*ret = is_array ? value_array(items, n) : value_object(members, n);
	return true;
}

/* Decodes pairs with keys in brackets, such as "near[row]=4&near[tags][]=a", into nested values.
 * `depth` is the level of nesting. A nested value may also be written as JSON. */
static bool tree_decode(struct decoder *d, struct occurrence *o, const struct schema *s, int depth,
	struct value *ret)
{
	const bool has_keys = o->keys.n > 0;
	bool is_array = !s || (shapes_of(s) & VALUE_ARRAY);

	for (const struct occurrence *one = o; one; one = one->next) {
		if (has_keys != (one->keys.n > 0))
			return decoder_fail(d, "must not be sent both with and without brackets");
		if (has_keys && !key_first(one->keys).at)
			return decoder_fail(d, "must have its keys in brackets");
		/* The value is an array only if each first key is a number or empty. */
		is_array = is_array && has_keys && key_is_index(key_first(one->keys));
	}
	if (!has_keys)
		return repeated_decode(d, o, s, depth >= MEMBER_DEPTH, ret);
	if (depth >= MAX_KEYS)
		return decoder_fail(d, "is nested too deeply");
	return children_decode(d, o, s, is_array, depth, ret);
}

/* ---- one field under its own name ---- */

static bool field_allows_keys(const struct style_field *f)
{
	return f->style == STYLE_DEEP_OBJECT || f->style == STYLE_UNKNOWN;
}

/* Returns whether the pair has exactly the field's name. `keys` is the end of the pair's name, such
 * as "[x]" in "p[x]". */
static bool pair_is_spelt_as(const struct pair *p, struct span keys, const struct style_field *f)
{
	return !p->is_shadow && (keys.n == 0 || field_allows_keys(f)) &&
	       spans_are_equal((struct span){ p->name.at, p->name.n - keys.n }, f->name);
}

/* Marks the pairs that have exactly the field's name, so that no other field takes them. */
static void name_claim(struct pairs pairs, const struct style_field *f)
{
	struct span keys;

	for (struct pair *p = pairs.at; p < pairs.at + pairs.n; p++)
		if (name_may_mean(p->name, f->name, &keys) && pair_is_spelt_as(p, keys, f))
			p->is_claimed = true;
}

/* Returns the pairs that a backend might read as this field, including other spellings of its name
 * that no field has claimed. Sets *ret_has_exact_name if a pair has the documented spelling. */
static struct occurrence *occurrences_find(struct decoder *d, struct pairs pairs,
	const struct style_field *f, bool *ret_has_exact_name)
{
	struct occurrence *first = NULL;
	struct occurrence **last = &first;
	struct span keys;

	*ret_has_exact_name = false;
	for (struct pair *p = pairs.at; p < pairs.at + pairs.n; p++) {
		if (!name_may_mean(p->name, f->name, &keys))
			continue;
		if (pair_is_spelt_as(p, keys, f)) {
			p->is_used = true;
			*ret_has_exact_name = true;
		} else if (p->is_claimed) {
			continue;
		}
		*last = arena_alloc(d->a, sizeof(**last));
		**last = (struct occurrence){ keys, p->value, NULL };
		last = &(*last)->next;
	}
	return first;
}

static char delimiter_of(enum parameter_style style)
{
	if (style == STYLE_SPACE_DELIMITED)
		return ' ';
	if (style == STYLE_TAB_DELIMITED)
		return '\t';
	return style == STYLE_PIPE_DELIMITED ? '|' : ',';
}

/* Joins the lines of a repeated header into one list (RFC 9110, section 5.3). */
static void lines_join(struct arena *a, struct occurrence *o)
{
	struct str s;

	str_init(&s, a, MAX_JOINED);
	str_addn(&s, o->value.at, o->value.n);
	for (const struct occurrence *line = o->next; line; line = line->next) {
		str_add(&s, ",");
		str_addn(&s, line->value.at, line->value.n);
	}
	*o = (struct occurrence){ o->keys, { s.ptr, s.len }, NULL };
}

/* Decodes a field from all pairs that have its name. A style that puts the whole value into one
 * pair allows no repetition, except for a list that spans several header lines. */
static bool occurrences_decode(
	struct decoder *d, struct occurrence *o, const struct style_field *f, struct value *ret)
{
	const bool is_one_pair = f->style == STYLE_JSON || f->style == STYLE_SIMPLE || !f->explode;

	/* A field without a style is decoded like a member, so it may be written as JSON. */
	if (field_allows_keys(f) || !is_one_pair || o->keys.n > 0)
		return tree_decode(
			d, o, f->schema, f->style == STYLE_UNKNOWN ? MEMBER_DEPTH : 0, ret);
	/* Headers have the style `simple`. Join their lines unless the schema allows a scalar. */
	if (o->next && f->style == STYLE_SIMPLE &&
		!(shapes_of(f->schema) & VALUE_SCALAR & ~(unsigned int)VALUE_NULL))
		lines_join(d->a, o);
	if (o->next)
		return decoder_fail(d, SENT_TWICE);
	if (f->style == STYLE_JSON)
		return json_decode(d, o->value, ret);
	return list_decode(d, o->value, delimiter_of(f->style), f->explode, f->schema, ret);
}

static enum field_state named_decode(
	struct decoder *d, struct pairs pairs, const struct style_field *f, struct value *ret)
{
	bool has_exact_name;
	struct occurrence *o = occurrences_find(d, pairs, f, &has_exact_name);

	if (!decoder_spend(d, search_cost(pairs)))
		return FIELD_MALFORMED;
	if (!o)
		return FIELD_ABSENT;
	if (f->allows_empty && has_exact_name && !o->next && o->value.n == 0 && o->keys.n == 0)
		return FIELD_EMPTY;
	if (!occurrences_decode(d, o, f, ret))
		return FIELD_MALFORMED;
	return has_exact_name ? FIELD_FOUND : FIELD_MISSPELT;
}

/* ---- objects whose members are pairs: "x=3&y=4" ---- */

/* An exploded object that is being decoded. Its members are spread over separate pairs. */
struct spread {
	struct pairs pairs;
	const struct schema *schema;
	struct style_field *fields; /* the members that the schema declares */
	size_t n_fields;
	struct value_member *members; /* the n members that were decoded so far */
	size_t n;
	bool is_form; /* every pair is a member, and a member may be spread again */
	bool is_malformed;
};

/* Returns whether the field is an object whose members may be sent as separate pairs. */
static bool field_is_spread(const struct style_field *f)
{
	const bool is_exploded = f->explode || f->style == STYLE_UNKNOWN;
	const bool style_keeps_name =
		f->style == STYLE_SIMPLE || f->style == STYLE_DEEP_OBJECT || f->style == STYLE_JSON;

	return f->schema && is_exploded && !style_keeps_name && shapes_of(f->schema) != VALUE_ANY &&
	       (shapes_of(f->schema) & VALUE_OBJECT);
}

/* Returns whether the field may be sent under its own name, and not only as separate members. */
static bool field_has_own_name(const struct style_field *f)
{
	return !field_is_spread(f) || f->style == STYLE_UNKNOWN ||
	       (shapes_of(f->schema) & ~(unsigned int)(VALUE_OBJECT | VALUE_NULL));
}

static struct spread spread_begin(struct decoder *d, struct pairs pairs, const struct schema *s)
{
	const struct vec names = s ? schema_member_names(d->a, s, &d->steps) : (struct vec){ 0 };
	struct spread object = { .pairs = pairs, .schema = s };

	object.fields = arena_alloc(d->a, names.n * sizeof(*object.fields));
	vec_foreach (const struct value *, name, &names)
		object.fields[object.n_fields++] = (struct style_field){ .name = value_span(name),
			.schema = schema_member(s, value_span(name)) };
	return object;
}

void field_claim(struct decoder *d, struct pairs pairs, const struct style_field *f)
{
	struct spread object;

	if (field_has_own_name(f) && decoder_spend(d, search_cost(pairs)))
		name_claim(pairs, f);
	/* An exploded object also claims its members' names. An object without a style does not:
	 * field_decode gives it the pairs that the other fields have left. */
	if (!field_is_spread(f) || f->style == STYLE_UNKNOWN || pairs.n == 0)
		return;
	object = spread_begin(d, pairs, f->schema);
	for (size_t i = 0; i < object.n_fields && decoder_spend(d, search_cost(pairs)); i++)
		name_claim(pairs, &object.fields[i]);
}

/* Decodes one declared member and adds it to the object. A member that was sent only under another
 * spelling is validated, but not added. */
static void member_add(struct decoder *d, struct spread *object, const struct style_field *f)
{
	struct value_member *m = &object->members[object->n];
	const char *outer = d->place;
	const enum field_state state = object->is_form
					       ? field_decode(d, object->pairs, f, &m->value)
					       : named_decode(d, object->pairs, f, &m->value);
	const char *place;

	if (state == FIELD_FOUND && value_string(f->name, &m->name))
		object->n++;
	if (state != FIELD_MALFORMED && state != FIELD_MISSPELT)
		return;
	place = arena_printf(d->a, "%s/%.*s", outer, (int)f->name.n, f->name.at);
	if (state == FIELD_MISSPELT)
		decoder_validate(d, f->schema, &m->value, place);
	else
		decoder_report(d, place);
	object->is_malformed |= state == FIELD_MALFORMED;
}

/* Adds a member that the schema does not name, decoded from all pairs from `first` on that have its
 * name. */
static bool undeclared_member_add(struct decoder *d, struct spread *object, struct pair *first)
{
	const struct span name = span_before(first->name, '[');
	struct value_member *m = &object->members[object->n++];
	struct occurrence *list = NULL;
	struct occurrence **last = &list;

	for (const struct value_member *earlier = object->members; earlier < m; earlier++)
		if (spans_are_equal(value_span(&earlier->name), name))
			return decoder_fail(d, "must have each name once");
	for (struct pair *p = first; p < object->pairs.at + object->pairs.n; p++) {
		if (p->is_shadow || p->is_claimed ||
			!spans_are_equal(span_before(p->name, '['), name))
			continue;
		p->is_used = true;
		*last = arena_alloc(d->a, sizeof(**last));
		**last = (struct occurrence){ span_from(p->name, name.n), p->value, NULL };
		last = &(*last)->next;
	}
	if (!list || !decoder_spend(d, object->pairs.n))
		return false;
	if (!value_string(name, &m->name))
		return decoder_fail(d, "must be UTF-8");
	return tree_decode(d, list, object->schema ? schema_member(object->schema, name) : NULL,
		MEMBER_DEPTH, &m->value);
}

/* Returns whether an undeclared pair belongs to the object. A query may contain unrelated
 * parameters, so the pair belongs to it only if the schema describes additional members, or names
 * none. */
static bool pair_is_undeclared_member(
	const struct spread *object, const struct pair *p, bool takes_undeclared)
{
	const struct schema *s;

	if (p->is_used || p->is_claimed || p->is_shadow || !takes_undeclared)
		return false;
	if (object->is_form || object->n_fields == 0)
		return true;
	s = schema_member(object->schema, span_before(p->name, '['));
	return s && schema_types(s) != 0; /* the schema `false` has no types */
}

static enum field_state spread_decode(
	struct decoder *d, struct spread *object, bool takes_undeclared, struct value *ret)
{
	object->members =
		arena_alloc(d->a, (object->n_fields + object->pairs.n) * sizeof(*object->members));
	for (size_t i = 0; i < object->n_fields && d->steps >= 0; i++)
		member_add(d, object, &object->fields[i]);
	d->problem = NULL; /* member_add has reported the members' problems */
	if (object->is_malformed)
		return FIELD_MALFORMED;
	for (struct pair *p = object->pairs.at; p < object->pairs.at + object->pairs.n; p++)
		if (pair_is_undeclared_member(object, p, takes_undeclared) &&
			!undeclared_member_add(d, object, p))
			return FIELD_MALFORMED;
	*ret = value_object(object->members, object->n);
	if (!decoder_spend(d, 1))
		return FIELD_MALFORMED;
	return object->n > 0 ? FIELD_FOUND : FIELD_ABSENT;
}

/* ---- fields ---- */

/* Returns the pairs that no field has claimed. A form's own fields take precedence over the members
 * of its objects. */
static struct pairs pairs_unclaimed(struct arena *a, struct pairs all)
{
	struct pairs unclaimed = { arena_alloc(a, all.n * sizeof(*all.at)), 0 };

	for (size_t i = 0; i < all.n; i++)
		if (!all.at[i].is_claimed)
			unclaimed.at[unclaimed.n++] = all.at[i];
	return unclaimed;
}

enum field_state field_decode(
	struct decoder *d, struct pairs pairs, const struct style_field *f, struct value *ret)
{
	enum field_state state = FIELD_ABSENT;
	struct spread object;

	if (field_has_own_name(f))
		state = named_decode(d, pairs, f, ret);
	if (state != FIELD_ABSENT || !field_is_spread(f) || pairs.n == 0)
		return state;
	object = spread_begin(d, pairs, f->schema);
	if (f->style != STYLE_UNKNOWN)
		return spread_decode(d, &object, true, ret);
	/* A field without a style takes only declared members, from a copy of the unclaimed pairs.
	 */
	if (!decoder_spend(d, COPY_STEPS_PER_PAIR * pairs.n))
		return FIELD_MALFORMED;
	object.pairs = pairs_unclaimed(d->a, pairs);
	state = spread_decode(d, &object, false, ret);
	/* spread_decode set is_used on the copies, so pass it on to the original pairs. */
	for (size_t i = 0, k = 0; i < pairs.n; i++)
		if (!pairs.at[i].is_claimed)
			pairs.at[i].is_used = object.pairs.at[k++].is_used;
	return state;
}

/* Decodes a path parameter of the style `matrix`, such as ";id=3;id=4". */
static bool matrix_decode(
	struct decoder *d, struct span text, const struct style_field *f, struct value *ret)
{
	enum field_state state = FIELD_ABSENT;
	struct pairs pairs = { 0 };

	if (text.n > 0 && text.at[0] == ';' && pairs_parse(d->a, text, d->escaping, &pairs)) {
		field_claim(d, pairs, f);
		state = field_decode(d, pairs, f, ret);
	}
	if (state == FIELD_MALFORMED)
		return false;
	/* Refuse pairs with other names, unless the field is an exploded object. */
	for (size_t i = 0; i < pairs.n; i++)
		if (!pairs.at[i].is_used && !field_is_spread(f))
			state = FIELD_ABSENT;
	return state == FIELD_FOUND ||
	       decoder_fail(d, field_is_spread(f)
				       ? "must be written as ;name=value"
				       : arena_printf(d->a, "must be written as ;%.*s=value",
						 (int)f->name.n, f->name.at));
}

/* Decodes the style `label`. Without explode, OpenAPI 3.0.3 separates items with dots and RFC 6570
 * with commas, so both are accepted. */
static bool label_decode(
	struct decoder *d, struct span text, const struct style_field *f, struct value *ret)
{
	struct readings r = { .schema = f->schema };

	if (text.n == 0 || text.at[0] != '.')
		return decoder_fail(d, "must begin with a dot");
	text = span_from(text, 1);
	if (!f->explode && list_decode(d, text, ',', false, f->schema, ret))
		readings_add(d, &r, *ret);
	if ((f->explode || span_before(text, ',').n == text.n) &&
		list_decode(d, text, '.', f->explode, f->schema, ret))
		readings_add(d, &r, *ret);
	*ret = r.best;
	return r.n > 0;
}

bool segment_decode(
	struct decoder *d, struct span text, const struct style_field *f, struct value *ret)
{
	if (f->style == STYLE_MATRIX)
		return matrix_decode(d, text, f, ret);
	if (f->style == STYLE_LABEL)
		return label_decode(d, text, f, ret);
	if (f->style == STYLE_JSON)
		return json_decode(d, text, ret);
	return list_decode(d, text, delimiter_of(f->style), f->explode, f->schema, ret);
}

bool form_decode(struct decoder *d, struct span text, const struct schema *s,
	const struct style_field *encodings, size_t n_encodings, struct value *ret)
{
	struct pairs pairs;
	struct spread object;

	d->escaping = ESCAPING_FORM;
	if (!pairs_parse(d->a, text, ESCAPING_FORM, &pairs)) {
		violations_add(d->a, d->violations,
			(struct violation){ d->place, "limit",
				arena_printf(d->a, "must have at most %d fields", PAIRS_MAX) });
		return false;
	}
	object = spread_begin(d, pairs, s);
	object.is_form = true;
	for (struct style_field *f = object.fields; f < object.fields + object.n_fields; f++) {
		for (const struct style_field *e = encodings; e < encodings + n_encodings; e++)
			if (spans_are_equal(e->name, f->name))
				*f = (struct style_field){ f->name, e->style, e->explode,
					e->allows_empty, f->schema };
		field_claim(d, pairs, f);
	}
	if (spread_decode(d, &object, true, ret) != FIELD_MALFORMED)
		return true;
	decoder_report(d, d->place);
	return false;
}
