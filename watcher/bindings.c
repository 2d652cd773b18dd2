/* Watch events only update a table of namespaces (struct ns_state), which records the kinds in use
 * and the RoleBindings that exist. bindings_step compares the two and starts "calls", which are
 * requests to the API server that create or delete one RoleBinding. A "list" is the complete
 * listing of a kind with which a watch starts or restarts. A `role` is an index into roles[]. */
#include "watcher/bindings.h"

#include <stdio.h>

#include "lib/api/access/binding.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/reasons.h"
#include "lib/svc/log.h"
#include "watcher/graph.h"

/* The ClusterRole that lets the watcher create RoleBindings. It owns the RoleBindings, so the
 * garbage collector deletes them when the operator is removed. */
#define OWNER "apim-binder"
#define WATCHER "watcher"

enum {
	KEPT_LISTS = 2, /* see ns_state.used_until */
	/* API server calls per step; limited so that the Lease is renewed in time. */
	CALLS_AT_ONCE = 16,
	/* A call that takes longer than this continues in the background, because an admission
	 * webhook may hang. */
	FOREGROUND_US = 500 * 1000,
	MAX_BACKGROUND = 8, /* leaves connections for the Lease */
	POLL_MS = 20,
	RETRY_US = 2 * 1000 * 1000,
	RETRY_AFTER_REFUSAL_US = 30 * 1000 * 1000,
};

static const struct role {
	const char *account;
	uint64_t kinds; /* bit set of the kinds whose objects need this role */
} roles[] = {
	{ WATCHER, KIND_BIT(KIND_API) | KIND_BIT(KIND_SHARED_GATEWAY) | KIND_BIT(KIND_SECURITY) },
	{ "api-svc", KIND_BIT(KIND_API) | KIND_BIT(KIND_SHARED_GATEWAY) },
	{ "builder-svc", KIND_BIT(KIND_API) | KIND_BIT(KIND_SHARED_GATEWAY) },
	{ "endpoint-svc", KIND_BIT(KIND_TARGET_ENDPOINT) },
	{ "ratelimit-svc", KIND_BIT(KIND_RATE_LIMITING) },
	{ "security-svc", KIND_BIT(KIND_SECURITY) },
	{ "nats", KIND_BIT(KIND_EVENT_SUBSCRIBER) },
};

struct binding {
	bool is_present;
	bool is_stale;	    /* not yet seen in the list that is in progress */
	bool was_deleted;   /* it existed before */
	bool is_refused;    /* the API server did not let the watcher create it */
	int64_t retry_us;   /* the earliest time for another attempt to create it */
	char uid[UID_SIZE]; /* empty unless the watcher created it */
};

struct ns_state;

typedef void call_fn(struct bindings *b, struct arena *a, struct ns_state *s, size_t role);

/* The creation or deletion of one RoleBinding. */
struct call {
	call_fn *fn;
	struct bindings *bindings;
	size_t role;
	struct arena *arena;
	struct fiber *fiber; /* NULL unless a call is in progress */
};

struct ns_state {
	UT_hash_handle hh;
	struct call call; /* a namespace has at most one call at a time */
	bool is_slow;	  /* its last call went on in the background */
	/* The namespace counts as using a kind until bindings.lists[kind] reaches this value. Each
	 * event of such an object moves the value KEPT_LISTS ahead, so it expires when relists no
	 * longer find any. */
	uint64_t used_until[KIND_COUNT];
	struct binding bindings[ARRAY_LEN(roles)];
	char ns[];
};

struct bindings {
	struct bindings_options o;
	struct ns_state *namespaces;
	uint64_t lists[KIND_COUNT]; /* the number of completed lists of each kind */
	int64_t due_us;		    /* when bindings_step has to compare again; 0 means at once */
	size_t n_calls;		    /* calls that run in the background */
	bool leads;		    /* this replica was the leader at the last comparison */
};

static int64_t now_us(const struct bindings *b)
{
	return b->o.clock.monotonic_us(b->o.clock.self);
}

static struct ns_state *ns_state_find(const struct bindings *b, const char *ns)
{
	struct ns_state *s = NULL;

	HASH_FIND_STR(b->namespaces, ns, s);
	return s;
}

/* NOLINTNEXTLINE(readability-function-size): the statements are those of uthash's macros */
static struct ns_state *ns_state_ensure(struct bindings *b, const char *ns)
{
	struct ns_state *s = ns_state_find(b, ns);

