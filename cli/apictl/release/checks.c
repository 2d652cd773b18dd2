#include "cli/apictl/release/checks.h"

#include "cli/apictl/cluster/view.h"
#include "cli/apictl/release/lost_guards.h"
#include "cli/apictl/release/new_urls.h"
#include "cli/manifests/declared.h"
#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/json/merge.h"

/* The compiler's inputs for the target API. */
struct releases {
	struct toolkit_inputs before;
	struct toolkit_inputs after;
	bool is_before_served; /* false if the target may never have served these documents */
};

/* Returns the API with the documents that it has saved for the image that it serves, or NULL if it
 * has none. Its own ConfigMaps may have an edit that was refused. */
static const struct json *api_as_served(struct arena *a, const struct json *api)
{
	const char *digest = api_image_digest(json_path(api, "status", "image", NULL));
	const struct json *entry = api_history_find(api, digest);

	/* An image enters the history only when its rollout is complete. */
	if (!entry)
		entry = json_first(json_path(api, "status", "history", NULL));
	if (!json_get(entry, "documents"))
		return NULL;
	struct json *served = json_dup(a, api);
	struct json *spec = json_sub(a, served, "spec");

	json_remove(spec, "image");
	json_remove(spec, "rollbackTo");
	json_set(a, spec, "definition",
		json_format(a, "{'swaggerConfigmapNames':%j}", json_get(entry, "documents")));
	return served;
}

static struct toolkit_inputs inputs_read(struct view *view, const struct json *api)
{
	const struct cluster cluster = view_cluster(view);

	view->api = api;
	return declared_read(&cluster, ref_of(api));
}

static void before_read(struct view *view, const struct json *api, struct releases *ret)
{
	const struct json *served = api_as_served(view->cli->arena, api);

	if (served)
		ret->before = inputs_read(view, served);
	ret->is_before_served = ret->before.n_documents > 0 || view->is_served;
	if (ret->before.n_documents == 0)
		ret->before = inputs_read(view, api);
}

/* Compiles the release with the target's settings. Returns the operator's errors, or NULL. */
static const char *after_read(struct view *view, const struct promotion *p, struct releases *ret)
{
	struct arena *a = view->cli->arena;
	struct json *maps = json_object(a);
	const char *warnings;

	vec_foreach (const struct promotion_file *, f, &p->files)
		json_set(a, maps, f->names[PROMOTION_FINAL],
			promotion_config_map(view->cli, f, PROMOTION_FINAL));
	view->config_maps = maps;
	ret->after = inputs_read(
		view, json_merge_patch(a, p->target, promotion_patch(a, p, PROMOTION_FINAL)));
	const struct cluster cluster = view_cluster(view);

	return declared_refusal(&cluster, ref_of(p->target), &warnings);
}

/* Prints losses (const char *) that --replace can accept. Returns how many are not accepted. */
static size_t replacements_print(const struct vec *losses, const char *remedy, bool may_replace)
{
	vec_foreach (const char *, loss, losses)
		if (may_replace)
			(void)fprintf(stderr, "accepted with --replace: %s\n", loss);
		else
			(void)fprintf(
				stderr, "%s; %s, or accept this with --replace\n", loss, remedy);
	return may_replace ? 0 : losses->n;
}

bool promotion_check(
	struct cli *target, const struct promotion *p, bool may_replace, struct err *err)
{
	struct arena *a = target->arena;
	struct releases r = { 0 };
	struct view view;

	if (!view_open(target, ref_of(p->target).name, &view, err))
		return false;
	before_read(&view, p->target, &r);
	const char *errors = after_read(&view, p, &r);

	if (view.has_failed) {
		*err = view.err;
		return false;
	}
	if (errors)
		return err_set(err, ERR_INVALID,
			"nothing was changed, because the operator would refuse this release in namespace \"%s\": %s",
			target->ns, errors);
	const struct toolkit_inputs nothing = { .settings = r.after.settings };
	const struct vec guards = lost_guards_find(
		a, r.is_before_served ? &r.before : &nothing, &r.after, p->source_settings);
	const struct vec urls = new_urls_find(a, p->target, &r.before, &r.after);
	size_t refusals = guards.n;

	vec_foreach (const char *, loss, &guards)
		(void)fprintf(stderr, "%s\n", loss);
	/* A refused promotion accepts nothing. */
	if (refusals == 0 || !may_replace) {
		refusals += replacements_print(&urls,
			"name the target's own in its spec.backends or spec.authorization",
			may_replace);
		refusals += replacements_print(&p->dropped, "add it to the source", may_replace);
	}
	return refusals == 0 ||
	       err_set(err, ERR_INVALID,
		       "nothing was changed in namespace \"%s\", for the reasons above",
		       target->ns);
}
