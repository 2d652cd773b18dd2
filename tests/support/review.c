#include "tests/support/review.h"

#include "cli/apictl/cluster/check.h"
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "tests/support/unit.h"

const char *review_text(struct served *s)
{
	struct cli cli = { .arena = s->arena, .kube = memory_kube(&s->memory) };
	const unsigned int writes = s->memory.writes;
	struct toolkit_diagnostics found = { 0 };
	const char *text = "";
	struct err err;
	size_t n_apis;

	if (!check_cluster(&cli, &found, &n_apis, &err))
		fail_msg("%s", err.msg);
	assert_int_equal(s->memory.writes, writes);
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
		text = arena_printf(s->arena, "%s%s %s: %s: %s\n", text,
			d->severity == TOOLKIT_ERROR ? "error" : "warning", d->code, d->document,
			d->message);
	return text;
}

void review_assert_has(struct served *s, const char *text)
{
	const char *all = review_text(s);

	if (!strstr(all, text))
		fail_msg("\"%s\" is not in:\n%s", text, all);
}

void review_assert_lacks(struct served *s, const char *text)
{
	const char *all = review_text(s);

	if (strstr(all, text))
		fail_msg("\"%s\" is in:\n%s", text, all);
}
