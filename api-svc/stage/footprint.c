#include "api-svc/stage/footprint.h"

#include "api-svc/names.h"
#include "api-svc/stage/stage.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

void footprint_write(struct arena *a, const struct footprint *f, struct json *files)
{
	stage_entry_set(a, files, STAGE_BASE_PATHS, member_paths_write(a, &f->paths));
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
	const char *text = stage_file(a, stage, STAGE_NESTING);
	struct err ignored;
	const struct json *nesting = text ? json_parse(a, text, strlen(text), &ignored) : NULL;
	struct footprint f = { .paths =
				       member_paths_read(a, stage_file(a, stage, STAGE_BASE_PATHS)),
		.hosts = texts_read(a, json_get(nesting, "hosts")) };

	f.paths.vacated = texts_read(a, json_get(nesting, "vacated"));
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
