#include "lib/yaml/yaml.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <search.h>
#include <stdint.h>
#include <yaml.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/places.h"
#include "lib/yaml/scalar.h"
#include "lib/yaml/syntax.h"

#define TOO_MANY_VALUES "more than 750,000 values: split the document, or leave out examples"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

#define CORE_TAG "tag:yaml.org,2002:"

/* A key of a mapping that is being read. */
struct member {
	const char *key;
	yaml_mark_t at;
};

struct reader {
	yaml_parser_t parser;
	struct member *members; /* of all open mappings, innermost last */
	size_t n;
	size_t cap;
	struct arena *arena;
	struct yaml_lines *lines; /* NULL: nobody asked */
	struct err *err;
	const char *text;
	size_t size;
	void *anchors; /* a tree of struct anchor */
	size_t copied; /* bytes, by aliases */
};

struct anchor {
	const char *name;
	const struct json *value;
};

static void anchor_leave(void *anchor)
{
	(void)anchor; /* it is the arena's */
}

static void reader_done(struct reader *r)
{
	yaml_parser_delete(&r->parser);
	free(r->members);
	tdestroy(r->anchors, anchor_leave);
}

static bool refuse(struct reader *r, const yaml_mark_t *at, enum err_code code, const char *what)
{
	return err_set(
		r->err, code, "line %zu, column %zu: %s", at->line + 1, at->column + 1, what);
}

static bool next_event(struct reader *r, yaml_event_t *ret)
{
	return yaml_parser_parse(&r->parser, ret) ||
	       syntax_explain(&r->parser, (struct span){ r->text, r->size }, r->err);
}

static void note(struct reader *r, const yaml_mark_t *at, struct place p)
{
	p.line = (uint32_t)at->line + 1;
	lines_add(r->lines, p);
}

/* ---- scalars ---- */

static bool tag_fits(const char *tag, const struct json *v)
{
	double d;

	if (str_eq(tag, CORE_TAG "int"))
		return json_num(v, &d) && d == floor(d);
	if (str_eq(tag, CORE_TAG "float"))
		return json_is_num(v);
	if (str_eq(tag, CORE_TAG "bool"))
		return json_is_bool(v);
	return str_eq(tag, CORE_TAG "null") && json_is_null(v);
}

static struct json *scalar(struct reader *r, const yaml_event_t *e)
{
	const char *text = (const char *)e->data.scalar.value;
	const char *tag = (const char *)e->data.scalar.tag;
	const bool is_plain = !tag && e->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
	struct json *v = NULL;

	if (memchr(text, '\0', e->data.scalar.length)) {
		refuse(r, &e->start_mark, ERR_INVALID, "a NUL character is not allowed");
		return NULL;
	}
	if (tag && !str_eq(tag, "!") && !str_eq(tag, CORE_TAG "str")) {
		v = scalar_resolve(r->arena, text);
		if (!v || !tag_fits(tag, v)) {
			refuse(r, &e->start_mark, ERR_INVALID, "the tag does not match its value");
			return NULL;
		}
	} else if (is_plain) {
		v = scalar_resolve(r->arena, text);
	}
	const char *written = v && r->lines ? arena_dup(r->arena, text) : NULL;

	if (!v)
		v = json_string(r->arena, text);
	note(r, &e->start_mark, (struct place){ v, .written = written, .is_plain = is_plain });
	return v;
}

/* ---- anchors ---- */

static int by_anchor(const void *x, const void *y)
{
	return strcmp(((const struct anchor *)x)->name, ((const struct anchor *)y)->name);
}

static void anchor_set(struct reader *r, const yaml_char_t *name, const struct json *v)
{
	struct anchor *anchor = arena_alloc(r->arena, sizeof(*anchor));
	struct anchor **found;

	anchor->name = arena_dup(r->arena, (const char *)name);
	found = tsearch(anchor, &r->anchors, by_anchor);
	if (!found)
		abort();
	(*found)->value = v;
}

/* NULL beyond the bounds: a few aliases of aliases would fill any memory. */
static struct json *value_copy(struct reader *r, const struct json *v, int depth)
{
	const bool is_scalar = !json_is_object(v) && !json_is_array(v);
	struct json *copy;

