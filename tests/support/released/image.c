#include "tests/support/released/image.h"

#include "compiler/bundle.h"
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

const char *released_image_compile(struct arena *a, const char *stem)
{
	struct toolkit_diagnostics diagnostics = { 0 };
	struct toolkit_inputs in = { 0 };
	struct err err = { .msg = "" };
	const char *stage = test_file(a, arena_printf(a, "%s.stage", stem), NULL);
	const struct contract *c;

	if (!stage_read(a, stage, strlen(stage), &in, &err) ||
		!bundle_read(a, test_file(a, arena_printf(a, "%s.jsonl", stem), NULL), &in, &err))
		fail_msg("%s is not read: %s", stem, err.msg);
	c = toolkit_compile(a, &in, &diagnostics);
	if (!c)
		fail_msg("%s does not compile", stem);
	return toolkit_contract_text(a, c);
}
