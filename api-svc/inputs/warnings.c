#include "api-svc/inputs/warnings.h"

#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* The compiler gets rules whose matches are resolved, so only the scan can warn about a match. */
struct toolkit_diagnostics warnings_collect(
	const struct inputs *in, const struct toolkit_diagnostics *compiled)
{
	struct toolkit_diagnostics all = { .warnings = compiled->warnings };

	vec_foreach (struct toolkit_diagnostic *, d, &in->scan.diagnostics.list)
		if (d->severity == TOOLKIT_WARNING && str_ends(d->path, ".match")) {
			vec_add(in->arena, &all.list, d);
			all.warnings++;
		}
	vec_foreach (struct toolkit_diagnostic *, d, &compiled->list)
		vec_add(in->arena, &all.list, d);
	return all;
}

/* Returns the condition DocumentWarnings. If this reconcile compiled nothing, the previous warnings
 * are kept. */
struct check warnings_check(const struct inputs *in, const struct toolkit_diagnostics *compiled)
{
	const struct json *before = status_condition(in->world->root, COND_DOCUMENT_WARNINGS);
	const char *code = json_get_str(before, "reason");
	const char *text = json_get_str(before, "message");

	if (compiled) {
		const struct toolkit_diagnostics all = warnings_collect(in, compiled);

		text = diagnostics_warnings(in->arena, &all, &code);
	}
	if (!code)
		return CHECK_NONE;
	return check_failed(in->arena, COND_DOCUMENT_WARNINGS, code, PATIENCE_NONE, "%s", text);
}
