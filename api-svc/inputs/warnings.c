#include "api-svc/inputs/warnings.h"

#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_LIST_BYTES = 1000,
};

/* Appends an object to the list in `s`. If it does not fit, *left_out is incremented instead. */
static void add_ignored(struct str *s, size_t *left_out, enum kind kind, const char *name)
{
	size_t before = s->len;

	str_addf(s, "%s%s \"%s\"", before > 0 ? ", " : "", kind_info(kind)->kind, name);
	*left_out += s->len == before;
}

/* Lists the objects whose edits have no effect if an earlier release built spec.image, because such
 * images have those objects compiled in. A Security is listed only if it has issuers or a key
 * manager's URL. Its credentials are mounted into the pod, so edits to them still apply. */
static const char *ignored_objects(struct arena *a, const struct inputs *in)
{
	size_t left_out = 0;
	struct str s;

	str_init(&s, a, MAX_LIST_BYTES);
	vec_foreach (const char *, map, &in->api.definitions)
		add_ignored(&s, &left_out, KIND_CONFIG_MAP, map);
	for (size_t i = 0; i < in->n_securities; i++)
		if (in->securities[i].n_issuers > 0 || in->securities[i].endpoint)
			add_ignored(&s, &left_out, KIND_SECURITY, in->securities[i].name);
	for (size_t i = 0; i < in->n_endpoints; i++)
		add_ignored(&s, &left_out, KIND_TARGET_ENDPOINT, in->endpoints[i].name);
	for (size_t i = 0; i < in->scan.tiers.n; i++)
		if (world_get(in->world, KIND_RATE_LIMITING, in->ns, in->scan.tiers.at[i]))
			add_ignored(&s, &left_out, KIND_RATE_LIMITING, in->scan.tiers.at[i]);
	vec_foreach (const char *, map, &in->api.overlays)
		add_ignored(&s, &left_out, KIND_CONFIG_MAP, map);
	vec_foreach (const char *, map, &in->api.hooks)
		add_ignored(&s, &left_out, KIND_CONFIG_MAP, map);
	vec_foreach (const char *, secret, &in->api.endpoint_certificates)
		add_ignored(&s, &left_out, KIND_SECRET, secret);
	return left_out > 0 ? arena_printf(a, "%s and %zu more", s.ptr, left_out) : s.ptr;
}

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
 * are kept, unless the reason is a spec.image that does not match the documents. */
struct check warnings_check(const struct inputs *in, const struct toolkit_diagnostics *compiled)
{
	const struct json *before = status_condition(in->world->root, COND_DOCUMENT_WARNINGS);
	const char *code = json_get_str(before, "reason");
	const char *text = json_get_str(before, "message");

	if (compiled) {
		const struct toolkit_diagnostics all = warnings_collect(in, compiled);

		text = diagnostics_warnings(in->arena, &all, &code);
	} else if (in->api.image && in->scanned && !in->rollback.entry) {
		code = REASON_OBJECTS_IGNORED;
		text = arena_printf(in->arena,
			"spec.image %s does not have the tag of these documents. It does not start if it has other "
			"documents, or has them in another order. If an earlier release built it, it starts and ignores %s",
			in->api.image, ignored_objects(in->arena, in));
	}
	if (!code)
		return CHECK_NONE;
	return check_failed(in->arena, COND_DOCUMENT_WARNINGS, code, PATIENCE_NONE, "%s", text);
}
