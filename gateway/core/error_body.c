#include "gateway/core/error_body.h"

#include <string.h>

#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_TEMPLATE_BYTES = 2048,
	MAX_PLACEHOLDERS = 16, /* bounds the response, because a detail can quote a long path */
};

static const char *const placeholders[] = { "$status", "$code", "$title", "$detail", "$requestId" };

static bool text_check(const char *text, size_t *n_placeholders, struct err *err)
{
	if (str_is_among(text, placeholders, ARRAY_LEN(placeholders)))
		return ++*n_placeholders <= MAX_PLACEHOLDERS ||
		       err_set(err, ERR_LIMIT, "has more than %d placeholders; remove some",
			       MAX_PLACEHOLDERS);
	for (size_t i = 0; i < ARRAY_LEN(placeholders); i++)
		if (strstr(text, placeholders[i]))
			return err_set(err, ERR_INVALID,
				"has a placeholder inside \"%.100s\"; write \"%s\" as a whole string",
				text, placeholders[i]);
	return *text != '$' ||
	       err_set(err, ERR_INVALID,
		       "has the unknown placeholder \"%.100s\"; use $status, $code, $title, $detail or $requestId",
		       text);
}

static bool value_check(const struct json *v, size_t *n_placeholders, struct err *err)
{
	if (json_is_str(v))
		return text_check(json_str(v), n_placeholders, err);
	json_foreach (child, v)
		if (!value_check(child, n_placeholders, err))
			return false;
	return true;
}

const struct json *error_body_parse(struct arena *a, const char *text, struct err *err)
{
	const size_t n = strlen(text);
	size_t n_placeholders = 0;

	if (n > MAX_TEMPLATE_BYTES) {
		err_set(err, ERR_LIMIT, "has %zu bytes; shorten it to %d", n, MAX_TEMPLATE_BYTES);
		return NULL;
	}
	const struct json *template = json_parse_exact(a, text, n, err);

	if (!template) {
		err_wrap(err, "must be JSON with each placeholder in quotes");
		return NULL;
	}
	return value_check(template, &n_placeholders, err) ? template : NULL;
}

struct json *error_body_fill(
	struct arena *a, const struct json *template, const struct json *values)
{
	const char *text = json_str(template);

	if (text && *text == '$')
		return json_dup(a, json_get(values, text + 1));
	if (!json_first(template))
		return json_dup(a, template);
	struct json *copy = json_is_array(template) ? json_array(a) : json_object(a);

	json_foreach (child, template) {
		struct json *filled = error_body_fill(a, child, values);

		if (json_is_array(template))
			json_add(copy, filled);
		else
			json_append(a, copy, json_key(child), filled);
	}
	return copy;
}
