/* `apictl status`: summarizes an API's conditions and its state in the portal, and suggests the
 * next step. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/table.h"
#include "cli/apictl/cluster/backends.h"
#include "cli/apictl/cluster/freshness.h"
#include "cli/apictl/cluster/portal_block.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/members.h"
#include "lib/plan/reasons.h"

/* The advice for each reason. "NAME -n NAMESPACE" is inserted between `before` and `after`. */
static const struct step {
	const char *reason;
	const char *before;
	const char *after;
} steps[] = {
	{ REASON_INVALID_DEFINITION, "correct the document: apictl update api ",
		" --from-file=FILE" },
	{ REASON_BUILD_FAILED, "correct the document: apictl update api ", " --from-file=FILE" },
	{ REASON_BUILD_PENDING, "wait: kubectl wait --for=condition=Ready api/", "" },
	{ REASON_BUILD_RUNNING, "wait: kubectl wait --for=condition=Ready api/", "" },
	{ REASON_PROGRESSING, "wait: kubectl wait --for=condition=Ready api/", "" },
	{ REASON_NOT_STARTED, "wait: kubectl wait --for=condition=Ready api/", "" },
	{ REASON_DEFINITION_NOT_FOUND,
		"create the ConfigMap, or add the API again: apictl add api ",
		" --override --from-file=FILE" },
	{ REASON_REGISTRY_DENIED,
		"correct the registry's password, then wait; see kubectl describe api ", "" },
	{ REASON_UNAVAILABLE, "see why its pods do not start: kubectl describe pod -l app=", "" },
	{ REASON_TARGET_ENDPOINT_NOT_READY,
		"correct the TargetEndpoint whose pods do not start; see kubectl describe api ",
		"" },
	{ REASON_SERVICE_NOT_FOUND,
		"correct the URL or the Service that \"backends\" names; see kubectl describe api ",
		"" },
	{ "Rejected", /* set by lib/svc/reconcile.c, as when the gateway's name is taken */
		"correct what \"deployed\" names, then wait: kubectl wait --for=condition=Ready api/",
		"" },
	{ REASON_POLICY_NOT_FOUND,
		"create the missing RateLimiting, or choose another; see kubectl describe api ",
		"" },
	{ REASON_INVALID_POLICY, "correct the RateLimiting; see kubectl describe api ", "" },
	{ REASON_SHARED_GATEWAY_NOT_FOUND,
		"create the SharedGateway, or choose another: apictl update api ",
		" --shared-gateway=NAME" },
	{ REASON_BASE_PATH_TAKEN, "choose another base path: apictl update api ",
		" --base-path=PATH" },
	{ REASON_ADDRESS_PENDING,
		"call it through a tunnel meanwhile: kubectl port-forward service/",
		" 9095:https" },
	{ REASON_CLUSTER_INTERNAL,
		"call it from outside through a tunnel: kubectl port-forward service/",
		" 9095:https" },
};

static bool condition_is_true(const struct json *c)
{
	return str_eq(json_get_str(c, "status"), "True");
}

/* A call through a tunnel names localhost, where a member with hosts is not served. */
static const char *tunnel_advice(struct arena *a, const char *reason, const struct json *api)
{
	const bool is_tunnel =
		str_eq(reason, REASON_ADDRESS_PENDING) || str_eq(reason, REASON_CLUSTER_INTERNAL);

	if (!is_tunnel || !json_path(api, "spec", "hosts", NULL))
		return "";
	return arena_printf(
		a, ", and send the header \"Host: %s.%s.svc\"", ref_of(api).name, ref_of(api).ns);
}

