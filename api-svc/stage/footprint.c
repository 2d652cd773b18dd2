#include "api-svc/stage/footprint.h"

#include "api-svc/names.h"
#include "api-svc/stage/stage.h"
#include "lib/api/host.h"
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

struct footprint footprint_read(struct arena *a, const struct stage *stage)
{
	const char *text = stage_file(a, stage, STAGE_NESTING);
	struct err ignored;
	const struct json *nesting = text ? json_parse(a, text, strlen(text), &ignored) : NULL;
	struct footprint f = { .paths =
				       member_paths_read(a, stage_file(a, stage, STAGE_BASE_PATHS)),
		.hosts = json_texts(a, json_get(nesting, "hosts")) };

	f.paths.vacated = json_texts(a, json_get(nesting, "vacated"));
	return f;
}

bool footprint_leads_to(const struct footprint *from, const struct footprint *to)
{
	/* At a common host, the outer member has vacated the inner one's path at all of its hosts.
	 */
	const bool is_nested = hosts_overlap(&from->paths.hosts, &to->paths.hosts);

	vec_foreach (const char *, x, &from->paths.base)
		vec_foreach (const char *, y, &to->paths.base)
			if (is_nested ? base_path_contains(x, y) : base_paths_overlap(x, y))
				return true;
	return false;
}
