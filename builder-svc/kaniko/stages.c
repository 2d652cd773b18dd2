#include "builder-svc/kaniko/stages.h"

#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the text between prefix and the next `end`, and moves *line behind it. */
static const char *word_take(struct arena *a, const char **line, const char *prefix, char end)
{
	const char *word;

	if (!str_starts(*line, prefix))
		return NULL;
	word = *line + strlen(prefix);
	*line = strchrnul(word, end);
	return arena_dupn(a, word, (size_t)(*line - word));
}

static bool file_is_in(const char *folder, const char *path)
{
	return path && str_starts(path, folder) && name_is_subdomain(path + strlen(folder));
}

static bool label_parse(struct arena *a, const char *line, struct json *labels)
{
	const char *key = word_take(a, &line, "LABEL ", '=');
	struct err ignored = { .code = ERR_NONE };
	const char *value;

	if (!key || !name_is_annotation(key) || *line != '=')
		return false;
	value = json_str(json_parse(a, line + 1, strlen(line + 1), &ignored));
	json_set_str(a, labels, key, value);
	return value != NULL;
}

static bool line_parse(struct arena *a, const char *line, struct stages *s)
{
	const char **image = s->toolkit_image ? &s->runtime_image : &s->toolkit_image;

	if (!*image && str_starts(line, "FROM ")) {
		*image = word_take(a, &line, "FROM ", ' ');
		return name_is_image(*image);
	}
	if (!s->runtime_image || *line == '\0')
		return true;
	if (s->source || !str_starts(line, "COPY "))
		return label_parse(a, line, s->labels);
	s->source = word_take(a, &line, "COPY --from=build ", ' ');
	s->destination = word_take(a, &line, " ", '\0');
	return file_is_in("/out/", s->source) && file_is_in("/etc/gateway/", s->destination);
}

const struct stages *stages_parse(struct arena *a, const char *dockerfile)
{
	struct stages *s = arena_alloc(a, sizeof(*s));

	*s = (struct stages){ .labels = json_object(a) };
	while (dockerfile && *dockerfile) {
		const size_t n = strcspn(dockerfile, "\n");

		if (!line_parse(a, arena_dupn(a, dockerfile, n), s))
			return NULL;
		dockerfile += n + (dockerfile[n] == '\n');
	}
	return s->source ? s : NULL;
}
