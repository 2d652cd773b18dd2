#include "lib/json/json.h"

#include <math.h>
#include <stdarg.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/node.h"

enum {
	MAX_SEARCHED = 64, /* json_equal sorts the members of larger objects */
};

const struct json *json_get(const struct json *object, const char *key)
{
	if (!cJSON_IsObject(raw_const(object)))
		return NULL;
	for (const cJSON *m = raw_const(object)->child; m; m = m->next)
		/* Most keys differ in their first byte, which saves the call. */
		if (m->string && *m->string == *key && strcmp(m->string, key) == 0)
			return (const struct json *)m;
	return NULL;
}

const struct json *json_path(const struct json *object, ...)
{
	const char *key;
	va_list ap;

	va_start(ap, object);
	while (object && (key = va_arg(ap, const char *)))
		object = json_get(object, key);
	va_end(ap);
	return object;
}

const char *json_str(const struct json *v)
{
	return cJSON_IsString(raw_const(v)) ? raw_const(v)->valuestring : NULL;
}

const char *json_get_str(const struct json *object, const char *key)
{
	return json_str(json_get(object, key));
}

bool json_num(const struct json *v, double *ret)
{
	if (!json_is_num(v))
		return false;
	*ret = raw_const(v)->valuedouble;
	return true;
}

bool json_int(const struct json *v, int64_t *ret)
{
	const double exact = 9007199254740992.0; /* 2^53: beyond it doubles skip integers */
	double d;

	if (!json_num(v, &d) || d != floor(d) || d > exact || d < -exact)
		return false;
	if (cJSON_IsRaw(raw_const(v)) && strtoll(raw_const(v)->valuestring, NULL, 10) != (int64_t)d)
		return false;
	*ret = (int64_t)d;
	return true;
}

const char *json_id(struct arena *a, const struct json *v)
{
	int64_t n;

	if (cJSON_IsRaw(raw_const(v)))
		return raw_const(v)->valuestring;
	return json_int(v, &n) ? arena_printf(a, "%lld", (long long)n) : json_str(v);
}

int64_t json_get_int(const struct json *object, const char *key, int64_t otherwise)
{
	int64_t n;

	return json_int(json_get(object, key), &n) ? n : otherwise;
}

bool json_get_bool(const struct json *object, const char *key, bool otherwise)
{
	const cJSON *v = raw_const(json_get(object, key));

	return cJSON_IsBool(v) ? cJSON_IsTrue(v) : otherwise;
}

bool json_is_true(const struct json *v)
{
	return cJSON_IsTrue(raw_const(v));
}

bool json_is_object(const struct json *v)
{
	return cJSON_IsObject(raw_const(v));
}

bool json_is_array(const struct json *v)
{
	return cJSON_IsArray(raw_const(v));
}

bool json_is_str(const struct json *v)
{
	return cJSON_IsString(raw_const(v));
}

bool json_is_bool(const struct json *v)
{
	return cJSON_IsBool(raw_const(v));
}

bool json_is_num(const struct json *v)
{
	return cJSON_IsNumber(raw_const(v)) || cJSON_IsRaw(raw_const(v));
}

bool json_is_null(const struct json *v)
{
	return cJSON_IsNull(raw_const(v));
}

const char *json_type_name(const struct json *v)
{
	if (!v)
		return "nothing";
	if (json_is_object(v))
		return "object";
	if (json_is_array(v))
		return "list";
	if (json_is_str(v))
		return "string";
	if (json_is_bool(v))
		return "boolean";
	return json_is_num(v) ? "number" : "null";
}

size_t json_len(const struct json *v)
{
	size_t n = 0;

	json_foreach (m, v)
		n++;
	return n;
}

const struct json *json_at(const struct json *array, size_t i)
{
	json_foreach (m, array)
		if (i-- == 0)
			return m;
	return NULL;
}

const char *json_key(const struct json *member)
{
	return raw_const(member)->string;
}

const struct json *json_first(const struct json *v)
{
	return v ? (const struct json *)raw_const(v)->child : NULL;
}

const struct json *json_next(const struct json *member)
{
	return (const struct json *)raw_const(member)->next;
}

/* Compares two objects of the same size by sorting their members. */
static bool large_objects_are_equal(const struct json *x, const struct json *y)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	size_t n;
	const cJSON **of_x = json_sorted(a, raw_const(x), &n);
	const cJSON **of_y = json_sorted(a, raw_const(y), &n);

	for (size_t i = 0; i < n; i++)
		if (strcmp(of_x[i]->string, of_y[i]->string) != 0 ||
			!json_equal((const struct json *)of_x[i], (const struct json *)of_y[i]))
			return false;
	return true;
}

/* cJSON_Compare visits each member of an object twice, which doubles the time with each level. */
bool json_equal(const struct json *x, const struct json *y)
{
	const bool are_objects = json_is_object(x) && json_is_object(y);
	const struct json *next = json_first(y);

	if (!are_objects && !(json_is_array(x) && json_is_array(y)))
		return cJSON_Compare(raw_const(x), raw_const(y), 1);
	if (json_len(x) != json_len(y))
		return false;
	if (are_objects && json_at(x, MAX_SEARCHED))
		return large_objects_are_equal(x, y);
	json_foreach (member, x) {
		const bool is_in_order =
			!are_objects || strcmp(json_key(member), json_key(next)) == 0;

		if (!json_equal(member, is_in_order ? next : json_get(y, json_key(member))))
			return false;
		next = json_next(next);
	}
	return true;
}

bool json_has_str(const struct json *array, const char *text)
{
	json_foreach (element, array)
		if (str_eq(json_str(element), text))
			return true;
	return false;
}
