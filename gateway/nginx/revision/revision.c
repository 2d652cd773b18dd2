/* Manages the lifetime of revisions. A revision is a struct apim with one version of the contract,
 * the gateway's compiled configuration. It begins as a copy of the root, which lists all revisions,
 * newest first, and points to the current one.
 *
 * A replaced (retired) revision is freed once it has no requests and no other references
 * (n_holds). */
#include "gateway/nginx/revision/revision.h"

#include <malloc.h>

#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/load.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/context.h"
#include "gateway/nginx/features.h"
#include "gateway/nginx/pod_memory.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	FINGERPRINT_DIGITS = 12,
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

static bool contract_read(struct apim *m, const char *path, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct environment environment = { environment_get, m->root->environment };
	size_t n = 0;
	const char *text = file_read(tmp, path, JSON_MAX_TEXT, &n, err);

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

bool revision_root_load(struct apim *root, struct err *err)
{
	root->root = root;
	root->member = arena_alloc(root->arena, sizeof(*root->member));
	*root->member = (struct apim_member){ .arena = root->arena, .n_holds = 1 };
	root->environment = environment_copy(root->arena);
	if (!contract_read(root, apim_text(root, &root->contract_file, ""), err))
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

static bool revision_fill(struct apim *m, const char *path, struct err *err)
{
	const struct apim *root = m->root;

	/* As a copy of the root, m already has the root's contract. Any other contract is read, and
	 * shares unchanged data with the one that is being served. */
	if (!str_eq(path, root->contract_path)) {
		m->shared = root->member->current ? root->member->current->shared : root->shared;
		if (!contract_read(m, path, err) || !listeners_check(m, err))
			return false;
	}
	return features_load(m, err);
}

struct apim *revision_load(struct apim *root, const char *path, const char *name, struct err *err)
{
	struct arena *a = arena_new();
	struct apim *m = arena_alloc(a, sizeof(*m));

	*m = *root;
	m->arena = a;
	m->n_holds = 1;
	ngx_queue_init(&m->requests);
	if (name)
		m->revision = span_to_ngx(span_of(arena_dup(a, name)));
	if (revision_fill(m, path, err)) {
		/* This prepends m to the list, because m->next was copied from the root. */
		root->next = m;
	} else {
		arena_free(a);
		m = NULL;
	}
	memory_trim();
	return m;
}

void revision_serve(struct apim *m)
{
	struct apim *old = m->member->current;

	if (old) {
		features_replace(m, old);
		old->retired_bytes = core_retire(old->core) + arena_used(old->arena);
		old->n_holds--;
		memory_trim();
	}
	m->member->current = m;
	m->member->has_changes = true;
}

/* Terminates the revision's open requests. It works from a separate queue, because ending one
 * request may end others, or may complete only in a later event. */
static void requests_terminate(struct apim *m)
{
	ngx_queue_t left;

	if (ngx_queue_empty(&m->requests))
		return;
	ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0,
		"replaced revisions take more than %uz MiB: ending the open calls of revision %V; raise the memory limit to keep them",
		pod_memory_retired_max() >> 20, &m->revision);
	ngx_queue_init(&left);
	ngx_queue_add(&left, &m->requests);
	ngx_queue_init(&m->requests);
	while (!ngx_queue_empty(&left)) {
		struct ctx *ctx = ngx_queue_data(ngx_queue_head(&left), struct ctx, of_revision);

		ngx_queue_remove(&ctx->of_revision);
		ngx_queue_insert_tail(&m->requests, &ctx->of_revision);
		ctx->reason = "its revision was replaced too long ago";
		compat_request_terminate(ctx->request);
	}
}

/* Terminates the requests of the oldest replaced revisions if these use too much memory, before the
 * OOM killer would end all calls. The latest replaced revision is kept whatever its size. */
static void retired_limit(const struct apim *root)
{
	const struct contract_shared *counted = root->member->current->shared;
	size_t bytes = 0;

	for (struct apim *m = root->next; m; m = m->next) {
		if (m->retired_bytes == 0)
			continue; /* not replaced */
		if (bytes > pod_memory_retired_max())
			requests_terminate(m);
		bytes += m->retired_bytes;
		/* Count data that consecutive revisions share only once, and the root's data not at
		 * all. */
		if (m->shared != counted && m->shared != root->shared)
			bytes += contract_shared_bytes(m->shared);
		counted = m->shared;
	}
	pod_memory_retired_set(bytes);
}

void revisions_sweep(struct apim *root)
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
