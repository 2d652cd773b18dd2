#include "lib/plan/conditions.h"

#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* clang-format off */
static const struct condition_rule api[] = {
	{ COND_ACCEPTED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_RESOLVED_REFS, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_BUILT, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_PROGRAMMED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },

	{ COND_ACCESS_ENFORCED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .title = "access" },
	{ COND_EXPOSED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_OBSTACLE },
	{ COND_EXPOSED, REASON_NOT_ADMITTED, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED,
	  .flags = SHOW_OBSTACLE },
	{ COND_HOSTS_SERVED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .title = "hosts" },
	{ COND_CERTIFICATES_VALID, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON,
	  .flags = SHOW_WARNING | SHOW_OBSTACLE, .title = "certificates" },
	{ COND_POLICIES_RESOLVED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_OBSTACLE,
	  .title = "policies" },
	{ COND_KEYS_AVAILABLE, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_OBSTACLE,
	  .title = "keys" },
	{ COND_BACKENDS_READY, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_OBSTACLE,
	  .title = "backends" },
	{ COND_DOCUMENT_FETCHED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .title = "fetch" },
	{ COND_CONFIGURATION_VALID, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .title = "settings" },
	{ COND_REPLICAS_AVAILABLE, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED, .title = "replicas" },
	{ CHECK_LIVE, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED },

	{ COND_UNUSED_FIELDS, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .failed_status = "True", .title = "unused" },
	{ COND_DOCUMENT_WARNINGS, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE, .flags = SHOW_WARNING,
	  .failed_status = "True", .title = "warnings" },
	{ COND_BASE_PATH_NESTED, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE,
	  .flags = SHOW_PROBLEM | SHOW_WARNING | SHOW_NO_ALERT, .failed_status = "True", .title = "nested" },
	/* No SHOW_WARNING, because the cause lies outside of the API, and must not fail its rollout. */
	{ COND_SHARED_PLANS_AT_RISK, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_PROBLEM,
	  .failed_status = "True", .title = "plans" },
	/* These two are advisory, because they concern only some consumers. */
	{ COND_POLICIES_RESOLVED, REASON_PLAN_NOT_FOUND, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE,
	  .flags = SHOW_PROBLEM | SHOW_WARNING, .title = "policies" },
	{ COND_POLICIES_RESOLVED, REASON_COST_NOT_MEASURED, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE,
	  .flags = SHOW_PROBLEM | SHOW_WARNING, .title = "policies" },
	{ COND_EDIT_CONFIRMED, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .title = "unconfirmed" },
	{ COND_KEY_COMPROMISED, .role = ROLE_ADVISORY, .flags = SHOW_WARNING, .failed_status = "True",
	  .title = "insecure" },
	{ COND_KEYS_AVAILABLE, REASON_GATEWAY_UNREACHABLE, .role = ROLE_ADVISORY, .flags = SHOW_WARNING,
	  .failed_status = "Unknown" },
	{ COND_CERTIFICATES_VALID, REASON_CERT_EXPIRES_SOON, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE,
	  .flags = SHOW_PROBLEM | SHOW_NO_ALERT, .failed_status = "True" },
	{ COND_ROLLED_BACK, .role = ROLE_ADVISORY, .flags = SHOW_PROBLEM | SHOW_NO_ALERT,
	  .failed_status = "True", .title = "rolled back" },
	/* Advisory, because a required check always fails together with this one. */
	{ COND_POLICY_APPLIED, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .title = "APIPolicy" },
	/* Advisory, because a host name that matches no Service may still resolve through a DNS
	 * search domain of the nodes. */
	{ COND_BACKENDS_READY, REASON_SERVICE_NOT_FOUND, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE,
	  .flags = SHOW_PROBLEM | SHOW_WARNING | SHOW_OBSTACLE, .title = "backends" },
	/* No SHOW_WARNING, because a pipeline may deploy the API before its backend. No title,
	 * because apictl status reads the endpoints itself. */
	{ COND_BACKEND_UNAVAILABLE, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE, .flags = SHOW_PROBLEM,
	  .failed_status = "True" },
	/* No SHOW_WARNING, because users of `apictl wait --strict` may rely on the default
	 * Security. */
	{ COND_DEFAULT_SECURITY, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON,
	  .flags = SHOW_PROBLEM | SHOW_NO_ALERT, .failed_status = "True", .title = "default security" },
	/* Advisory, because a canary release of the backend may run two revisions for days. */
	{ COND_DOCUMENT_FETCHED, REASON_MIXED_REVISIONS, .role = ROLE_ADVISORY, .flags = SHOW_PENDING,
	  .failed_status = "Unknown", .title = "fetch" },
	{ COND_DOCUMENT_FETCHED, REASON_PATH_PREFIX_DROPPED, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON,
	  .flags = SHOW_PROBLEM | SHOW_WARNING, .failed_status = "True", .title = "fetch" },
	/* No SHOW_WARNING, because a breaking change may be intended and must not fail `apictl wait
	 * --strict`. */
	{ COND_BREAKING_CHANGES, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE, .failed_status = "True",
	  .title = "breaking" },
	{ COND_BREAKING_CHANGES, REASON_NOT_COMPARED, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON,
	  .failed_status = "Unknown", .title = "compared" },
	/* No flags, because many local clusters have no metrics-server. No Event, because the
	 * autoscaler emits its own. */
	{ COND_AUTOSCALER_INACTIVE, .role = ROLE_ADVISORY, .failed_status = "True",
	  .title = "metrics missing" },
	/* Advisory, because many clusters never assign an external address. */
	{ COND_EXPOSED, REASON_ADDRESS_PENDING, .role = ROLE_ADVISORY,
	  .flags = SHOW_PROBLEM | SHOW_NO_ALERT | SHOW_PENDING | SHOW_OBSTACLE },
	{ COND_EXPOSED, REASON_NOT_STARTED, .role = ROLE_ADVISORY, .flags = SHOW_OBSTACLE },
	{ .type = NULL },
};

