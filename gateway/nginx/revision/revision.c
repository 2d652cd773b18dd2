/* Manages the lifetime of revisions. A revision is a struct apim with one version of the contract,
 * the gateway's compiled configuration. It begins as a copy of the root, which lists all revisions,
 * newest first. Each member points to its current one.
 *
 * A replaced (retired) revision is freed once it has no requests and no other references
 * (n_holds). */
#include "gateway/nginx/revision/revision.h"

#include <malloc.h>

#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/contract/setting.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/context.h"
#include "gateway/nginx/features.h"
#include "gateway/nginx/pod_memory.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/revision/members.h"
#include "gateway/nginx/revision/room.h"
#include "lib/api/host.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	FINGERPRINT_DIGITS = 12,
	LONG_CALL_MS = 1000,
};

/* ---- the contract ---- */

static const char **environment_copy(struct arena *a)
{
	size_t n = 0;
	const char **copy;

	while (environ[n])
		n++;
	copy = arena_alloc(a, (n + 1) * sizeof(*copy));
	for (size_t i = 0; i < n; i++)
		copy[i] = arena_dup(a, environ[i]);
	return copy;
}

static const char *environment_get(const void *variables, const char *name)
{
	const size_t n = strlen(name);

	for (const char *const *v = variables; *v; v++)
		if (str_starts(*v, name) && (*v)[n] == '=')
			return *v + n + 1;
	return NULL;
}

struct member_environment {
	const struct apim *revision;
	const struct json *variables;
};

/* A named member gets none of the pod's logins and endpoints. */
static const char *member_environment_get(const void *member_environment, const char *name)
{
	const struct member_environment *e = member_environment;
	const struct apim *m = e->revision;
	const char *of_pod = environment_get(m->root->environment, name);

	if (!m->member->name || str_eq(name, "API_NAMESPACE") ||
		str_eq(name, "GATEWAY_API_KEY_MAX_SECONDS") ||
		(of_pod && str_eq(name, SETTING_ROUTED_BY_HOST)))
		return of_pod;
	return str_eq(name, "API_NAME") ? m->member->name : json_get_str(e->variables, name);
}

/* Returns the distinct names of the APIs' authorization headers, followed by NULL. */
static const char **auth_headers_list(struct arena *a, const struct contract *c)
{
	const char **names = arena_alloc(a, (c->n_apis + 1) * sizeof(*names));
	size_t n = 0;

	for (size_t i = 0; i < c->n_apis; i++) {
		size_t k = 0;

		while (k < n && !str_eq(names[k], c->apis[i].auth_header))
			k++;
		if (k == n)
			names[n++] = c->apis[i].auth_header;
	}
	return names;
}

static bool contract_read(struct apim *m, const struct offered *offered, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct member_environment own = { m,
		offered_environment_read(m->arena, offered, err) };
	const struct environment environment = { member_environment_get, &own };
	const char *path = offered->contract;
	size_t n = 0;
	const char *text = own.variables ? file_read(tmp, path, JSON_MAX_TEXT, &n, err) : NULL;

	if (!text)
		return false;
	m->contract = contract_load_sharing(m->arena, text, n, &m->shared, err);
	if (!m->contract)
		return err_wrap(err, "%s", path);
	m->contract_path = arena_dup(m->arena, path);
	m->fingerprint = arena_dupn(m->arena, sha256_hex(tmp, text, n), FINGERPRINT_DIGITS);
	m->auth_headers = auth_headers_list(m->arena, m->contract);
	return contract_override(m->arena, m->contract, &environment, err);
}

/* Returns freed memory to the kernel. A parsed contract takes ten times the size of its text, and
 * glibc would keep that memory. */
static void memory_trim(void)
{
	(void)malloc_trim(0);
}

/* A dedicated pod ignores hosts. */
static bool hosts_load(struct apim *root, struct err *err)
{
	const char *list = environment_get(root->environment, HOST_LIST_VARIABLE);

	root->ns = span_of(environment_get(root->environment, "API_NAMESPACE")).at;
	return !list || !apim_is_shared(root) || host_list_read(root->arena, list, &root->hosts) ||
	       setting_check(HOST_LIST_VARIABLE, list, err);
}

