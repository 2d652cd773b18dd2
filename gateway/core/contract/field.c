#include "gateway/core/contract/field.h"

#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool field_within(struct err *err, const char *name, size_t i)
{
	char inner[sizeof(err->msg)];

	memcpy(inner, err->msg, sizeof(inner));
	return err_set(err, err->code, "%s[%zu].%s", name, i, inner);
}

bool field_bad(struct loader *l, const char *key, const char *expected)
{
	return err_set(l->err, ERR_INVALID, "%s: expected %s", key, expected);
}

bool field_object(struct loader *l, const struct json *v, const char *const *names, size_t n)
{
	if (!json_is_object(v))
		return err_set(
			l->err, ERR_INVALID, "expected an object, found %s", json_type_name(v));
	json_foreach (m, v)
		if (!str_is_among(json_key(m), names, n))
			return err_set(l->err, ERR_INVALID, "%.100s: unknown field", json_key(m));
	return true;
}

bool field_text(struct loader *l, const struct json *o, const char *key, const char **ret)
{
	const char *s = json_get_str(o, key);

	if (!s)
		return field_bad(l, key, "a string");
	if (strlen(s) > CONTRACT_MAX_TEXT)
		return err_set(
			l->err, ERR_LIMIT, "%s: longer than %d bytes", key, CONTRACT_MAX_TEXT);
	*ret = arena_dup(l->a, s);
	return true;
}

bool field_flag(struct loader *l, const struct json *o, const char *key, bool *ret)
{
	const struct json *v = json_get(o, key);

	if (!json_is_bool(v))
		return field_bad(l, key, "true or false");
	*ret = json_get_bool(o, key, false);
	return true;
}

bool field_list(struct loader *l, const struct json *o, const char *key, size_t max, size_t *ret_n)
{
	const struct json *v = json_get(o, key);

	if (!json_is_array(v))
		return field_bad(l, key, "a list");
	*ret_n = json_len(v);
	if (*ret_n > max)
		return err_set(
			l->err, ERR_LIMIT, "%s: %zu entries, the limit is %zu", key, *ret_n, max);
	return true;
}

/* ---- reading by a form ---- */

static void number_store(void *to, size_t size, int64_t n)
{
	if (size == sizeof(uint16_t))
		*(uint16_t *)to = (uint16_t)n;
	else if (size == sizeof(uint32_t))
		*(uint32_t *)to = (uint32_t)n;
	else
		*(int64_t *)to = n;
}

static int64_t number_load(const void *from, size_t size)
{
	if (size == sizeof(uint16_t))
		return *(const uint16_t *)from;
	return size == sizeof(uint32_t) ? *(const uint32_t *)from : *(const int64_t *)from;
}

/* The member's own type is another pointer type, so it is copied and not cast. */
static const char *pointer_load(const void *object, size_t offset)
{
	const char *p;

	memcpy(&p, (const char *)object + offset, sizeof(p));
	return p;
}

static size_t count_load(const void *object, size_t offset)
{
	return (size_t)number_load((const char *)object + offset, sizeof(size_t));
}

static bool text_read(struct loader *l, const struct row *r, const char *text, const char **ret)
{
	const size_t most = r->max > 0 ? (size_t)r->max : CONTRACT_MAX_TEXT;

	if (!text || (r->is_valid && !r->is_valid(text)))
		return field_bad(l, r->key, r->expected ? r->expected : "a string");
	*ret = arena_dup(l->a, text);
	return strlen(text) <= most ||
	       err_set(l->err, ERR_LIMIT, "%s: longer than %zu bytes", r->key, most);
}

static bool value_read(struct loader *l, const struct row *r, const struct json *v, void *to)
{
	int64_t n = 0;

	switch (r->type) {
	case ROW_TEXT:
		return text_read(l, r, json_str(v), to);
	case ROW_FLAG:
		*(bool *)to = json_is_true(v);
		return json_is_bool(v) || field_bad(l, r->key, "true or false");
	case ROW_TOGGLE:
		*(enum toggle *)to = json_is_true(v) ? TOGGLE_ON : TOGGLE_OFF;
		return json_is_bool(v) || field_bad(l, r->key, "true or false");
	case ROW_NUMBER:
		if (!json_int(v, &n) || n < r->min || n > r->max)
			return err_set(l->err, ERR_INVALID,
				"%s: expected an integer from %lld to %lld", r->key,
				(long long)r->min, (long long)r->max);
		break;
	case ROW_WORD:
		while (n < r->max && !(r->words[n] && str_eq(r->words[n], json_str(v))))
			n++;
		if (n == r->max)
			return field_bad(l, r->key, r->expected);
		break;
	case ROW_INDEX:
	case ROW_REFERENCE:
		if (!json_int(v, &n) || n < 0 ||
			(size_t)n >= count_load(l->c, r->list_count_offset))
			return field_bad(l, r->key, r->expected);
		if (r->type == ROW_INDEX)
			break;
		*(const void **)to = pointer_load(l->c, r->list_offset) + (size_t)n * r->list_size;
		return true;
	case ROW_OBJECT:
		return form_read(l, r->form, v, to);
	case ROW_POINTER:
		*(void **)to = arena_alloc(l->a, r->form->size);
		return form_read(l, r->form, v, *(void **)to);
	case ROW_CUSTOM:
		return r->read(l, v, to);
	}
	number_store(to, r->size, n);
	return true;
}