	r->copied += 64 + span_of(json_str(v)).n + span_of(json_key(v)).n;
	if (r->copied > YAML_MAX_COPIED || (!is_scalar && depth >= JSON_MAX_DEPTH))
		return NULL;
	copy = is_scalar	  ? json_dup(r->arena, v)
	       : json_is_array(v) ? json_array(r->arena)
				  : json_object(r->arena);
	json_foreach (child, v) {
		struct json *one = value_copy(r, child, depth + 1);

		if (!one)
			return NULL;
		if (json_is_array(v))
			json_add(copy, one);
		else
			json_append(r->arena, copy, json_key(child), one);
	}
	lines_add(r->lines, (struct place){ .value = copy, .original = v });
	return copy;
}

static struct json *alias_copy(
	struct reader *r, const struct json *v, const yaml_mark_t *at, int depth)
{
	struct json *copy = v ? value_copy(r, v, depth) : NULL;

	if (!v)
		refuse(r, at, ERR_INVALID, "undefined alias; define its anchor first");
	else if (!copy)
		refuse(r, at, ERR_LIMIT,
			"aliases expand to more than 16 MB or nest too deeply; use $ref");
	return copy;
}

/* "<<: *base", or a list of such. Members that are there already stay. */
static bool mapping_merge(struct reader *r, struct json *to, const struct json *from,
	const yaml_mark_t *at, int depth)
{
	json_foreach (v, from) {
		struct json *copy = NULL;

		r->copied += json_len(to) / 8; /* the search costs time */
		if (json_is_array(from) ? !mapping_merge(r, to, v, at, depth)
					: !(copy = alias_copy(r, v, at, depth)))
			return false;
		if (copy && !json_get(to, json_key(v)))
			json_append(r->arena, to, json_key(v), copy);
	}
	return json_is_object(from) || json_is_array(from) ||
	       refuse(r, at, ERR_INVALID, "\"<<\" takes a mapping or a list of mappings");
}

/* ---- collections ---- */

static int by_key(const void *x, const void *y)
{
	const struct member *a = x;
	const struct member *b = y;
	int order = strcmp(a->key, b->key);

	return order ? order : (a->at.index > b->at.index) - (a->at.index < b->at.index);
}

/* Looks at the members from `first` on, and closes them. */
static bool keys_differ(struct reader *r, size_t first)
{
	size_t n = r->n - first;
	struct member *m;

	r->n = first;
	if (n < 2)
		return true;
	m = r->members + first;
	qsort(m, n, sizeof(*m), by_key);
	for (size_t i = 1; i < n; i++)
		if (str_eq(m[i - 1].key, m[i].key))
			return err_set(r->err, ERR_INVALID,
				"line %zu, column %zu: duplicate key \"%.100s\", first on line %zu",
				m[i].at.line + 1, m[i].at.column + 1, m[i].key,
				m[i - 1].at.line + 1);
	return true;
}

static struct json *value(struct reader *r, const yaml_event_t *e, int depth);

static struct json *sequence(struct reader *r, int depth)
{
	struct json *list = json_array(r->arena);
	yaml_event_t e;

	while (next_event(r, &e)) {
		struct json *item = NULL;

		if (e.type == YAML_SEQUENCE_END_EVENT) {
			yaml_event_delete(&e);
			return list;
		}
		item = value(r, &e, depth);
		yaml_event_delete(&e);
		if (!item)
			return NULL;
		json_add(list, item);
	}
	return NULL;
}

static bool key_is_plain(struct reader *r, const yaml_event_t *e)
{
	if (e->type != YAML_SCALAR_EVENT)
		return refuse(r, &e->start_mark, ERR_INVALID, "a key must be a scalar");
	if (memchr(e->data.scalar.value, '\0', e->data.scalar.length))
		return refuse(r, &e->start_mark, ERR_INVALID, "a NUL character is not allowed");
	return true;
}

/* The value that follows a key, put into the object. */
static bool member(struct reader *r, const yaml_event_t *key, struct json *object, int depth)
{
	yaml_event_t e;
	struct json *v;

	if (!key_is_plain(r, key) || !next_event(r, &e))
		return false;
	v = value(r, &e, depth);
	yaml_event_delete(&e);
	if (!v)
		return false;
	json_append(r->arena, object, (const char *)key->data.scalar.value, v);
	r->members = array_grow(r->members, r->n, &r->cap, sizeof(*r->members));
	r->members[r->n++] = (struct member){ .key = json_key(v), .at = key->start_mark };
	return true;
}