static const char *next_step(struct arena *a, const struct json *c, const struct json *object)
{
	const struct step *found = &(struct step){ NULL, "see kubectl describe api ", "" };
	const char *gateway = json_str(json_path(object, "spec", "sharedGateway", NULL));
	const char *reason = json_get_str(c, "reason");
	const struct ref api = ref_of(object);

	if (api.kind == KIND_SHARED_GATEWAY)
		return arena_printf(
			a, "see kubectl describe sharedgateway %s -n %s", api.name, api.ns);
	if (gateway && (str_eq(reason, REASON_SHARED_GATEWAY_NOT_READY) ||
			       str_eq(reason, REASON_SHARED_GATEWAY_FULL)))
		return arena_printf(a, "see apictl status sharedgateway/%s -n %s", gateway, api.ns);
	for (size_t i = 0; i < ARRAY_LEN(steps); i++)
		if (str_eq(steps[i].reason, reason))
			found = &steps[i];
	return arena_printf(a, "%s%s -n %s%s%s", found->before, api.name, api.ns, found->after,
		tunnel_advice(a, reason, object));
}

/* Returns the condition that needs attention first, or NULL. Conditions that only wait for another
 * one come last. */
static const struct json *blocking_condition(const struct json *api)
{
	const struct json *waiting = NULL;

	for (const struct condition_rule *r = condition_rules(ref_of(api).kind); r->type; r++) {
		const struct check c = status_check(ref_of(api).kind, api, r);

		/* An optional condition blocks only if it is marked as an obstacle. */
		if (c.state == CHECK_OK ||
			(r->role != ROLE_REQUIRED && !(r->flags & SHOW_OBSTACLE)))
			continue;
		if (!str_eq(c.reason, REASON_BLOCKED))
			return api_condition(api, c.type);
		if (!waiting)
			waiting = api_condition(api, c.type);
	}
	return waiting;
}

/* Adds the row for condition c. If the condition is true, `detail` replaces its message. */
static void add_row(struct cli *cli, struct table *t, const char *title, const struct json *c,
	const char *detail)
{
	table_add(cli->arena, t, title);
	table_add(cli->arena, t, condition_is_true(c) ? "yes" : "no");
	table_add(cli->arena, t,
		condition_is_true(c) && !str_empty(detail) ? detail : json_get_str(c, "message"));
}

static bool api_has_only_routes(const struct json *api)
{
	return json_path(api, "spec", "routes", NULL) &&
	       !json_path(api, "spec", "definition", NULL);
}

/* Adds rows for the conditions that are shown only when they report a problem. */
static void add_problems(struct cli *cli, struct table *t, const struct json *api)
{
	for (const struct condition_rule *r = condition_rules(ref_of(api).kind); r->type; r++) {
		const struct json *c = api_condition(api, r->type);
		const char *detail = NULL;

		if (!r->title || status_check(ref_of(api).kind, api, r).state != CHECK_FAILED)
			continue;
		if (str_eq(r->type, COND_DOCUMENT_WARNINGS) && !api_has_only_routes(api))
			detail = arena_printf(cli->arena,
				"%s; to change the document: apictl update api %s -n %s --from-file=FILE",
				json_get_str(c, "message"), ref_of(api).name, ref_of(api).ns);
		add_row(cli, t, r->title, c, detail);
	}
}

/* Adds a row if the portal blocks the API, or if its state there could not be read. */
static void add_portal(
	struct cli *cli, struct table *t, const struct entry *blocked, const struct err *read_error)
{
	if (!blocked->id && !read_error)
		return;
	table_add(cli->arena, t, "callable");
	if (read_error) {
		const char *why =
			read_error->code == ERR_DENIED
				? "your role does not allow that; the portal's pages show it"
				: read_error->msg;

		table_add(cli->arena, t, "?");
		table_add(cli->arena, t,
			arena_printf(cli->arena, "cannot read its state in the portal: %s", why));
	} else {
		table_add(cli->arena, t, "no");
		table_add(cli->arena, t,
			arena_printf(cli->arena,
				"its state in the portal is %s: calls get 401 with code 900907",
				lifecycle_name(blocked->state)));
	}
}

/* Adds a row for each setting that a publisher has changed. Quoting keeps users' texts from
 * controlling the terminal. */
