#include "cli/apictl/release/promote.h"

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/publish.h"
#include "cli/apictl/cluster/wait.h"
#include "cli/apictl/release/checks.h"
#include "cli/apictl/release/outcome.h"
#include "cli/apictl/release/promotion.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/json/json.h"
#include "lib/json/merge.h"
#include "lib/kube/kube.h"
#include "lib/yaml/yaml.h"

/* ---- a dry run ---- */

static void objects_print(struct cli *cli, const struct promotion *p)
{
	struct arena *a = cli->arena;
	const struct json *api =
		json_merge_patch(a, p->target, promotion_patch(a, p, PROMOTION_FINAL));
	struct json *metadata = json_format(a, "{'name':%s,'namespace':%s,'labels':%j}",
		ref_of(api).name, cli->ns, json_path(api, "metadata", "labels", NULL));

	json_foreach (note, json_path(api, "metadata", "annotations", NULL))
		if (!str_eq(json_key(note), "kubectl.kubernetes.io/last-applied-configuration"))
			json_set(a, json_sub(a, metadata, "annotations"), json_key(note),
				json_dup(a, note));
	vec_foreach (const struct promotion_file *, f, &p->files)
		(void)fprintf(cli->out, "%s---\n",
			yaml_text(a, promotion_config_map(cli, f, PROMOTION_FINAL)));
	(void)fputs(
		yaml_text(a,
			json_format(a,
				"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':%j,'spec':%j}",
				json_prune(metadata), json_get(api, "spec"))),
		cli->out);
	publish_warn_of_rollback(p->target);
}

/* ---- writing ---- */

/* Returns a merge patch that gives the ConfigMap `live` exactly the entries of `map`. */
static struct json *entries_patch(struct arena *a, const struct json *live, struct json *map)
{
	static const char *const members[] = { "data", "binaryData" };

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		json_foreach (entry, json_get(live, members[i]))
			if (!json_path(map, members[i], json_key(entry), NULL))
				json_set(a, json_sub(a, map, members[i]), json_key(entry),
					json_null(a));
	return map;
}

static bool config_maps_write(
	struct cli *cli, const struct promotion *p, enum promotion_phase phase, struct err *err)
{
	struct arena *a = cli->arena;

	vec_foreach (const struct promotion_file *, f, &p->files) {
		struct json *map = promotion_config_map(cli, f, phase);
		const struct json *live = NULL;

		if (!publish_get(cli, KIND_CONFIG_MAP, f->names[phase], &live, err))
			return false;
		if (!live)
			json_set_str(a, json_sub(a, json_sub(a, map, "metadata"), "annotations"),
				ANNOTATION_CREATED_BY, APICTL);
		if (!publish_object(cli, entries_patch(a, live, map), live, err))
			return false;
	}
	return true;
}

/* Deletes a copy that apictl has created, unless an API names it. */
static bool copy_delete(struct cli *cli, const char *name, struct err *err)
{
	const struct json *live = NULL;
	const char *user = NULL;

	if (!publish_get(cli, KIND_CONFIG_MAP, name, &live, err) ||
		!publish_other_user(cli, name, NULL, &user, err))
		return false;
	return user || !apictl_created(live) ||
	       cli->kube.remove(cli->kube.self, cli->arena, ref_of(live), meta_uid(live), err);
}

/* Patches the API, and deletes the copies that it no longer names. */
static bool api_finish(struct cli *cli, const struct promotion *p, const struct json *live,
	struct json *patch, struct err *err)
{
	if (!publish_object(cli, patch, live, err))
		return false;
	vec_foreach (const struct promotion_file *, f, &p->files)
		if (promotion_is_copy(f->names[PROMOTION_TRIAL]) &&
			!copy_delete(cli, f->names[PROMOTION_TRIAL], err))
			return false;
	vec_foreach (const char *, name, &p->former_copies)
		if (!copy_delete(cli, name, err))
			return false;
	return true;
}

static bool api_has_patch(struct arena *a, const struct json *api, const struct json *patch)
{
	return json_equal(api, json_merge_patch(a, api, patch));
}

/* Switches the API to the release, and leaves it in *ret once the operator has decided or the time
 * is up. */
static bool trial_run(struct cli *cli, const struct args *args, const struct promotion *p,
	const struct json **ret, struct err *err)
{
	struct json *patch = promotion_patch(cli->arena, p, PROMOTION_TRIAL);

	if (!config_maps_write(cli, p, PROMOTION_TRIAL, err))
		return false;
	if (!publish_object(cli, patch, p->target, err))
		return false;
	if (!outcome_await(cli, args, outcome_is_final, ret, err))
		return err_wrap(err, "the promotion has begun; run the command again to finish it");
	return api_has_patch(cli->arena, *ret, patch) ||
	       err_set(err, ERR_CONFLICT,
		       "api \"%s\" was changed by someone else; if a GitOps tool manages the API, commit the output of --dry-run",
		       args->name);
}