	if (s)
		return s;
	s = calloc(1, sizeof(*s) + strlen(ns) + 1);
	if (!s)
		abort();
	memcpy(s->ns, ns, strlen(ns) + 1);
	HASH_ADD_STR(b->namespaces, ns, s);
	return s;
}

static void ns_state_drop(struct bindings *b, struct ns_state *s)
{
	HASH_DEL(b->namespaces, s);
	free(s);
}

static bool role_is_needed(const struct bindings *b, const struct ns_state *s, size_t role)
{
	for (enum kind k = KIND_API; k < KIND_COUNT; k++)
		if (roles[role].kinds & KIND_BIT(k) && b->lists[k] < s->used_until[k])
			return true;
	return false;
}

/* Returns whether each kind that needs a role has been listed at least `times` times, and the
 * RoleBindings at least once. */
static bool kinds_are_listed(const struct bindings *b, uint64_t times)
{
	for (size_t role = 0; role < ARRAY_LEN(roles); role++)
		for (enum kind k = KIND_API; k < KIND_COUNT; k++)
			if (roles[role].kinds & KIND_BIT(k) && b->lists[k] < times)
				return false;
	return b->lists[KIND_ROLE_BINDING] > 0;
}

static struct ref binding_ref(struct arena *a, const struct ns_state *s, size_t role)
{
	return (struct ref){ KIND_ROLE_BINDING, arena_dup(a, s->ns),
		arena_printf(a, BINDING_PREFIX "%s", roles[role].account) };
}

/* Records the live RoleBinding, or its deletion if live is NULL. */
static void binding_set(
	struct bindings *b, struct ns_state *s, size_t role, const struct json *live)
{
	struct binding *x = &s->bindings[role];

	*x = (struct binding){ .is_present = live != NULL, .was_deleted = !live };
	if (str_eq(meta_label(live, LABEL_PART_OF), PART_OF) && meta_uid(live))
		(void)snprintf(x->uid, sizeof(x->uid), "%s", meta_uid(live));
	if (str_eq(roles[role].account, WATCHER))
		b->o.on_own(b->o.arg, s->ns, x->is_present);
	b->due_us = 0;
}

/* ---- events ---- */

static void on_binding_event(struct bindings *b, enum watch_event event, const struct json *object)
{
	const struct ref ref = ref_of(object);

	if (!ref.ns || !ref.name || !str_starts(ref.name, BINDING_PREFIX))
		return;
	for (size_t role = 0; role < ARRAY_LEN(roles); role++)
		if (str_eq(ref.name + strlen(BINDING_PREFIX), roles[role].account))
			binding_set(b, ns_state_ensure(b, ref.ns), role,
				event == WATCH_UPSERT ? object : NULL);
}

/* Finds deletions that the watch has missed: marks all RoleBindings as stale when a relist begins,
 * and records those that are still stale at its end as deleted. */
static void on_bindings_list(struct bindings *b, enum watch_event event)
{
	for (struct ns_state *s = b->namespaces; s; s = s->hh.next)
		for (size_t role = 0; role < ARRAY_LEN(roles); role++) {
			struct binding *x = &s->bindings[role];

			if (event == WATCH_RELIST)
				x->is_stale = x->is_present;
			else if (x->is_stale)
				binding_set(b, s, role, NULL);
		}
}

static void on_object_event(struct bindings *b, enum kind kind, const char *ns)
{
	uint64_t *until;

	if (!ns)
		return;
	until = &ns_state_ensure(b, ns)->used_until[kind];
	/* If the namespace has not been using this kind, check its RoleBindings at once. */
	if (*until <= b->lists[kind])
		b->due_us = 0;
	*until = b->lists[kind] + KEPT_LISTS;
}

void bindings_see(
	struct bindings *b, enum kind kind, enum watch_event event, const struct json *object)
{
	if (event == WATCH_SYNCED) {
		b->lists[kind]++;
		b->due_us = 0;
	}
	if (kind == KIND_ROLE_BINDING && object)
		on_binding_event(b, event, object);
	else if (kind == KIND_ROLE_BINDING) /* the start or end of a list has no object */
		on_bindings_list(b, event);
	else if (kind == KIND_EVENT_SUBSCRIBER)
		on_object_event(b, kind, json_get_str(json_get(object, "spec"), "secretNamespace"));
	else if (kind_is_ours(kind) && object)
		on_object_event(b, kind, ref_of(object).ns);
}

