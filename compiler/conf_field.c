#include "compiler/conf_field.h"

#include <stdint.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool conf_expected(struct conf *c, const char *path, const char *key, const char *what)
{
	return err_set(c->err, ERR_INVALID, "%s.%s: expected %s", path, key, what);
}

/* Stores n in the struct member at `at`. Returns false if n is out of the field's range. */
static bool put_number(const struct field *f, int64_t n, void *at)
{
	if (f->type == FIELD_U16 && n >= 1 && n <= UINT16_MAX)
		*(uint16_t *)at = (uint16_t)n;
	else if (f->type == FIELD_U32 && n >= 0 && n <= UINT32_MAX)
		*(uint32_t *)at = (uint32_t)n;
	else if (f->type == FIELD_I64)
		*(int64_t *)at = n;
	else
		return false;
	return true;
}

static bool put_field(
	struct conf *c, const char *path, const struct field *f, const struct json *v, void *at)
{
	int64_t n;

	switch (f->type) {
	case FIELD_TEXT:
		if (!json_is_str(v))
			return conf_expected(c, path, f->key, "a text");
		*(const char **)at = arena_dup(c->a, json_str(v));
		return true;
	case FIELD_BOOL:
	case FIELD_FLAG:
		*(bool *)at = json_is_true(v);
		return json_is_bool(v) || conf_expected(c, path, f->key, "true or false");
	case FIELD_JSON:
		*(const struct json **)at = v;
		return true;
	case FIELD_U16:
	case FIELD_U32:
	case FIELD_I64:
		return (json_int(v, &n) && put_number(f, n, at)) ||
		       conf_expected(c, path, f->key, "an integer in its range");
	}
	return false;
}

bool conf_fields_read(struct conf *c, const char *path, const struct json *o,
	const struct field *fields, size_t n, void *ret)
{
	if (!json_is_object(o))
		return err_set(
			c->err, ERR_INVALID, "%s: %s, expected an object", path, json_type_name(o));
	json_foreach (v, o) {
		const struct field *f = fields;

		while (f < fields + n && !str_eq(f->key, json_key(v)))
			f++;
		if (f == fields + n)
			return err_set(
				c->err, ERR_INVALID, "%s.%.100s: unknown field", path, json_key(v));
		if (!put_field(c, path, f, v, (char *)ret + f->offset))
			return false;
	}
	return true;
}

struct json *conf_fields_write(
	struct arena *a, const struct field *fields, size_t n, const void *from)
{
	struct json *o = json_object(a);

	for (size_t i = 0; i < n; i++) {
		const void *at = (const char *)from + fields[i].offset;

		switch (fields[i].type) {
		case FIELD_TEXT:
			json_set_str(a, o, fields[i].key, *(const char *const *)at);
			break;
		case FIELD_BOOL:
			json_set_bool(a, o, fields[i].key, *(const bool *)at);
			break;
		case FIELD_FLAG:
			if (*(const bool *)at)
				json_set_bool(a, o, fields[i].key, true);
			break;
		case FIELD_JSON:
			json_set(a, o, fields[i].key, json_dup(a, *(const struct json *const *)at));
			break;
		case FIELD_U16:
			json_set_int(a, o, fields[i].key, *(const uint16_t *)at);
			break;
		case FIELD_U32:
			json_set_int(a, o, fields[i].key, *(const uint32_t *)at);
			break;
		case FIELD_I64:
			json_set_int(a, o, fields[i].key, *(const int64_t *)at);
			break;
		}
	}
	return o;
}