static struct json *mapping(struct reader *r, int depth)
{
	struct json *object = json_object(r->arena);
	size_t first = r->n;
	const struct json *merged = NULL;
	yaml_mark_t merged_at = { 0 };
	yaml_event_t e;

	while (next_event(r, &e)) {
		bool more = e.type != YAML_MAPPING_END_EVENT;
		bool ok = more ? member(r, &e, object, depth) : keys_differ(r, first);

		if (ok && more && e.data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
			str_eq((const char *)e.data.scalar.value, "<<")) {
			ok = !merged || keys_differ(r, first); /* a second one fails at once */
			merged = json_get(object, "<<");
			merged_at = e.start_mark;
			json_remove(object, "<<");
		}
		yaml_event_delete(&e);
		if (!ok)
			return NULL;
		if (!more)
			return !merged || mapping_merge(r, object, merged, &merged_at, depth)
				       ? object
				       : NULL;
	}
	return NULL;
}

static struct json *collection(struct reader *r, const yaml_event_t *e, int depth)
{
	bool is_map = e->type == YAML_MAPPING_START_EVENT;
	const char *tag =
		(const char *)(is_map ? e->data.mapping_start.tag : e->data.sequence_start.tag);
	const char *expected = is_map ? CORE_TAG "map" : CORE_TAG "seq";
	struct json *v;

	if (tag && !str_eq(tag, "!") && !str_eq(tag, expected)) {
		refuse(r, &e->start_mark, ERR_INVALID, "unsupported tag; remove it");
		return NULL;
	}
	if (depth >= JSON_MAX_DEPTH) {
		refuse(r, &e->start_mark, ERR_LIMIT, "nested too deeply: the limit is 100 levels");
		return NULL;
	}
	v = is_map ? mapping(r, depth + 1) : sequence(r, depth + 1);
	if (v)
		note(r, &e->start_mark, (struct place){ .value = v });
	return v;
}

static struct json *value(struct reader *r, const yaml_event_t *e, int depth)
{
	const yaml_char_t *anchor = NULL;
	struct json *v;

	if (r->lines && r->lines->n >= YAML_MAX_VALUES) {
		refuse(r, &e->start_mark, ERR_LIMIT, TOO_MANY_VALUES);
		return NULL;
	}
	if (e->type == YAML_SCALAR_EVENT)
		anchor = e->data.scalar.anchor;
	else if (e->type == YAML_MAPPING_START_EVENT)
		anchor = e->data.mapping_start.anchor;
	else if (e->type == YAML_SEQUENCE_START_EVENT)
		anchor = e->data.sequence_start.anchor;
	if (e->type == YAML_ALIAS_EVENT) {
		const struct anchor key = { .name = (const char *)e->data.alias.anchor };
		struct anchor **found = tfind(&key, &r->anchors, by_anchor);

		return alias_copy(r, found ? (*found)->value : NULL, &e->start_mark, depth);
	}
	v = e->type == YAML_SCALAR_EVENT ? scalar(r, e) : collection(r, e, depth);
	if (v && anchor)
		anchor_set(r, anchor, v);
	return v;
}

/* ---- documents ---- */

/* The next document, or success with *ret NULL at the end of the text. */
static bool document(struct reader *r, struct json **ret, yaml_mark_t *ret_at)
{
	struct json *v = NULL;
	yaml_event_t e;

	*ret = NULL;
	for (;;) {
		yaml_event_type_t type;

		if (!next_event(r, &e))
			return false;
		type = e.type;
		if (type == YAML_DOCUMENT_START_EVENT)
			*ret_at = e.start_mark;
		if (type != YAML_STREAM_START_EVENT && type != YAML_STREAM_END_EVENT &&
			type != YAML_DOCUMENT_START_EVENT && type != YAML_DOCUMENT_END_EVENT &&
			!(v = value(r, &e, 0))) {
			yaml_event_delete(&e);
			return false;
		}
		yaml_event_delete(&e);
		if (type == YAML_DOCUMENT_END_EVENT || type == YAML_STREAM_END_EVENT)
			break;
	}
	*ret = v;
	return true;
}

static bool reader_init(struct reader *r, const char *text, size_t n)
{
	if (n > JSON_MAX_TEXT)
		return err_set(
			r->err, ERR_LIMIT, "text of %zu bytes, the limit is %d", n, JSON_MAX_TEXT);
	if (!yaml_parser_initialize(&r->parser))
		abort();
	r->text = text;
	r->size = n;
	yaml_parser_set_input_string(&r->parser, (const unsigned char *)text, n);
	return true;
}

