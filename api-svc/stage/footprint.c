#include "api-svc/stage/footprint.h"

#include "api-svc/names.h"
#include "api-svc/stage/stage.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

void footprint_write(struct arena *a, const struct footprint *f, struct json *files)
{
	const char *lines = "";

	vec_foreach (const char *, path, &f->paths.base)
		lines = arena_printf(a, "%s%s\n", lines, path);
	stage_entry_set(a, files, STAGE_BASE_PATHS, lines);
	if (f->paths.vacated.n + f->hosts.n > 0)
		stage_entry_set(a, files, STAGE_NESTING,
			json_canonical(a, json_format(a, "{'vacated':%j,'hosts':%j}",
						  json_of_texts(a, &f->paths.vacated),
						  json_of_texts(a, &f->hosts))));
}

static struct vec texts_read(struct arena *a, const struct json *list)
{
	struct vec texts = { 0 };

	json_foreach (text, list)
		if (json_is_str(text))
			vec_add(a, &texts, arena_dup(a, json_str(text)));
	return texts;
}

struct footprint footprint_read(struct arena *a, const struct stage *stage)
{
	struct span lines = span_of(stage_file(a, stage, STAGE_BASE_PATHS));
	const char *text = stage_file(a, stage, STAGE_NESTING);
	struct err ignored;
	const struct json *nesting = text ? json_parse(a, text, strlen(text), &ignored) : NULL;
	struct footprint f = { .paths.vacated = texts_read(a, json_get(nesting, "vacated")),
		.hosts = texts_read(a, json_get(nesting, "hosts")) };

	for (struct span path; span_next(&lines, '\n', &path);)
		if (path.n > 0)
			vec_add(a, &f.paths.base, arena_dupn(a, path.at, path.n));
	return f;
}

bool footprint_contains(const struct footprint *outer, const struct footprint *inner)
{
	vec_foreach (const char *, x, &outer->paths.base)
		vec_foreach (const char *, y, &inner->paths.base)
			if (base_path_contains(x, y))
				return true;
	return false;
}