static bool list_read(struct loader *l, const struct row *r, const struct json *o, char *object)
{
	size_t n = 0, i = 0;
	char *list;

	if (!field_list(l, o, r->key, r->most, &n))
		return false;
	list = arena_alloc(l->a, (n + 1) * r->size);
	memcpy(object + r->offset, &list, sizeof(list));
	memcpy(object + r->count_offset, &n, sizeof(n));
	json_foreach (v, json_get(o, r->key)) {
		if (!value_read(l, r, v, list + i * r->size))
			return (r->form || r->read) && field_within(l->err, r->key, i);
		i++;
	}
	return n > 0 || !r->not_empty || field_bad(l, r->key, "at least one");
}

static bool row_read(struct loader *l, const struct row *r, const struct json *o, char *object)
{
	const struct json *v = json_get(o, r->key);

	if (!v && !r->required) {
		if (r->absent != 0 && r->most == 0)
			number_store(object + r->offset, r->size, r->absent);
		return true;
	}
	if (r->most > 0)
		return list_read(l, r, o, object);
	return value_read(l, r, v, object + r->offset) ||
	       (r->form && err_wrap(l->err, "%s", r->key));
}

struct shared_member {
	const char *pointer;
	size_t n;
};

static bool shared_row_read(
	struct loader *l, const struct row *r, const struct json *o, char *object)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *text = arena_printf(tmp, "%s %s", r->key, json_text(tmp, json_get(o, r->key)));
	struct arena *own = l->a;
	unsigned char key[SHA256_BYTES];
	struct shared_member *member;
	bool ok;

	sha256(text, strlen(text), key);
	member = map_get(&l->shared->members, MAP_KEY(key));
	if (member) {
		memcpy(object + r->offset, &member->pointer, sizeof(member->pointer));
		if (r->most > 0)
			memcpy(object + r->count_offset, &member->n, sizeof(member->n));
		return true;
	}
	l->a = l->shared->arena;
	ok = row_read(l, r, o, object);
	l->a = own;
	if (!ok)
		return false;
	member = arena_alloc(l->shared->arena, sizeof(*member));
	member->pointer = pointer_load(object, r->offset);
	member->n = r->most > 0 ? count_load(object, r->count_offset) : 0;
	map_set(l->shared->arena, &l->shared->members, MAP_KEY(key), member);
	return true;
}

bool form_read(struct loader *l, const struct form *f, const struct json *v, void *object)
{
	const char *keys[64];
	size_t n = 0;

	for (; f->rows[n].key && n < ARRAY_LEN(keys); n++)
		keys[n] = f->rows[n].key;
	if (!field_object(l, v, keys, n))
		return false;
	for (const struct row *r = f->rows; r->key; r++) {
		const bool is_shared = r->is_shared && l->shared && json_get(v, r->key);

		if (!(is_shared ? shared_row_read : row_read)(l, r, v, object))
			return false;
	}
	return !f->finish || f->finish(l, object);
}

/* ---- writing by a form ---- */

/* NULL for a value that counts as absent, unless it is forced. */
static struct json *value_write(struct arena *a, const struct contract *c, const struct row *r,
	const void *from, bool forced)
{
	const char *p = r->size >= sizeof(p) ? pointer_load(from, 0) : NULL;
	int64_t n;

	switch (r->type) {
	case ROW_TEXT:
		return p ? json_string(a, p) : NULL;
	case ROW_FLAG:
		return forced || *(const bool *)from ? json_boolean(a, *(const bool *)from) : NULL;
	case ROW_TOGGLE:
		n = *(const enum toggle *)from;
		return n == TOGGLE_UNSET ? NULL : json_boolean(a, n == TOGGLE_ON);
	case ROW_NUMBER:
	case ROW_INDEX:
		n = number_load(from, r->size);
		return forced || n != r->absent ? json_number(a, (double)n) : NULL;
	case ROW_WORD:
		p = r->words[number_load(from, r->size)];
		return p ? json_string(a, p) : NULL;
	case ROW_REFERENCE:
		n = p ? (p - pointer_load(c, r->list_offset)) / (int64_t)r->list_size : 0;
		return p ? json_number(a, (double)n) : NULL;
	case ROW_OBJECT:
		return form_write(a, c, r->form, from);
	case ROW_POINTER:
		return p ? form_write(a, c, r->form, p) : NULL;
	case ROW_CUSTOM:
		break;
	}
	return r->write(a, from);
}

static struct json *row_write(
	struct arena *a, const struct contract *c, const struct row *r, const char *object)
{
	const bool forced = r->required || r->is_written;
	const size_t n = r->most > 0 ? count_load(object, r->count_offset) : 0;
	struct json *list;

	if (r->is_written && !r->is_written(object))
		return NULL;
	if (r->most == 0)
		return value_write(a, c, r, object + r->offset, forced);
	list = forced || n > 0 ? json_array(a) : NULL;
	for (size_t i = 0; i < n; i++)
		json_add(list,
			value_write(a, c, r, pointer_load(object, r->offset) + i * r->size, true));
	return list;
}

struct json *form_write(
	struct arena *a, const struct contract *c, const struct form *f, const void *object)
{
	struct json *o = json_object(a);

	for (const struct row *r = f->rows; r->key; r++) {
		struct json *v = row_write(a, c, r, object);

		if (v)
			json_append(a, o, r->key, v);
	}
	return o;
}
