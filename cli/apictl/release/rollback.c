/* `apictl history` lists the images that an API has run, and `apictl rollback` returns to one of
 * them. */
#include <string.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/table.h"
#include "cli/apictl/cluster/publish.h"
#include "cli/apictl/cluster/view.h"
#include "cli/apictl/release/outcome.h"
#include "cli/manifests/declared.h"
#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

#define SETTINGS_STAY                                                                              \
	"routes and settings are not rolled back; to undo an edit of those, apply the API's previous manifest"

static const struct json *running_entry(const struct json *api)
{
	return api_history_find(api, api_image_digest(json_path(api, "status", "image", NULL)));
}

bool history_run(struct cli *cli, const struct args *args, struct err *err)
{
	static const char *const titles[] = { "DIGEST", "RUNS", "ROLLED OUT", "TAG", "DOCUMENT" };
	struct table t = { .columns = ARRAY_LEN(titles) };
	const struct json *api = NULL;

	if (!api_name_check(args->name, err) || !publish_get_api(cli, args->name, &api, err))
		return false;
	for (size_t i = 0; i < ARRAY_LEN(titles); i++)
		table_add(cli->arena, &t, titles[i]);
	json_foreach (entry, json_path(api, "status", "history", NULL)) {
		const char *ref = json_get_str(entry, "ref");
		const char *colon = ref ? strchr(basename(ref), ':') : NULL;

		table_add(cli->arena, &t,
			arena_printf(cli->arena, "%.19s", json_get_str(entry, "digest")));
		table_add(cli->arena, &t, entry == running_entry(api) ? "yes" : "no");
		table_add(cli->arena, &t, json_get_str(entry, "time"));
		table_add(cli->arena, &t, colon ? colon + 1 : ref);
		table_add(cli->arena, &t, json_str(json_first(json_get(entry, "documents"))));
	}
	table_print(&t, cli->out);
	return true;
}

/* ---- the operator's verdict ---- */

static const char *pinned_digest(const struct json *api)
{
	return json_str(json_path(api, "spec", "rollbackTo", NULL));
}

/* A rollback needs no build, so only invalid or missing inputs keep Built from being true. */
static bool rollback_is_refused(const struct json *api)
{
	const bool rollout_has_failed = outcome_has_condition(api, COND_PROGRAMMED, "False") &&
					outcome_has_condition(api, COND_STALLED, "True");

	return outcome_is_current(api) &&
	       (!outcome_has_condition(api, COND_BUILT, "True") || rollout_has_failed);
}

static bool rollback_is_decided(const struct json *api)
{
	return outcome_is_served(api) || rollback_is_refused(api);
}

static bool rollback_fail(struct cli *cli, const struct json *api, const char *state,
	const char *outcome, struct err *err)
{
	return outcome_fail(cli, api, state,
		arena_printf(
			cli->arena, "the rollback of api \"%s\" %s", ref_of(api).name, outcome),
		err);
}

/* ---- the target ---- */

/* Chooses the history entry to roll back to, normally the one before the running image. It is never
 * newer than the running image or spec.rollbackTo. */
static const struct json *rollback_target(const struct json *api)
{
	const struct json *pinned = api_history_find(api, pinned_digest(api));
	const struct json *running = running_entry(api);

	/* An image that never became ready is not in the history. */
	if (!running)
		return pinned ? pinned : json_first(json_path(api, "status", "history", NULL));
	/* An unfinished rollback is tried again. */
	for (const struct json *entry = running; entry; entry = json_next(entry))
		if (entry == pinned && !outcome_is_served(api))
			return pinned;
	/* If the last edit was refused or is still building, the running image predates it. */
	return pinned || outcome_has_condition(api, COND_BUILT, "True") ? json_next(running)
									: running;
}

/* Fails if a ConfigMap with the saved documents of this history entry is missing. */
static bool check_documents(struct cli *cli, const struct json *entry, struct err *err)
{
	json_foreach (name, json_get(entry, "documents")) {
		const struct json *saved = NULL;

		if (!publish_get(cli, KIND_CONFIG_MAP, json_str(name), &saved, err))
			return false;
		if (!saved)
			return err_set(err, ERR_INVALID,
				"ConfigMap \"%s\" with that image's document was deleted, or refused by a quota; apply the former document again, which needs no build",
				json_str(name));
	}
	return true;
}

/* ---- the command ---- */

/* Writes spec.rollbackTo, or removes it if digest is NULL. It uses a separate field manager, so
 * that `update api` and this command do not remove each other's fields. */
static bool set_rollback(
	struct cli *cli, const struct json *api, const char *digest, struct err *err)
{
	struct json *body = json_format(cli->arena,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':%s,'namespace':%s,'uid':%s}}",
		ref_of(api).name, cli->ns, meta_uid(api));
	struct kube_apply step = { .manager = "apictl-rollback", .force = true, .body = body };

	if (digest)
		json_set_str(cli->arena, json_sub(cli->arena, body, "spec"), "rollbackTo", digest);
	return cli->kube.apply(cli->kube.self, cli->arena, &step, 1, err);
}

/* The operator never sees a dry run, so this compiles the earlier documents with its code.
 * *ret_warnings describes what would come back unprotected, or is NULL. */