static const struct condition_rule shared_gateway[] = {
	{ COND_ACCEPTED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_RESOLVED_REFS, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_PROGRAMMED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },

	{ COND_ACCESS_ENFORCED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .title = "access" },
	{ COND_EXPOSED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_OBSTACLE },
	{ COND_HOSTS_SERVED, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .title = "hosts" },
	{ COND_CERTIFICATES_VALID, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON,
	  .flags = SHOW_WARNING | SHOW_OBSTACLE, .title = "certificates" },
	{ COND_CONFIGURATION_VALID, .role = ROLE_DEGRADING, .event = EVENT_ON_REASON, .title = "settings" },
	{ COND_REPLICAS_AVAILABLE, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED, .title = "replicas" },
	{ CHECK_LIVE, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED },

	{ COND_UNUSED_FIELDS, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .failed_status = "True", .title = "unused" },
	{ COND_CERTIFICATES_VALID, REASON_CERT_EXPIRES_SOON, .role = ROLE_ADVISORY, .event = EVENT_ON_MESSAGE,
	  .flags = SHOW_PROBLEM | SHOW_NO_ALERT, .failed_status = "True" },
	{ COND_AUTOSCALER_INACTIVE, .role = ROLE_ADVISORY, .failed_status = "True",
	  .title = "metrics missing" },
	{ COND_EXPOSED, REASON_ADDRESS_PENDING, .role = ROLE_ADVISORY,
	  .flags = SHOW_PROBLEM | SHOW_NO_ALERT | SHOW_PENDING | SHOW_OBSTACLE },
	{ COND_EXPOSED, REASON_NOT_STARTED, .role = ROLE_ADVISORY, .flags = SHOW_OBSTACLE },
	{ .type = NULL },
};

static const struct condition_rule target_endpoint[] = {
	{ COND_ACCEPTED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_PROGRAMMED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },

	{ COND_BACKENDS_READY, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED },
	{ COND_REPLICAS_AVAILABLE, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED },
	{ CHECK_LIVE, .role = ROLE_DEGRADING, .event = EVENT_ON_STALLED },

	{ COND_UNUSED_FIELDS, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .failed_status = "True" },
	{ .type = NULL },
};

/* A Security and a RateLimiting have the condition Programmed only while the API server refuses a
 * write. */
static const struct condition_rule security[] = {
	{ COND_ACCEPTED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_RESOLVED_REFS, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_PROGRAMMED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },

	{ COND_UNUSED_FIELDS, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .failed_status = "True" },
	/* These two have no SHOW_WARNING, because each API that uses the Security warns itself. */
	{ COND_ISSUERS_USABLE, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_PROBLEM },
	{ COND_KEY_COMPROMISED, .role = ROLE_ADVISORY, .failed_status = "True" },
	{ COND_CERTIFICATES_VALID, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON,
	  .flags = SHOW_PROBLEM | SHOW_WARNING },
	{ COND_CERTIFICATES_VALID, REASON_CERT_EXPIRES_SOON, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON,
	  .flags = SHOW_PROBLEM | SHOW_NO_ALERT, .failed_status = "True" },
	{ .type = NULL },
};