bool revision_root_load(struct apim *root, struct err *err)
{
	const struct offered first = { .contract = apim_text(root, &root->contract_file, "") };

	root->root = root;
	root->member = apim_member_new(NULL);
	arena_defer(root->arena, apim_member_release, root->member);
	root->environment = environment_copy(root->arena);
	if (!contract_read(root, &first, err) || !hosts_load(root, err))
		return false;
	memory_trim();
	return true;
}

/* ---- revisions ---- */

/* Checks that the revision needs the same listeners as nginx.conf, which a worker cannot change. */
static bool listeners_check(const struct apim *m, struct err *err)
{
	const char *has = contract_listener_text(m->arena, m->root->contract);
	const char *needs = contract_listener_text(m->arena, m->contract);

	return str_eq(has, needs) ||
	       err_set(err, ERR_CONFLICT,
		       "the gateway runs with \"%s\", but the revision needs \"%s\": restart it",
		       has, needs);
}

/* A member's ports and sizes may differ from the pod's, because both cannot change at one moment.
 * It must not be served without a guard that it relies on. */
static bool member_listeners_check(const struct apim *m, struct err *err)
{
	return !m->contract->asks_for_certificates ||
	       err_set(err, ERR_INVALID,
		       "the API needs client certificates, which a shared gateway does not have: remove spec.sharedGateway");
}

static bool revision_fill(struct apim *m, const struct offered *offered, struct err *err)
{
	const struct apim *current = m->member->current;

	/* As a copy of the root, m already has the root's contract. Any other contract is read, and
	 * shares unchanged data with the one that its member serves. */
	if (!str_eq(offered->contract, m->root->contract_path)) {
		if (current)
			m->shared = current->shared;
		else if (m->member->name)
			m->shared = NULL;
		if (!contract_read(m, offered, err))
			return false;
		if (m->member->name ? !member_listeners_check(m, err) : !listeners_check(m, err))
			return false;
	}
	return features_load(m, err);
}

struct apim *revision_load(struct apim *root, struct apim_member *member,
	const struct offered *offered, struct err *err)
{
	struct arena *a = arena_new();
	struct apim *m = arena_alloc(a, sizeof(*m));

	*m = *root;
	m->arena = a;
	m->member = member;
	member->n_holds++;
	arena_defer(a, apim_member_release, member);
	m->n_holds = 1;
	ngx_queue_init(&m->requests);
	if (offered->name)
		m->revision = span_to_ngx(span_of(arena_dup(a, offered->name)));
	if (revision_fill(m, offered, err)) {
		m->loaded_bytes = room_estimate_bytes(m);
		/* This prepends m to the list, because m->next was copied from the root. */
		root->next = m;
	} else {
		arena_free(a);
		m = NULL;
	}
	memory_trim();
	return m;
}

void revision_withdraw(struct apim_member *member)
{
	struct apim *old = member->current;

	if (!old)
		return;
	core_retire(old->core);
	old->retired_bytes = core_bytes(old->core) + arena_used(old->arena);
	old->n_holds--;
	member->current = NULL;
	member->has_changes = true;
}

void revision_serve(struct apim *m)
{
	if (m->member->current)
		features_replace(m, m->member->current);
	revision_withdraw(m->member);
	cache_invalidate_member(m);
	m->member->current = m;
	m->member->has_changes = true;
}

/* Calls a function for each open request of the revision. It works from a separate queue, because
 * ending one request may end others, or may complete only in a later event. */
static void requests_visit(struct apim *m, void (*visit)(struct ctx *ctx))
{
	ngx_queue_t left;

	if (ngx_queue_empty(&m->requests))
		return;
	ngx_queue_init(&left);
	ngx_queue_add(&left, &m->requests);
	ngx_queue_init(&m->requests);
	while (!ngx_queue_empty(&left)) {
		struct ctx *ctx = ngx_queue_data(ngx_queue_head(&left), struct ctx, of_revision);

		ngx_queue_remove(&ctx->of_revision);
		ngx_queue_insert_tail(&m->requests, &ctx->of_revision);
		visit(ctx);
	}
}

static void request_end_as_outdated(struct ctx *ctx)
{
	ctx->reason = "its revision was replaced too long ago";
	ctx->is_terminated = true;
	compat_request_terminate(ctx->request);
}

