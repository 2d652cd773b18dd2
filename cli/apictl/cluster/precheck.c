#include "cli/apictl/cluster/precheck.h"

#include <stdio.h>
#include <string.h>

#include "cli/apictl/cluster/document.h"
#include "cli/apictl/cluster/publish.h"
#include "compiler/document/overlay.h"
#include "compiler/document/stub.h"
#include "compiler/policy/policy.h"
#include "compiler/toolkit.h"
#include "gateway/core/contract/setting.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/json/merge.h"

static struct findings spec_decode(struct arena *a, const struct json *object, struct api *ret)
{
	struct findings f;
	struct err why;

	findings_init(&f, a);
	api_decode(a, object, ret, &f);
	/* A value with $(NAME) cannot be checked, because Kubernetes expands it only when the pod
	 * starts. */
	vec_foreach (const struct api_env *, e, &ret->env)
		if (!strstr(e->value, "$(") && !setting_check(e->name, e->value, &why))
			finding_add(&f, FINDING_INVALID_ENV, "spec.environmentVariables", "%s",
				why.msg);
	return f;
}

static bool findings_contain(const struct findings *all, const struct finding *wanted)
{
	vec_foreach (const struct finding *, f, &all->all)
		if (str_eq(f->path, wanted->path) && str_eq(f->message, wanted->message))
			return true;
	return false;
}

/* Fails if the write would add an error to the spec. Sets *ret to the API as it will be after the
 * write. */
static bool spec_check(struct arena *a, const struct json *body, const struct json *live,
	struct api *ret, struct err *err)
{
	const struct findings before = live ? spec_decode(a, live, ret) : (struct findings){ 0 };
	const struct findings after = spec_decode(a, json_merge_patch(a, live, body), ret);

	vec_foreach (const struct finding *, f, &after.all)
		if (finding_is_fatal(f->kind) && !findings_contain(&before, f))
			return err_set(err, ERR_INVALID,
				"the operator would reject this API: %s: %s; nothing was changed",
				f->path, f->message);
	return true;
}

/* Reads the API's overlays. A missing one is not an error, because the operator waits for it. */
static bool overlays_get(struct cli *cli, const struct json *live, struct vec *ret, struct err *err)
{
	const struct vec names =
		json_texts(cli->arena, json_path(live, "spec", "definition", "overlays", NULL));
	const struct json *map;

	vec_foreach (const char *, name, &names)
		if (!publish_get(cli, KIND_CONFIG_MAP, name, &map, err) ||
			(map && !overlays_add(cli->arena, map, name, ret, err)))
			return err_wrap(err, "ConfigMap %s", name);
	return true;
}

/* Adds the APIPolicies that select this namespace to the API's settings, if the user may list
 * them. */
static bool policies_add(struct cli *cli, struct api *api, struct err *err)
{
	struct vec all = { 0 }, selected = { 0 };
	bool is_known;

	if (!api_policies_list(cli, &all, &is_known, err))
		return false;
	vec_foreach (const struct object *, o, &all)
		policy_select(cli->arena, o->json, cli->ns, &selected);
	if (is_known)
		api->settings = policy_add_to_fields(cli->arena, api->settings, &selected);
	return true;
}

static bool documents_check(struct arena *a, const char *name, const struct api *api,
	const struct vec *documents, const struct vec *overlays, struct err *err)
{
	struct toolkit_document *texts = arena_alloc(a, (documents->n + 1) * sizeof(*texts));
	struct toolkit_scan scan;
	size_t n = 0;

	vec_foreach (const struct document *, d, documents)
		texts[n++] = *d->whole;
	if (api->has_only_routes) {
		const char *stub = stub_text(a, name);

		texts[n++] =
			(struct toolkit_document){ .name = "", .text = stub, .n = strlen(stub) };
	} else if (n == api->definitions.n) {
		overlays_apply(a, overlays, texts, &api->definitions);
	}
	/* With spec.image, the operator does not compile the documents, so they are only
	 * scanned. */
	(api->image ? toolkit_scan : toolkit_check_inputs)(a,
		&(struct toolkit_inputs){
			.documents = texts, .n_documents = n, .fields = api->settings },
		&scan);
	vec_foreach (const struct toolkit_diagnostic *, d, &scan.diagnostics.list)
		(void)fprintf(stderr, "%s\n", toolkit_diagnostic_text(a, d));
	return !scan.diagnostics.errors ||
	       err_set(err, ERR_INVALID,
		       "the operator would reject this API: correct the %zu error%s above; nothing was changed",
		       scan.diagnostics.errors, scan.diagnostics.errors == 1 ? "" : "s");
}

bool precheck_api(struct cli *cli, const struct json *body, const struct json *live,
	const struct vec *documents, struct err *err)
{
	struct vec overlays = { 0 };
	struct api api;

	return spec_check(cli->arena, body, live, &api, err) &&
	       overlays_get(cli, live, &overlays, err) && policies_add(cli, &api, err) &&
	       documents_check(cli->arena, ref_of(body).name, &api, documents, &overlays, err);
}
