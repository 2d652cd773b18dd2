/* Any two texts as the files of a project: what is accepted can be listed, converted and exported.
 */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "portal/project/archive.h"
#include "portal/project/project.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static void add(struct arena *a, struct vec *files, const char *name, const char *text, size_t n)
{
	struct archive_file *f = arena_alloc(a, sizeof(*f));

	*f = (struct archive_file){ name, arena_dupn(a, text, n), n };
	vec_add(a, files, f);
}

static void must_read(struct arena *a, const struct project *p)
{
	struct project again;
	struct err err;
	size_t n;
	const char *bytes = project_write(a, p, &n);

	if (!project_read(a, bytes, n, &again, &err) ||
		!str_eq(project_name(p), project_name(&again)))
		abort();
}

/* A line "---" divides api.yaml and swagger.yaml. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text = (const char *)data;
	const char *end = n > 0 ? memmem(text, n, "---\n", 4) : NULL;
	struct vec files = { .n = 0 };
	struct project p;
	struct err err;
	const char *bytes;

	if (!end)
		return 0;
	add(a, &files, "Meta-information/api.yaml", text, (size_t)(end - text));
	add(a, &files, "Meta-information/swagger.yaml", end + 4, n - (size_t)(end - text) - 4);
	bytes = archive_write(a, "p", &files, &n);
	if (!project_read(a, bytes, n, &p, &err))
		return 0;
	(void)project_listing(a, &p);
	must_read(a, &p);
	project_convert(a, &p, PROJECT_JSON);
	must_read(a, &p);
	project_convert(a, &p, PROJECT_YAML);
	must_read(a, &p);
	return 0;
}