static void add_overrides(struct arena *a, struct table *t, const struct json *api)
{
	json_foreach (document, json_path(api, "status", "portal", "documents", NULL))
		json_foreach (user, json_get(document, "overriddenBy")) {
			table_add(a, t, "portal");
			table_add(a, t, "");
			table_add(a, t,
				arena_printf(a, "user %s has set the %s of %s/ to %s",
					json_text(a, user), json_key(user),
					json_get_str(document, "basePath"),
					json_text(a, json_get(document, json_key(user)))));
		}
}

/* Adds a row with the routes that one member of status.summary lists, if there are any. */
static void add_routes(struct arena *a, struct table *t, const struct json *api, const char *member,
	const char *title)
{
	const char *text = NULL;

	json_foreach (route, json_path(api, "status", "summary", member, NULL))
		text = text ? arena_printf(a, "%s; %s", text, json_str(route)) : json_str(route);
	if (!text)
		return;
	table_add(a, t, title);
	table_add(a, t, "");
	table_add(a, t, text);
}

static void add_backends(struct cli *cli, struct table *t, const struct json *api)
{
	const struct vec messages = backends_without_pods(cli, api);

	vec_foreach (const char *, message, &messages) {
		table_add(cli->arena, t, "backends");
		table_add(cli->arena, t, "no");
		table_add(cli->arena, t, message);
	}
}

/* Adds the SharedGateway of a member, or the members of a SharedGateway. */
static void add_membership(struct arena *a, struct table *t, const struct json *status)
{
	if (json_get_str(status, "sharedGateway")) {
		table_add(a, t, "gateway");
		table_add(a, t, "");
		table_add(a, t,
			arena_printf(a, "sharedgateway/%s", json_get_str(status, "sharedGateway")));
	}
	json_foreach (percent, json_get(status, STATUS_USED_PERCENT)) {
		table_add(a, t, "used");
		table_add(a, t, "");
		table_add(a, t,
			arena_printf(a, "%s%% of the limit for %s", json_text(a, percent),
				json_key(percent)));
	}
	json_foreach (member, json_get(status, "members")) {
		const char *name = json_get_str(member, "name");
		const char *problem = json_get_str(member, "message");
		const bool is_served = json_get(member, "basePaths") != NULL;

		if (is_served && problem)
			problem = arena_printf(a, "its last change is refused: %s", problem);
		if (!is_served && !problem)
			problem = "it is refused or not built yet; see its own status";
		table_add(a, t, "member");
		table_add(a, t, is_served ? "yes" : "no");
		table_add(a, t, problem ? arena_printf(a, "%s: %s", name, problem) : name);
	}
}

/* Adds the port of a SharedGateway, which has no URLs, if the user may read its Service. */
static void add_port(struct cli *cli, struct table *t, const struct json *gateway)
{
	const struct json *service = NULL;
	struct err ignored;

	if (!publish_get(cli, KIND_SERVICE, ref_of(gateway).name, &service, &ignored))
		return;
	json_foreach (port, json_path(service, "spec", "ports", NULL))
		if (str_eq(json_get_str(port, "name"), "https")) {
			table_add(cli->arena, t, "port");
			table_add(cli->arena, t, "");
			table_add(cli->arena, t, json_text(cli->arena, json_get(port, "port")));
		}
}

static void add_url(struct arena *a, struct table *t, const struct json *url)
{
	table_add(a, t, "url");
	table_add(a, t, "");
	table_add(a, t, json_str(url));
}

