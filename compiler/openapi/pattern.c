#include "compiler/openapi/pattern.h"

#include <string.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool text_is_pattern(const char *text)
{
	return strpbrk(text, "|[^") || strstr(text, ".+") || strstr(text, ")+") ||
	       str_ends(text, "$");
}

const char *pattern_generalize(struct arena *a, const char *path)
{
	const char *general = "";
	bool has_pattern = false;

	for (struct span left = span_of(path); left.n > 0;) {
		const struct span segment = segment_cut(&left);
		const char *text = arena_dupn(a, segment.at, segment.n);

		has_pattern |= text_is_pattern(text);
		if (text_is_pattern(text))
			text = arena_printf(
				a, "{segment%u}", contract_template_segment(path, segment.at));
		general = arena_printf(a, "%s/%s", general, text);
	}
	return has_pattern ? general : NULL;
}

void pattern_refuse(struct reader *r, const char *code, struct place p, const char *general)
{
	reader_refuse_edit(r, code, p, "the gateway refuses the calls that would pass its guards",
		"is \"%.200s\", which would be matched literally and not as a regular expression; write an entry for each path, or \"%.200s\" for any text in those places, or percent-encode a literal character",
		json_str(p.at), general);
}

/* Returns whether the text at the start of a segment names the whole segment, as in "api*". */
static bool segment_has_name(struct arena *a, const char *start)
{
	const char *text = arena_dupn(a, start, strcspn(start, "/"));

	return !strpbrk(text, "|[{+\\:");
}

const char *pattern_suggest_prefix(struct arena *a, const char *path)
{
	path += strspn(path, "~^* ");
	size_t n = strcspn(path, "*(?#$|[^+\\:");
	const char *slash = memrchr(path, '/', n);
	const char *start = slash ? slash + 1 : path;
	struct err ignored;

	if (path[n] && !segment_has_name(a, start))
		n = (size_t)(start - path);
	while (n > 0 && strchr("/.", path[n - 1]))
		n--;
	const char *prefix =
		arena_printf(a, "%s%.*s/*", n > 0 && *path != '/' ? "/" : "", (int)n, path);

	return !strchr(prefix, '%') && contract_template_ok(prefix, &ignored) ? prefix : "/api/*";
}

const char *pattern_suggest_route(struct arena *a, const char *path)
{
	const char *prefix = pattern_suggest_prefix(a, path);
	const char *stem = arena_dupn(a, prefix, strlen(prefix) - strlen("/*"));
	const bool ends_with_separator = str_ends(stem, "_") || str_ends(stem, "-");

	if (!ends_with_separator || strstr(path, arena_printf(a, "%s/", stem)))
		return prefix;
	return arena_printf(a, "\"%s{id}/*\"", stem);
}
