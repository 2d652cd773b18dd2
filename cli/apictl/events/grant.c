/* `apictl events grant` and `revoke`: create and delete EventSubscribers. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/yaml/yaml.h"

enum {
	POLL_MS = 200,
	WAIT_MS = 20 * 1000,
};

static bool subscriber_get(
	struct cli *cli, const char *name, const struct json **ret, struct err *err)
{
	struct object o = { .ref = { KIND_EVENT_SUBSCRIBER, NULL, name } };

	if (!cli->kube.get(cli->kube.self, cli->arena, &o, 1, err))
		return false;
	*ret = o.json;
	return !o.no_kind ||
	       err_set(err, ERR_INVALID,
		       "the cluster has no kind EventSubscriber: install or upgrade the operator");
}

static bool read_namespaces(
	struct cli *cli, const struct args *args, struct json *ret, struct err *err)
{
	vec_foreach (const char *, list, &args->namespaces) {
		char *rest = arena_dup(cli->arena, list);

		for (const char *ns; (ns = strtok_r(rest, ", ", &rest)) != NULL;) {
			if (!str_eq(ns, "*") && !name_is_label(ns))
				return cli_misused(cli, err,
					"--namespaces: \"%.80s\" is not the name of a namespace",
					ns);
			json_add_str(cli->arena, ret, ns);
		}
	}
	return json_len(ret) > 0 ||
	       cli_misused(
		       cli, err, "--namespaces is missing: add --namespaces=A,B, or '*' for all");
}

/* Chooses the namespace for the subscriber's Secret: --namespace, or else that of the existing
 * EventSubscriber, or else the first of --namespaces. */
static const char *secret_namespace(const struct cli *cli, const struct args *args,
	const struct json *live, const struct json *namespaces)
{
	const char *first = json_str(json_first(namespaces));

	if (args->ns)
		return args->ns;
	if (live)
		return json_get_str(json_get(live, "spec"), "secretNamespace");
	return str_eq(first, "*") ? cli->ns : first;
}

static bool wait_until_ready(struct cli *cli, const char *name, struct err *err)
{
	const char *message =
		"the operator has not processed the EventSubscriber: see kubectl logs -n wso2-system nats-0 -c bus-access";

	for (int ms = 0; ms < WAIT_MS; ms += POLL_MS) {
		const char *before = message;
		const struct json *live;
		const struct json *ready;

		cli->pause(POLL_MS);
		if (!subscriber_get(cli, name, &live, err))
			return false;
		ready = api_condition(live, COND_READY);
		if (json_get_int(ready, "observedGeneration", -1) != meta_generation(live))
			continue;
		message = json_get_str(ready, "message");
		if (str_eq(json_get_str(ready, "status"), "True")) {
			(void)fprintf(cli->out, "%s\n", message);
			return true;
		}
		/* Give up only when two polls find the same failure, because one replica of the bus
		 * may fail just before another one succeeds. An unavailable stream is awaited until
		 * the timeout. */
		if (!str_eq(json_get_str(ready, "reason"), "StreamUnavailable") &&
			str_eq(message, before))
			break;
	}
	return err_set(err, ERR_INVALID,
		"EventSubscriber \"%s\" is not ready, and the operator keeps trying: %s", name,
		message);
}

static const char *describe_write(const struct json *before, const struct json *after)
{
	if (!before)
		return "created";
	return meta_generation(before) == meta_generation(after) ? "unchanged" : "configured";
}

bool grant_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct kind_info *kind = kind_info(KIND_EVENT_SUBSCRIBER);
	const char *name = args->names.at[0];
	struct json *namespaces = json_array(cli->arena);
	struct kube_apply apply = { .manager = APICTL, .force = true };
	const struct json *live = NULL;

	if (!name_is_label(name))
		return cli_misused(cli, err,
			"name \"%.80s\": use up to 63 lower-case letters, digits and hyphens",
			name);
	if (!read_namespaces(cli, args, namespaces, err) ||
		(!args->dry_run && !subscriber_get(cli, name, &live, err)))
		return false;
	apply.body = json_format(cli->arena,
		"{'apiVersion':%s,'kind':%s,'metadata':{'name':%s},"
		"'spec':{'namespaces':%j,'secretNamespace':%s}}",
		kind->api_version, kind->kind, name, namespaces,
		secret_namespace(cli, args, live, namespaces));
	if (args->dry_run) {
		(void)fputs(yaml_text(cli->arena, apply.body), cli->out);
		return true;
	}
	if (!cli->kube.apply(cli->kube.self, cli->arena, &apply, 1, err))
		return false;
	(void)fprintf(cli->out, "eventsubscriber.wso2.com/%s %s\n", name,
		describe_write(live, apply.live));
	if (live && meta_generation(live) != meta_generation(apply.live))
		(void)fputs(
			"warning: a change of namespaces deletes the subscriber's consumers: restart its programs\n",
			stderr);
	return !cli->pause || wait_until_ready(cli, name, err);
}

bool revoke_run(struct cli *cli, const struct args *args, struct err *err)
{
	const char *name = args->names.at[0];
	const struct json *live;

	if (!subscriber_get(cli, name, &live, err))
		return false;
	if (!live)
		return err_set(err, ERR_NOT_FOUND,
			"EventSubscriber \"%s\" not found: see kubectl get eventsubscribers", name);
	if (!cli->kube.remove(cli->kube.self, cli->arena, ref_of(live), meta_uid(live), err))
		return false;
	(void)fprintf(cli->out, "eventsubscriber.wso2.com/%s deleted\n", name);
	return true;
}