static void add_conditions(struct cli *cli, struct table *t, const struct json *api)
{
	const struct json *status = json_get(api, "status");
	const struct json *accepted = api_condition(api, COND_ACCEPTED);
	const struct json *resolved = api_condition(api, COND_RESOLVED_REFS);
	const struct json *reconciling = api_condition(api, COND_RECONCILING);

	/* Show these when they fail, because the later conditions only refer to them. */
	if (accepted && !condition_is_true(accepted))
		add_row(cli, t, "accepted", accepted, NULL);
	if (resolved && !condition_is_true(resolved))
		add_row(cli, t, "resolved", resolved, NULL);
	if (ref_of(api).kind == KIND_API)
		add_row(cli, t, "built", api_condition(api, COND_BUILT),
			json_get_str(json_get(status, "image"), "ref"));
	add_row(cli, t, "deployed", api_condition(api, COND_PROGRAMMED), NULL);
	add_row(cli, t, "reachable", api_condition(api, COND_EXPOSED),
		json_get_str(status, "endpoint"));
	if (ref_of(api).kind == KIND_SHARED_GATEWAY)
		add_port(cli, t, api);
	json_foreach (url, json_get(status, "urls"))
		add_url(cli->arena, t, url);
	if (!json_get(status, "urls") && json_get(status, "url"))
		add_url(cli->arena, t, json_get(status, "url"));
	add_routes(cli->arena, t, api, "routes", "routes");
	add_routes(cli->arena, t, api, "unvalidatedRoutes", "unvalidated");
	add_membership(cli->arena, t, status);
	if (str_eq(json_get_str(reconciling, "reason"), REASON_MOVING))
		add_row(cli, t, "moving", reconciling, NULL);
	add_problems(cli, t, api);
}

/* Whether the operator has seen the last change. */
static bool status_is_up_to_date(const struct json *api)
{
	return json_len(json_path(api, "status", "conditions", NULL)) > 0 &&
	       json_get_int(json_get(api, "status"), "observedGeneration", 0) >=
		       json_get_int(json_get(api, "metadata"), "generation", 0);
}

static bool refuse_unseen(const char *object, struct err *err)
{
	return err_set(err, ERR_INVALID,
		"the operator has not seen the last change of %s yet: try again, or see whether it "
		"runs: kubectl get pods -n wso2-system",
		object);
}

static bool refuse_blocked(const struct entry *e, struct ref api, struct err *err)
{
	return err_set(err, ERR_INVALID,
		"api \"%s\" is %s in the portal; unblock it: apictl change-status api -a "
		"Re-Publish -n \"%s\" -v \"%s\" -e ENV%s",
		api.name, lifecycle_name(e->state), e->title, e->version,
		e->state == STATE_RETIRED ? ", or edit spec.portal.state if that retired it" : "");
}

bool status_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct ref target = publish_target(cli, args->name);
	const char *kind = kind_info(target.kind)->token;
	const struct json *api = NULL;
	struct table t = { .columns = 3, .keeps_empty = true };
	const struct json *c;
	struct freshness freshness;
	struct entry blocked = {
		0
	}; /* the portal's entry; it has an id only if calls are blocked */
	struct err read_error;
	bool is_portal_state_known;

	if (!api_name_check(target.name, err) || !publish_get_target(cli, target, &api, err))
		return false;
	if (!status_is_up_to_date(api))
		return refuse_unseen(arena_printf(cli->arena, "%s \"%s\"", kind, target.name), err);
	/* A user who may read only APIs still gets their status. */
	if (freshness_check(cli, api, &freshness, &read_error) &&
		freshness.unseen.kind != KIND_NONE)
		return refuse_unseen(ref_text(cli->arena, freshness.unseen), err);
	c = blocking_condition(api);
	is_portal_state_known = target.kind != KIND_API ||
				portal_block_find(cli, ref_of(api), &blocked, &read_error) ||
				portal_block_from_status(api, &blocked);
	add_conditions(cli, &t, api);
	add_backends(cli, &t, api);
	add_overrides(cli->arena, &t, api);
	add_portal(cli, &t, &blocked, is_portal_state_known ? NULL : &read_error);
	table_print(&t, cli->out);
	if (c)
		return err_set(err, ERR_INVALID, "%s \"%s\" has %s=%s (%s); %s", kind, target.name,
			json_get_str(c, "type"), json_get_str(c, "status"),
			json_get_str(c, "reason"), next_step(cli->arena, c, api));
	return !blocked.id || refuse_blocked(&blocked, ref_of(api), err);
}