/* Restores the API as this run found it, and always fails. */
static bool trial_undo(struct cli *cli, const struct promotion *p, const struct json *api,
	const char *subject, struct err *err)
{
	struct arena *a = cli->arena;

	if (api_has_patch(a, p->target, promotion_patch(a, p, PROMOTION_TRIAL)))
		return outcome_fail(cli, api, "refused",
			arena_printf(a,
				"%s is refused, and cannot be undone because an earlier run began it; remove the cause and run the command again, or restore spec.image and spec.definition",
				subject),
			err);
	if (!api_finish(cli, p, api, promotion_undo_patch(a, p), err))
		return err_wrap(err, "%s is refused, and could not be undone", subject);
	return outcome_fail(cli, api, "refused",
		arena_printf(a, "%s is refused, and was undone", subject), err);
}

static bool promotion_carry_out(
	struct cli *cli, const struct args *args, const struct promotion *p, struct err *err)
{
	struct arena *a = cli->arena;
	const char *subject = arena_printf(a, "the promotion of api \"%s\"", args->name);
	const struct json *api = NULL;

	if (!trial_run(cli, args, p, &api, err))
		return false;
	if (outcome_is_refused(api))
		return trial_undo(cli, p, api, subject, err);
	if (!outcome_is_served(api))
		return outcome_fail(cli, api, "timeout",
			arena_printf(
				a, "%s continues; run the command again to finish it", subject),
			err);
	if (!config_maps_write(cli, p, PROMOTION_FINAL, err) ||
		!api_finish(cli, p, api, promotion_patch(a, p, PROMOTION_FINAL), err))
		return err_wrap(
			err, "the release is served; run the command again to finish %s", subject);
	return true;
}

static void result_print(struct cli *cli, const struct promotion *p)
{
	vec_foreach (const struct promotion_file *, f, &p->files)
		if (promotion_is_copy(f->names[PROMOTION_FINAL]))
			cli_print(cli,
				"configmap/%s stands in for a ConfigMap that is immutable or not this API's alone",
				f->names[PROMOTION_FINAL]);
	if (p->image)
		cli_print(cli, "api.wso2.com/%s promoted to %s", ref_of(p->target).name, p->image);
	else
		cli_print(cli, "api.wso2.com/%s promoted; as a member, it has built its own image",
			ref_of(p->target).name);
}

bool promote_between(
	struct cli *source, struct cli *target, const struct args *args, struct err *err)
{
	struct cli quiet = *target;
	struct promotion p;

	/* With a report, the steps print nothing. */
	source->report = json_object(source->arena);
	quiet.report = json_object(target->arena);
	quiet.changes = json_array(target->arena);
	if (!wait_for(source, args, WAIT_EDIT, err))
		return err_wrap(err, "namespace \"%s\"", source->ns);
	if (!promotion_read(source, target, args->name, &p, err) ||
		!promotion_check(target, &p, args->replace, err))
		return false;
	if (args->dry_run) {
		objects_print(target, &p);
		return true;
	}
	if (!promotion_carry_out(&quiet, args, &p, err))
		return false;
	result_print(target, &p);
	return wait_for(target, args, WAIT_EDIT, err);
}

static void kube_auto(struct kube **k)
{
	kube_free(*k);
}

bool promote_run(struct cli *cli, const struct args *args, struct err *err)
{
	AUTO(kube_auto) struct kube *other = NULL;
	struct cli source = *cli;

	if (args->ns)
		return cli_misused(cli, err, "name the namespaces with --from and --to");
	if (str_eq(args->from, args->to) && !args->from_context)
		return cli_misused(cli, err,
			"--from and --to are both \"%s\"; for another cluster, add --from-context",
			args->to);
	if (!api_name_check(args->name, err))
		return false;
	if (args->from_context) {
		other = kube_new(&(struct kube_options){ .kubeconfig = args->kubeconfig,
					 .context = args->from_context,
					 .user_agent = "apictl/" APIM_VERSION },
			err);
		if (!other) {
			err->code = ERR_INVALID; /* any other code would blame a server */
			return err_wrap(err, "--from-context");
		}
		source.client = other;
		source.kube = kube_ops(other);
	}
	source.ns = args->from;
	cli->ns = args->to;
	return promote_between(&source, cli, args, err);
}
