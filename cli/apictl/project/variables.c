#include "cli/apictl/project/variables.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "portal/project/project.h"

/* Replaces a reference while its document is parsed. The reference's offset follows it. */
#define MARKER "apictl_reference_"

enum {
	MAX_TEXT = 4 * PROJECT_MAX_TEXT
};

/* Where a reference is in a document. Through a YAML alias, it can be in both places. */
enum {
	IN_SETTING = 1 << 0,
	IN_PROSE = 1 << 1,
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

/* Expands the references in a text. `places` has an entry for each byte, and limits this to the
 * references in settings. If it is NULL, all are expanded. */
static bool text_expand(struct arena *a, const char *text, bool allows_bare,
	const unsigned char *places, const char **ret, struct err *err)
{
	const char *start = text;
	struct str out;

	*ret = text;
	if (!strchr(text, '$'))
		return true;
	str_init(&out, a, MAX_TEXT);
	while (*text) {
		const char *name = NULL;
		const bool is_wanted = !places || places[text - start] == IN_SETTING;
		const size_t n = is_wanted ? reference_parse(a, text, allows_bare, &name) : 0;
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
	return text_expand(a, text, false, NULL, ret, err);
}

bool variables_replace_all(
	struct arena *a, const struct json *v, struct json **ret, struct err *err)
{
	const char *text;
	struct json *child;

	if (json_is_str(v)) {
		if (!text_expand(a, json_str(v), true, NULL, &text, err))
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

/* ---- documents ---- */

static bool key_is_prose(const char *key)
{
	static const char *const words[] = { "description", "summary", "example", "examples",
		"samples" };

	/* Extensions such as x-codeSamples count, too. */
	for (size_t i = 0; key && i < ARRAY_LEN(words); i++)
		if (str_eq(key, words[i]) || (str_starts(key, "x-") && strcasestr(key, words[i])))
			return true;
	return false;
}

static bool markers_insert(struct arena *a, const char *text, struct str *ret, struct err *err)
{
	str_init(ret, a, MAX_TEXT);
	for (size_t offset = 0; text[offset];) {
		const char *name;
		const size_t n = reference_parse(a, text + offset, false, &name);

		if (n > 0)
			str_addf(ret, MARKER "%zu_", offset);
		else
			str_addc(ret, text[offset]);
		offset += n > 0 ? n : 1;
	}
	return str_ok(ret, "text with environment variables", err);
}

static void markers_note(const char *text, unsigned char place, unsigned char *places, size_t n)
{
	while (text && (text = strstr(text, MARKER)) != NULL) {
		text += strlen(MARKER);
		const size_t offset = strtoul(text, NULL, 10);

		if (offset < n)
			places[offset] |= place;
	}
}

static void places_find(const struct json *v, unsigned char place, unsigned char *places, size_t n)
{
	markers_note(json_str(v), place, places, n);
	json_foreach (member, v) {
		markers_note(json_key(member), place, places, n);
		places_find(member, key_is_prose(json_key(member)) ? IN_PROSE : place, places, n);
	}
}

/* The document is parsed only to locate the references. They are replaced in its text, so that the
 * layout is unchanged and `port: ${PORT}` becomes a number. */
bool variables_replace_in_settings(
	struct arena *a, const char *text, const char **ret, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const size_t n = strlen(text);
	const struct json *document;
	unsigned char *places;
	struct str marked;

	*ret = text;
	if (!strstr(text, "${"))
		return true;
	if (!markers_insert(scratch, text, &marked, err))
		return false;
	document = yaml_parse(scratch, marked.ptr, marked.len, NULL, err);
	if (!document)
		return false;
	places = arena_alloc(scratch, n);
	places_find(document, IN_SETTING, places, n);
	return text_expand(a, text, false, places, ret, err);
}
