#include "cli/manifests/review/guards.h"

#include "api-svc/image/build.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "compiler/document/openapi.h"
#include "compiler/guard/rivals.h"
#include "compiler/guard/routes.h"
#include "compiler/guard/trusted_headers.h"
#include "lib/base/arena.h"

static void operation_review(
	struct review *r, const struct model *m, const struct model_operation *op)
{
	struct arena *a = r->cluster->arena;
	struct vec headers = { 0 };

	for (size_t i = 0; op->security && op->security->unbound >> i; i++)
		if (op->security->unbound & 1U << i)
			review_change(r,
				"%s: will refuse the callers of Security \"%s\", because the document reserves it for others; "
				"if they need it, list their Security in a rule's security",
				operation_describe(a, op),
				((const struct model_name *)m->securities->names.at[i])->name);
	trusted_headers_add_wider(a, op, &headers);
	vec_foreach (const char *, name, &headers)
		review_possible_change(r,
			"%s: will drop the caller's header %.128s, because a wider route fills it; "
			"if the backend needs the caller's value, add headers: {request: {}}",
			operation_describe(a, op), name);
}

void guards_review(struct review *r, const struct inputs *in)
{
	struct arena *a = r->cluster->arena;
	struct toolkit_inputs inputs = build_inputs(in);
	struct toolkit_diagnostics ignored = { 0 };
	struct reader whole = { .a = a, .diagnostics = &ignored, .document = "" };
	struct vec models = { 0 };

	inputs.is_accepted_revision = true;
	for (size_t i = 0; i < inputs.n_documents; i++) {
		struct model *m = openapi_read(a, &inputs.documents[i], &inputs, &ignored);

		if (!m || ignored.errors > 0)
			return;
		vec_add(a, &models, m);
	}
	routes_check(&models);
	rivals_find(&whole, &models, &inputs.settings);
	vec_foreach (const struct model *, m, &models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations)
				if (!operation_is_closed(op))
					operation_review(r, m, op);
}