static const struct condition_rule rate_limiting[] = {
	{ COND_ACCEPTED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_PROGRAMMED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },
	{ COND_PUBLISHED, .role = ROLE_REQUIRED, .event = EVENT_ON_REASON },

	{ COND_UNUSED_FIELDS, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON, .flags = SHOW_WARNING,
	  .failed_status = "True" },
	{ COND_PUBLISHED, REASON_NAME_CONFLICT, .role = ROLE_ADVISORY, .event = EVENT_ON_REASON,
	  .failed_status = "True" },
	{ .type = NULL },
};

/* The only check of an EventSubscriber is Ready itself. */
static const struct condition_rule event_subscriber[] = {
	{ COND_READY, .role = ROLE_REQUIRED },
	{ .type = NULL },
};
/* clang-format on */

const struct condition_rule *condition_rules(enum kind kind)
{
	static const struct condition_rule none = { .type = NULL };
	static const struct condition_rule *const tables[KIND_COUNT] = {
		[KIND_API] = api,
		[KIND_TARGET_ENDPOINT] = target_endpoint,
		[KIND_SECURITY] = security,
		[KIND_RATE_LIMITING] = rate_limiting,
		[KIND_SHARED_GATEWAY] = shared_gateway,
		[KIND_EVENT_SUBSCRIBER] = event_subscriber,
	};

	return tables[kind] ? tables[kind] : &none;
}

const struct condition_rule *condition_rule(enum kind kind, const char *type, const char *reason)
{
	const struct condition_rule *general = NULL;

	for (const struct condition_rule *r = condition_rules(kind); r->type; r++) {
		if (!str_eq(r->type, type))
			continue;
		if (!r->reason)
			general = r;
		else if (str_eq(r->reason, reason))
			return r;
	}
	return general;
}

bool condition_is_problem(const struct condition_rule *rule)
{
	return rule->role != ROLE_ADVISORY || (rule->flags & SHOW_PROBLEM);
}

const char *condition_status(const struct condition_rule *rule, enum check_state state)
{
	if (state != CHECK_FAILED)
		return state == CHECK_OK ? "True" : "Unknown";
	return rule->failed_status ? rule->failed_status : "False";
}

struct check status_check(
	enum kind kind, const struct json *object, const struct condition_rule *rule)
{
	const struct json *stored = status_condition(object, rule->type);
	const char *status = json_get_str(stored, "status");
	struct check c = { .type = rule->type,
		.reason = json_get_str(stored, "reason"),
		.message = json_get_str(stored, "message") };

	if (!stored || condition_rule(kind, rule->type, c.reason) != rule)
		return CHECK_NONE;
	if (str_eq(status, condition_status(rule, CHECK_FAILED)))
		c.state = CHECK_FAILED;
	else if (str_eq(status, "Unknown"))
		c.state = CHECK_PROGRESSING;
	return c;
}

static bool status_is_true(const struct json *object, const char *type)
{
	return str_eq(json_get_str(status_condition(object, type), "status"), "True");
}

const struct json *status_awaited(const struct json *object)
{
	if (!status_is_true(object, COND_READY))
		return status_condition(object, COND_READY);
	return status_is_true(object, COND_RECONCILING) ? status_condition(object, COND_RECONCILING)
							: NULL;
}

bool status_is_settled(const struct json *object)
{
	return status_is_true(object, COND_READY) && !status_awaited(object);
}

bool status_has_failure(enum kind kind, const struct json *object)
{
	const char *stalled = json_get_str(status_condition(object, COND_STALLED), "reason");
	const char *reconciling =
		json_get_str(status_condition(object, COND_RECONCILING), "reason");

	/* Neither CHECK_LIVE nor a failing reconcile has a condition of its own. A rollback stalls
	 * an API on purpose. */
	if ((stalled && !str_eq(stalled, COND_ROLLED_BACK)) || str_eq(reconciling, REASON_RETRYING))
		return true;
	for (const struct condition_rule *r = condition_rules(kind); r->type; r++)
		if (condition_is_problem(r) && !(r->flags & SHOW_NO_ALERT) &&
			status_check(kind, object, r).state == CHECK_FAILED)
			return true;
	return false;
}