static void request_end_as_deleted(struct ctx *ctx)
{
	ctx->reason = "its API has left the gateway";
	ctx->is_terminated = true;
	compat_request_terminate(ctx->request);
}

/* Makes the client of a long call reconnect for its next one. Short calls are left to response.c,
 * whose GOAWAY cannot cross the next request of a client that sends one at a time. */
static void long_call_end_connection(struct ctx *ctx)
{
	const ngx_http_request_t *r = ctx->request;
	const ngx_time_t *now = ngx_timeofday();
	const int64_t age_ms =
		(now->sec - r->start_sec) * 1000 + (int64_t)(now->msec - r->start_msec);

	if (age_ms >= LONG_CALL_MS)
		compat_http2_go_away(r);
}

/* Returns the memory of a replaced revision. Shared data counts for the latest revision that has
 * it, and the root's data not at all. */
static size_t retired_size(const struct apim *m)
{
	const struct apim *latest = m->root;

	while (latest->shared != m->shared)
		latest = latest->next;
	return m->retired_bytes + (latest == m ? contract_shared_bytes(m->shared) : 0);
}

/* Returns the memory of all replaced revisions, and counts the members that have any. Terminates
 * the requests of each revision whose member's later ones exceed `share`. */
static size_t retired_trim(const struct apim *root, size_t share, size_t *ret_n_members)
{
	size_t total = 0;

	*ret_n_members = 0;
	for (const struct apim *m = root->next; m; m = m->next)
		m->member->retired_bytes = 0;
	for (struct apim *m = root->next; m; m = m->next) {
		const size_t bytes = m->retired_bytes > 0 ? retired_size(m) : 0;

		if (bytes == 0)
			continue; /* not replaced */
		if (m->member->retired_bytes > share) {
			ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0,
				"replaced revisions take more than %uz MiB: ending the open calls of revision %V; raise the memory limit to keep them%s",
				pod_memory_retired_max() >> 20, &m->revision,
				m->member->log_suffix);
			requests_visit(m, request_end_as_outdated);
		}
		*ret_n_members += m->member->retired_bytes == 0;
		m->member->retired_bytes += bytes;
		total += bytes;
	}
	return total;
}

/* Terminates the requests of the oldest replaced revisions if these use too much memory, before the
 * OOM killer would end all calls. Only members above an equal share lose calls, and each keeps its
 * latest replaced revision whatever its size. */
static void retired_limit(const struct apim *root)
{
	size_t n_members;
	const size_t bytes = retired_trim(root, SIZE_MAX, &n_members);

	if (n_members > 0 && bytes > pod_memory_retired_max())
		(void)retired_trim(root, pod_memory_retired_max() / n_members, &n_members);
	pod_memory_retired_set(bytes);
}

/* Drains the members that leave or are deleted. The open calls of a deleted member get as much time
 * as those of a deleted pod. */
static void members_drain(const struct apim *root)
{
	const ngx_core_conf_t *core = (void *)ngx_get_conf(ngx_cycle->conf_ctx, ngx_core_module);

	for (struct apim *m = root->next; m; m = m->next) {
		const ngx_msec_t deleted_ms = m->member->deleted_ms;

		if (m->member->is_leaving || deleted_ms != 0)
			requests_visit(m, long_call_end_connection);
		if (deleted_ms != 0 && ngx_current_msec - deleted_ms >= core->shutdown_timeout)
			requests_visit(m, request_end_as_deleted);
	}
}

void revisions_free_unused(struct apim *root)
{
	bool has_freed = false;

	for (struct apim **link = &root->next; *link;) {
		struct apim *m = *link;

		if (m->n_holds > 0 || !ngx_queue_empty(&m->requests)) {
			link = &m->next;
			continue;
		}
		*link = m->next;
		arena_free(m->arena);
		has_freed = true;
	}
	if (has_freed)
		memory_trim();
}

void revisions_sweep(struct apim *root)
{
	revisions_free_unused(root);
	members_drain(root);
	retired_limit(root);
}

void revisions_free(struct apim *root)
{
	root->member->current = NULL;
	while (root->next) {
		struct apim *m = root->next;

		root->next = m->next;
		arena_free(m->arena);
	}
}
