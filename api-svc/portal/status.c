#include "api-svc/portal/status.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/portal_status.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

void portal_status_need(const struct inputs *in, struct needs *n)
{
	struct ref source;

	/* The right to read it is removed together with the portal. */
	if (portal_status_find(in, &source))
		need_optional_input(n, source);
}

/* Returns the portal's settings for a document, or its spec if nobody has overridden them. */
static const struct json *settings_find(const struct inputs *in, const struct json *spec)
{
	const char *text = portal_status_entry(in, "overrides");
	struct err ignored; /* the portal repairs a damaged ConfigMap */
	const struct json *overridden =
		text ? json_parse(in->arena, text, strlen(text), &ignored) : NULL;

	json_foreach (document, overridden)
		if (str_eq(json_get_str(document, "basePath"), json_get_str(spec, "context")))
			return document;
	return spec;
}

static struct json *document_status(
	struct arena *a, const struct json *spec, const struct json *settings)
{
	return json_prune(json_format(a,
		"{'basePath':%s,'title':%s,'version':%s,'state':%s,'visibility':%s,'roles':%j,'approval':%b,'overriddenBy':%j}",
		json_get_str(spec, "context"), json_get_str(spec, "title"),
		json_get_str(spec, "version"), json_get_str(settings, "state"),
		json_get_str(settings, "visibility"), json_get(settings, "roles"),
		json_is_true(json_get(settings, "approval")) ||
			json_is_true(json_get(settings, "unoffered")),
		json_get(settings, "overriddenBy")));
}

/* Joins the documents' distinct states, because a column of kubectl shows only one value. */
static const char *states_text(struct arena *a, const struct json *documents)
{
	const char *text = "";

	json_foreach (document, documents) {
		const char *state = json_get_str(document, "state");

		if (state && !strstr(text, state))
			text = arena_printf(a, "%s%s%s", text, *text ? "," : "", state);
	}
	return text;
}

void portal_status_set(struct plan *p, const struct inputs *in, const struct vec *specs)
{
	struct arena *a = p->arena;
	struct json *documents = json_array(a);
	struct ref source;

	if (specs->n == 0 || !portal_status_find(in, &source))
		return;
	vec_foreach (const struct json *, spec, specs)
		json_add(documents, document_status(a, spec, settings_find(in, spec)));
	json_set(a, p->status, "portal",
		json_format(
			a, "{'state':%s,'documents':%j}", states_text(a, documents), documents));
}