/* ---- calls ---- */

static struct json *binding_manifest(const struct bindings *b, struct arena *a, struct ref ref,
	const char *account, const struct json *owner)
{
	const char *version = kind_info(KIND_ROLE_BINDING)->api_version;
	const struct json *owners = json_format(a,
		"[{'apiVersion':%s,'kind':'ClusterRole','name':'" OWNER "','uid':%s}]", version,
		meta_uid(owner));

	return json_prune(json_format(a,
		"{'apiVersion':%s,'kind':'RoleBinding','metadata':{'name':%s,'namespace':%s,"
		"'labels':{'" LABEL_PART_OF "':'" PART_OF "'},'ownerReferences':%j},"
		"'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':%s},"
		"'subjects':[{'kind':'ServiceAccount','name':%s,'namespace':%s}]}",
		version, ref.name, ref.ns, owner ? owners : NULL, binding_role(a, account), account,
		b->o.system_ns));
}

static void binding_create(struct bindings *b, struct arena *a, struct ns_state *s, size_t role)
{
	const struct kube_ops *kube = &b->o.kube;
	const char *account = roles[role].account;
	const struct ref ref = binding_ref(a, s, role);
	struct object owner = { .ref = { KIND_CLUSTER_ROLE, NULL, OWNER } };
	struct binding *x = &s->bindings[role];
	const struct json *live = NULL;
	struct err err;

	if (kube->get(kube->self, a, &owner, 1, &err) &&
		kube->create(kube->self, a, binding_manifest(b, a, ref, account, owner.json),
			WATCHER, &live, &err)) {
		log_info("RoleBinding created", kv_str("object", ref_text(a, ref)));
		binding_set(b, s, role, live);
	} else if (err.code == ERR_CONFLICT) {
		/* The RoleBinding exists already. Record it as present, without a uid. */
		binding_set(b, s, role, json_object(a));
	} else if (err.code == ERR_ENDING || err.code == ERR_NOT_FOUND) {
		/* The namespace is missing or being deleted, so its objects need no roles. Retry
		 * only for an EventSubscriber, which is cluster-scoped. */
		for (enum kind k = KIND_API; kind_is_ours(k); k++)
			s->used_until[k] = 0;
		if (role_is_needed(b, s, role))
			x->retry_us = now_us(b) + RETRY_US;
	} else if (err.code == ERR_DENIED || err.code == ERR_INVALID) {
		if (!x->is_refused)
			log_info("RoleBinding is missing, an administrator has to create it",
				kv_str("command",
					binding_command(a, b->o.system_ns, account, s->ns)),
				kv_str("err", err.msg));
		x->is_refused = true;
		x->retry_us = now_us(b) + RETRY_AFTER_REFUSAL_US;
	} else {
		log_error("RoleBinding not created, will retry", kv_str("err", err.msg));
		x->retry_us = now_us(b) + RETRY_US;
	}
}

/* Deletes an unused RoleBinding. A failure is retried after the next list of RoleBindings. */
static void binding_delete(struct bindings *b, struct arena *a, struct ns_state *s, size_t role)
{
	const struct ref ref = binding_ref(a, s, role);
	struct binding *x = &s->bindings[role];
	struct err err;

	if (b->o.kube.remove(b->o.kube.self, a, ref, x->uid, &err))
		log_info("RoleBinding deleted", kv_str("object", ref_text(a, ref)));
	else
		log_error("unused RoleBinding not deleted", kv_str("err", err.msg));
	x->uid[0] = '\0';
}

static void call_run(void *ns_state)
{
	struct ns_state *s = ns_state;

	s->call.fn(s->call.bindings, s->call.arena, s, s->call.role);
}

static void call_free(struct bindings *b, struct ns_state *s)
{
	fiber_free(s->call.fiber);
	arena_free(s->call.arena);
	s->call.fiber = NULL;
	b->n_calls--;
}

/* Starts a call in a fiber and waits briefly for the result, so that the next change events can
 * name a refused RoleBinding. */