static bool rollback_preview(struct cli *cli, const struct json *api, const char *digest,
	const char **ret_warnings, struct err *err)
{
	struct json *edited = json_dup(cli->arena, api);
	struct view view;

	if (!view_open(cli, ref_of(api).name, &view, err))
		return false;
	json_set_str(cli->arena, json_sub(cli->arena, edited, "spec"), "rollbackTo", digest);
	view.api = edited;
	const struct cluster cluster = view_cluster(&view);
	const char *errors = declared_refusal(&cluster, ref_of(api), ret_warnings);

	if (view.has_failed) {
		*err = view.err;
		return false;
	}
	if (errors)
		return err_set(
			err, ERR_INVALID, "the operator would refuse this rollback: %s", errors);
	if (!set_rollback(cli, api, digest, err))
		return false;
	cli_record(cli, ref_of(api), "configured");
	return true;
}

/* Returns the warnings at the end of the condition RolledBack, or NULL. */
static const char *warnings_of(const struct json *api)
{
	static const char before[] = " --end; ";
	const char *message = json_get_str(api_condition(api, COND_ROLLED_BACK), "message");
	const char *at = message ? strstr(message, before) : NULL;

	return at ? at + strlen(before) : NULL;
}

/* Sets spec.rollbackTo and waits until the gateway serves that image. If the operator refuses it,
 * the field gets its former value, so that the API does not remain invalid. */
static bool rollback_carry_out(struct cli *cli, const struct args *args, const struct json *before,
	const char *digest, const char **ret_warnings, struct err *err)
{
	const struct json *api = NULL;

	if (!set_rollback(cli, before, digest, err))
		return false;
	if (!outcome_await(cli, args, rollback_is_decided, &api, err))
		return err_wrap(err, "spec.rollbackTo is set, but its result is not known");
	if (!str_eq(pinned_digest(api), digest))
		return err_set(err, ERR_CONFLICT,
			"spec.rollbackTo of api \"%s\" was changed by someone else; if a GitOps tool manages the API, roll back in git",
			args->name);
	if (rollback_is_refused(api)) {
		if (!set_rollback(cli, api, pinned_digest(before), err))
			return err_wrap(
				err, "the rollback is refused, but spec.rollbackTo is still set");
		return rollback_fail(
			cli, api, "refused", "is refused, and spec.rollbackTo is as it was", err);
	}
	cli_record(cli, ref_of(api), "configured");
	*ret_warnings = warnings_of(api);
	return outcome_is_served(api) ||
	       rollback_fail(cli, api, "timeout",
		       "is not finished, and spec.rollbackTo remains set", err);
}

/* Waits until the gateway serves the current documents. */
static bool end_await(struct cli *cli, const struct args *args, struct err *err)
{
	const struct json *api = NULL;

	if (!outcome_await(cli, args, outcome_is_final, &api, err))
		return err_wrap(err, "spec.rollbackTo is removed, but the result is not known");
	if (!str_empty(pinned_digest(api)))
		return err_set(err, ERR_CONFLICT,
			"spec.rollbackTo of api \"%s\" was set again by someone else; if a GitOps tool manages the API, remove the field in git",
			args->name);
	return outcome_is_served(api) ||
	       rollback_fail(cli, api, outcome_is_refused(api) ? "refused" : "timeout",
		       "has ended, but the current documents are not served", err);
}

static bool rollback_end(
	struct cli *cli, const struct args *args, const struct json *api, struct err *err)
{
	/* Only its sole manager can remove a field, so the first write takes it from kubectl. */
	if (!set_rollback(cli, api, "", err) || !set_rollback(cli, api, NULL, err))
		return false;
	cli_record(cli, ref_of(api), "configured");
	if (!cli->dry_run && !end_await(cli, args, err))
		return false;
	cli_print(cli, "api.wso2.com/%s follows its documents again", ref_of(api).name);
	return true;
}

static void rollback_print(struct cli *cli, const struct json *before, const struct json *entry)
{
	const char *name = ref_of(before).name;

	cli_print(cli,
		"api.wso2.com/%s %srolled back to %.19s of %s\nedits wait until: apictl rollback %s -n %s --end",
		name, cli->dry_run ? "would be " : "", json_get_str(entry, "digest"),
		json_get_str(entry, "time"), name, cli->ns);
	if (entry == running_entry(before) && str_empty(pinned_digest(before)))
		cli_print(cli,
			"this image was already running; to go further back: apictl rollback %s -n %s",
			name, cli->ns);
	cli_print(cli, SETTINGS_STAY);
}

bool rollback_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct json *api = NULL;

	if (args->to && args->end)
		return cli_misused(cli, err, "--to and --end cannot be used together");
	if (!api_name_check(args->name, err) || !publish_get_api(cli, args->name, &api, err))
		return false;
	if (args->end)
		return rollback_end(cli, args, api, err);
	/* The target depends on the status, which may still describe a refused rollback. */
	if (!args->to && json_path(api, "status", "history", NULL)) {
		if (!outcome_await(cli, args, outcome_is_current, &api, err))
			return false;
		if (!outcome_is_current(api))
			return rollback_fail(cli, api, "timeout", "was not started", err);
	}
	const struct json *entry =
		args->to ? api_history_find(api, args->to) : rollback_target(api);
	const char *digest = json_get_str(entry, "digest");
	const char *warnings = NULL;

	if (!entry)
		return err_set(err, ERR_INVALID,
			"api \"%s\" has no %s image; see apictl history %s -n %s; " SETTINGS_STAY,
			args->name, args->to ? "such" : "former", args->name, cli->ns);
	if (!check_documents(cli, entry, err))
		return false;
	if (cli->dry_run ? !rollback_preview(cli, api, digest, &warnings, err)
			 : !rollback_carry_out(cli, args, api, digest, &warnings, err))
		return false;
	rollback_print(cli, api, entry);
	if (warnings)
		cli_print(cli, "warning: %s", warnings);
	return true;
}