/* The documents of a text. */
struct stream {
	struct vec documents; /* struct json * */
	yaml_mark_t second_at;
};

static bool stream_parse_yaml(struct arena *a, struct span text, struct yaml_lines *lines,
	struct stream *ret, struct err *err)
{
	AUTO(reader_done) struct reader r = { .arena = a, .lines = lines, .err = err };
	struct json *v = NULL;
	yaml_mark_t at = { 0 };

	if (!reader_init(&r, text.at, text.n))
		return false;
	while (document(&r, &v, &at)) {
		if (!v)
			return true;
		if (ret->documents.n == 1)
			ret->second_at = at;
		vec_add(a, &ret->documents, v);
	}
	return false;
}

/* libyaml refuses a few texts that are JSON: surrogate pairs, keys beyond 1024 characters. */
static bool looks_like_json(const char *text, size_t n)
{
	while (n > 0 && isspace((unsigned char)*text)) {
		text++;
		n--;
	}
	return n > 0 && (*text == '{' || *text == '[');
}

/* Counts without building anything: a container or a comma begins a value. */
static bool json_has_too_many_values(const char *text, size_t n)
{
	bool is_in_string = false;
	size_t values = 0;

	for (size_t i = 0; i < n && values <= YAML_MAX_VALUES; i++) {
		if (text[i] == '"')
			is_in_string = !is_in_string;
		else if (is_in_string)
			i += text[i] == '\\';
		else
			values += text[i] == ',' || text[i] == '[' || text[i] == '{';
	}
	return values > YAML_MAX_VALUES;
}

static bool stream_parse(struct arena *a, struct span text, struct yaml_lines *lines,
	struct stream *ret, struct err *err)
{
	const struct span body = span_from(
		text, span_starts_nocase(text, BYTE_ORDER_MARK) ? strlen(BYTE_ORDER_MARK) : 0);
	const bool is_json = looks_like_json(body.at, body.n);
	struct err json_err;

	if (lines && is_json && json_has_too_many_values(body.at, body.n))
		return err_set(err, ERR_LIMIT, TOO_MANY_VALUES);
	if (stream_parse_yaml(a, text, lines, ret, err))
		return true;
	struct json *v = is_json ? json_parse(a, body.at, body.n, &json_err) : NULL;

	/* The escape is valid in JSON, so the mistake is elsewhere. */
	if (!v && is_json && strstr(err->msg, SYNTAX_BAD_ESCAPE))
		return err_set(err, json_err.code,
			"%s; with escapes such as \\ud83d\\udea7, the whole text must be one JSON value",
			json_err.msg);
	if (!v)
		return false;
	if (lines)
		lines->n = 0;
	*ret = (struct stream){ 0 };
	vec_add(a, &ret->documents, v);
	return true;
}

struct json *yaml_parse(
	struct arena *a, const char *text, size_t n, struct yaml_lines **ret_lines, struct err *err)
{
	struct yaml_lines *lines = ret_lines ? yaml_lines_new(a) : NULL;
	struct stream s = { 0 };

	if (!stream_parse(a, (struct span){ text, n }, lines, &s, err))
		return NULL;
	if (s.documents.n == 0) {
		err_set(err, ERR_INVALID, "line 1, column 1: the text is empty");
		return NULL;
	}
	if (s.documents.n > 1) {
		err_set(err, ERR_INVALID,
			"line %zu, column %zu: a second YAML document begins, expected only one",
			s.second_at.line + 1, s.second_at.column + 1);
		return NULL;
	}
	if (ret_lines) {
		yaml_lines_finish(lines);
		*ret_lines = lines;
	}
	return s.documents.at[0];
}

struct json *yaml_parse_all(struct arena *a, const char *text, size_t n, struct err *err)
{
	return yaml_parse_all_with_lines(a, text, n, NULL, err);
}

struct json *yaml_parse_all_with_lines(
	struct arena *a, const char *text, size_t n, struct yaml_lines *lines, struct err *err)
{
	struct json *all = json_array(a);
	struct stream s = { 0 };

	if (!stream_parse(a, (struct span){ text, n }, lines, &s, err))
		return NULL;
	if (lines)
		yaml_lines_finish(lines);
	vec_foreach (struct json *, v, &s.documents)
		if (!json_is_null(v))
			json_add(all, v);
	return all;
}
