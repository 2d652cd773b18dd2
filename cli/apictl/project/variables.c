#include "cli/apictl/project/variables.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/project/project.h"

enum {
	MAX_TEXT = 4 * PROJECT_MAX_TEXT
};

static size_t name_length(const char *text)
{
	return strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789");
}

/* Parses a leading "${NAME}", or also "$NAME" if allows_bare is set. Returns its length, or 0. */
static size_t reference_parse(
	struct arena *a, const char *text, bool allows_bare, const char **ret_name)
{
	const bool braces = text[0] == '$' && text[1] == '{';
	const size_t start = braces ? 2 : 1;
	size_t n;

	if (text[0] != '$' || (!braces && !allows_bare))
		return 0;
	n = name_length(text + start);
	if (n == 0 || (braces && text[start + n] != '}'))
		return 0;
	*ret_name = arena_dupn(a, text + start, n);
	return start + n + braces;
}

static bool text_expand(
	struct arena *a, const char *text, bool allows_bare, const char **ret, struct err *err)
{
	struct str out;

	*ret = text;
	if (!strchr(text, '$'))
		return true;
	str_init(&out, a, MAX_TEXT);
	while (*text) {
		const char *name = NULL;
		const size_t n = reference_parse(a, text, allows_bare, &name);
		const char *value = n ? getenv(name) : NULL;

		if (n && !value)
			return err_set(err, ERR_INVALID,
				"%.*s is required, please set the environment variable", (int)n,
				text);
		if (value)
			str_add(&out, value);
		else
			str_addc(&out, *text);
		text += n ? n : 1;
	}
	*ret = out.ptr;
	return str_ok(&out, "text with environment variables", err);
}

bool variables_replace(struct arena *a, const char *text, const char **ret, struct err *err)
{
	return text_expand(a, text, false, ret, err);
}

bool variables_replace_all(
	struct arena *a, const struct json *v, struct json **ret, struct err *err)
{
	const char *text;
	struct json *child;

	if (json_is_str(v)) {
		if (!text_expand(a, json_str(v), true, &text, err))
			return false;
		*ret = json_string(a, text);
		return true;
	}
	if (!json_is_object(v) && !json_is_array(v)) {
		*ret = json_dup(a, v);
		return true;
	}
	*ret = json_is_object(v) ? json_object(a) : json_array(a);
	json_foreach (member, v) {
		if (!variables_replace_all(a, member, &child, err))
			return false;
		if (json_is_object(v))
			json_set(a, *ret, json_key(member), child);
		else
			json_add(*ret, child);
	}
	return true;
}
