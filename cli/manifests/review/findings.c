#include "cli/manifests/review/findings.h"

#include <ctype.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"

/* The diagnostics of one object are adjacent, so the search ends at another object's. */
static bool diagnostic_is_known(const struct vec *list, const struct toolkit_diagnostic *d)
{
	for (size_t i = list->n; i > 0; i--) {
		const struct toolkit_diagnostic *other = list->at[i - 1];

		if (!str_eq(other->document, d->document))
			break;
		if (str_eq(other->message, d->message))
			return true;
	}
	return false;
}

void review_add(
	struct review *r, enum toolkit_severity severity, const char *code, const char *message)
{
	struct toolkit_diagnostic *d = arena_alloc(r->arena, sizeof(*d));
	char *text = arena_dup(r->arena, message);

	/* The text may quote a team's object, which must not control the administrator's terminal.
	 */
	for (char *c = text; *c; c++)
		*c = iscntrl((unsigned char)*c) ? '?' : *c;
	*d = (struct toolkit_diagnostic){ .severity = severity,
		.code = arena_dup(r->arena, code),
		.document = arena_printf(r->arena, "%s %s/%s", kind_info(r->object.kind)->kind,
			r->object.ns, r->object.name),
		.path = "",
		.message = text };
	if (diagnostic_is_known(&r->diagnostics->list, d))
		return;
	vec_add(r->arena, &r->diagnostics->list, d);
	if (severity == TOOLKIT_ERROR)
		r->diagnostics->errors++;
	else
		r->diagnostics->warnings++;
}