static void call_start(struct bindings *b, struct ns_state *s, size_t role, call_fn *fn)
{
	const int64_t end_us = now_us(b) + (s->is_slow ? 0 : FOREGROUND_US);
	bool is_waiting;

	s->call = (struct call){ fn, b, role, arena_new(), fiber_new() };
	b->n_calls++;
	is_waiting = fiber_start(s->call.fiber, call_run, s);
	while (is_waiting && now_us(b) < end_us) {
		kube_turn(b->o.client, POLL_MS);
		is_waiting = fiber_resume(s->call.fiber);
	}
	s->is_slow = is_waiting;
	if (!is_waiting)
		call_free(b, s);
}

static void calls_resume(struct bindings *b)
{
	if (b->n_calls > 0)
		kube_turn(b->o.client, 0);
	for (struct ns_state *s = b->namespaces; s && b->n_calls > 0; s = s->hh.next) {
		if (!s->call.fiber || fiber_resume(s->call.fiber))
			continue;
		/* If the RoleBinding now exists, waiting for the next call is worthwhile again. */
		s->is_slow = !s->bindings[s->call.role].is_present;
		call_free(b, s);
		b->due_us = 0;
	}
}

/* The state of one run of bindings_step. */
struct step {
	bool may_delete;
	int calls;	/* the calls that were due; only the first CALLS_AT_ONCE are started */
	int64_t due_us; /* the earliest retry of a missing RoleBinding */
};

/* Creates or deletes one RoleBinding if that is due. Returns whether its state must be kept. */
static bool binding_step(struct bindings *b, struct ns_state *s, size_t role, struct step *step)
{
	struct binding *x = &s->bindings[role];

	if (s->call.fiber || b->n_calls == MAX_BACKGROUND)
		return true;
	if (!role_is_needed(b, s, role)) {
		/* Delete only a RoleBinding that the watcher has created. */
		if (x->uid[0] && step->may_delete && step->calls++ < CALLS_AT_ONCE)
			call_start(b, s, role, binding_delete);
		return x->is_present;
	}
	/* Only the leader recreates a RoleBinding that was deleted. */
	if (x->was_deleted && !b->leads)
		return true;
	if (!x->is_present && x->retry_us <= now_us(b) && step->calls++ < CALLS_AT_ONCE)
		call_start(b, s, role, binding_create);
	if (!x->is_present && x->retry_us < step->due_us)
		step->due_us = x->retry_us;
	return true;
}

bool bindings_step(struct bindings *b, bool leads)
{
	struct step step = { .may_delete = leads && kinds_are_listed(b, KEPT_LISTS),
		.due_us = INT64_MAX };
	struct ns_state *s;
	struct ns_state *next;

	if (!kinds_are_listed(b, 1))
		return false;
	calls_resume(b);
	if (now_us(b) < b->due_us && leads == b->leads)
		return true;
	b->leads = leads;
	HASH_ITER(hh, b->namespaces, s, next)
	{
		bool is_used = false;

		for (size_t role = 0; role < ARRAY_LEN(roles); role++)
			is_used |= binding_step(b, s, role, &step);
		if (!is_used)
			ns_state_drop(b, s);
	}
	/* If any calls had to be put off, continue at once. */
	b->due_us = step.calls > CALLS_AT_ONCE ? 0 : step.due_us;
	return step.calls <= CALLS_AT_ONCE;
}

void bindings_add_refused(const struct bindings *b, struct arena *a, struct msg *msg)
{
	const struct ns_state *s = b ? ns_state_find(b, msg->ref.ns) : NULL;

	if (!s)
		return;
	for (size_t role = 0; role < ARRAY_LEN(roles); role++) {
		struct ref *ref;

		if (!s->bindings[role].is_refused || !(roles[role].kinds & KIND_BIT(msg->ref.kind)))
			continue;
		ref = arena_alloc(a, sizeof(*ref));
		*ref = binding_ref(a, s, role);
		vec_add(a, &msg->moved, ref);
	}
}

struct bindings *bindings_new(const struct bindings_options *options)
{
	struct bindings *b = calloc(1, sizeof(*b));

	if (!b)
		abort();
	b->o = *options;
	return b;
}

void bindings_free(struct bindings *b)
{
	struct ns_state *s;

	if (!b)
		return;
	s = b->namespaces;
	HASH_CLEAR(hh, b->namespaces); /* frees the table, but leaves its items linked */
	while (s) {
		struct ns_state *next = s->hh.next;

		if (s->call.fiber) {
			fiber_drop(s->call.fiber);
			call_free(b, s);
		}
		free(s);
		s = next;
	}
	free(b);
}
