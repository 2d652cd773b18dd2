/* Switches a worker to a new revision of the configuration without a restart.
 *
 * The launcher writes a file, the offer, that names the last accepted revision and possibly a
 * candidate. Each worker loads the candidate, and serves it once its credentials and its token
 * issuers' keys are available. If it refuses the candidate, it serves the accepted revision. The
 * operator reads the result from the report at GET /stage.
 *
 * `root` is the module's state that outlives revisions. */
#include "gateway/nginx/revision/follow.h"

#include <libgen.h>

#include "gateway/core/contract/offer.h"
#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/auth/revocation_files.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/revision/revision.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/tick.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	WAIT_MS = 50,	/* while a revision waits for keys */
	POLL_MS = 1000, /* without inotify, or while several revisions are loaded */
};

/* The progress of all workers. It is in shared memory, so it outlives workers and reloads. */
struct progress {
	ngx_atomic_t has_started; /* see follow_has_started */
	ngx_atomic_t passed; /* hash of the path of the last candidate to pass candidate_check */
};

/* This worker's attempt to load and serve an offered revision. */
struct trial {
	struct offered offered;
	struct apim *loaded; /* held while it waits for keys or credentials */
	const char *reason;  /* why it was refused, or NULL */
	struct err err;
};

/* This worker's state. Only the event loop uses it. */
static struct {
	ngx_event_t timer;
	ngx_connection_t *watch; /* NULL if inotify is not available */
	const char *path;	 /* of the offer */
	struct file_version version;
	struct arena *arena; /* holds the strings of the launcher's current offer */
	struct trial accepted;
	struct trial candidate;
	const char *new_issuers; /* token issuers whose keys a starting gateway must fetch */
} follower;

static struct progress *progress_of(const struct apim *root)
{
	return root->progress->data;
}

static ngx_atomic_uint_t text_hash(const char *text)
{
	static const unsigned char no_secret[SIPHASH_KEY_BYTES];
	uint64_t hash[2];

	siphash(no_secret, text, strlen(text), hash);
	return hash[0];
}

/* ---- trials ---- */

static void trial_reset(struct trial *t, const struct offered *offered)
{
	if (t->loaded)
		t->loaded->n_holds--;
	*t = (struct trial){ .offered = *offered };
}

static void trial_refuse(struct trial *t, const char *reason)
{
	if (!str_eq(t->reason, reason))
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "revision %s is refused: %s",
			span_of(t->offered.name).at, t->err.msg);
	t->reason = reason;
}

/* Loads the revision if necessary, and returns whether it is loaded. A failure is not retried until
 * the next offer. */
static bool trial_load(struct apim *root, struct trial *t)
{
	if (t->loaded || t->reason || !t->offered.contract)
		return t->loaded != NULL;
	if (t->offered.error)
		err_set(&t->err, ERR_INVALID, "%s", t->offered.error);
	else
		t->loaded = revision_load(root, t->offered.contract, t->offered.name, &t->err);
	if (!t->loaded)
		trial_refuse(t, t->err.code == ERR_CONFLICT ? "RestartRequired" : "StageInvalid");
	return t->loaded != NULL;
}

static void trial_serve(struct trial *t)
{
	ngx_log_error(
		NGX_LOG_NOTICE, ngx_cycle->log, 0, "serving revision %V", &t->loaded->revision);
	revision_serve(t->loaded);
	t->loaded = NULL;
	t->reason = NULL;
}

static bool trial_is_served(const struct apim *root, const struct trial *t)
{
	return str_eq(t->offered.contract, root->member->current->contract_path);
}

/* Returns whether the candidate has passed candidate_check in any worker. One worker's success
 * counts for all, so that they never settle on different revisions. */
static bool candidate_has_passed(const struct apim *root)
{
	const char *path = follower.candidate.offered.contract;

	return path && progress_of(root)->passed == text_hash(path);
}

static void candidate_check(const struct apim *root, struct trial *t)
{
	if (!credential_files_check_added(t->loaded, &t->err))
		trial_refuse(t, "CredentialsUnavailable");
	else if (!jwks_check_added(t->loaded, &t->err))
		trial_refuse(t, "IssuerKeysUnavailable");
	else
		progress_of(root)->passed = text_hash(t->offered.contract);
}

enum trial_state {
	TRIAL_WAITING, /* for the first attempt to fetch the issuers' keys */
	TRIAL_DECIDED, /* the revision is served or refused, or none is offered */
};

/* Loads, checks and serves a revision, as far as possible. */
static enum trial_state trial_run(struct apim *root, struct trial *t)
{
	const bool is_candidate = t == &follower.candidate;

	if (trial_is_served(root, t) || !trial_load(root, t))
		return TRIAL_DECIDED;
	if (!jwks_are_tried(t->loaded))
		return TRIAL_WAITING;
	if (is_candidate && !candidate_has_passed(root))
		candidate_check(root, t);
	if (!is_candidate || candidate_has_passed(root))
		trial_serve(t);
	return TRIAL_DECIDED;
}

/* ---- the report ---- */

static struct json *served_json(struct arena *a, const struct apim *root)
{
	const struct apim *m = root->member->current;
	struct json *labels = json_object(a);
	struct json *files = json_object(a);

	for (ngx_uint_t i = 0; root->mounted_files && i < root->mounted_files->nelts; i++) {
		const ngx_keyval_t *file = (const ngx_keyval_t *)root->mounted_files->elts + i;

		json_set_str(
			a, files, (const char *)file->key.data, (const char *)file->value.data);
	}
	credential_files_describe(a, m, labels, files);
	revocation_files_describe(a, root, files);
	return json_format(a, "{'revision':%s,'credentials':%j,'files':%j}",
		arena_dupn(a, m->revision.data, m->revision.len), labels, files);
}

/* Stores a hash of what this worker serves in shared memory, so that any worker can tell whether
 * all of them agree. */
static void served_publish(struct apim *root)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	root->served[ngx_worker] = text_hash(json_text(a, served_json(a, root)));
	root->member->has_changes = false;
}

static bool all_workers_serve(const struct apim *root, ngx_atomic_uint_t hash)
{
	const ngx_core_conf_t *core = (void *)ngx_get_conf(ngx_cycle->conf_ctx, ngx_core_module);

	for (ngx_int_t i = 0; i < (core->master ? core->worker_processes : 1); i++)
		if (root->served[i] != hash)
			return false;
	return true;
}

/* Checks that the keys of newly added issuers have been fetched. The check applies only while the
 * gateway starts. */
static bool new_issuers_check(const struct apim *root, struct err *err)
{
	return follow_has_started(root) || !follower.new_issuers ||
	       jwks_check_listed(root->member->current, follower.new_issuers, err);
}

/* Describes the refused revision for the report. Returns NULL if none is refused. */
static struct json *refused_json(struct arena *a, const struct apim *root)
{
	static const char form[] = "{'revision':%s,'reason':%s,'message':%s}";
	const struct trial *t =
		follower.candidate.offered.contract ? &follower.candidate : &follower.accepted;
	const ngx_str_t *name = &root->member->current->revision;
	struct err err;

	if (t->reason)
		return json_format(a, form, t->offered.name, t->reason, t->err.msg);
	if (jwks_are_tried(root->member->current) && !new_issuers_check(root, &err))
		return json_format(a, form, arena_dupn(a, name->data, name->len),
			"IssuerKeysUnavailable", err.msg);
	return NULL;
}

ngx_int_t follow_report_handler(ngx_http_request_t *r)
{
	const struct apim *root = apim_root_of(r);
	struct ctx *ctx = ctx_ensure(r);
	struct json *report;

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	if (!(r->method & (NGX_HTTP_GET | NGX_HTTP_HEAD)))
		return NGX_HTTP_NOT_ALLOWED;
	ctx->is_quiet = true;
	report = served_json(ctx->arena, root);
	/* Report what is served only when all workers agree on it. */
	if (!all_workers_serve(root, text_hash(json_text(ctx->arena, report))))
		report = json_object(ctx->arena);
	json_set(ctx->arena, report, "refused", refused_json(ctx->arena, root));
	return response_send(r, NGX_HTTP_OK, span_of("application/json"),
		span_of(json_text(ctx->arena, report)));
}

/* ---- following ---- */

static void offer_poll(void)
{
	struct offer offer;
	struct arena *a;
	struct err err;

	if (!file_has_changed(follower.path, &follower.version))
		return;
	a = arena_new();
	if (!offer_read(a, follower.path, &offer, &err)) {
		/* Retry at the next poll, since the worker may only be out of file descriptors. */
		follower.version = (struct file_version){ 0 };
		arena_free(a);
		return;
	}
	trial_reset(&follower.accepted, &offer.accepted);
	trial_reset(&follower.candidate, &offer.candidate);
	follower.new_issuers = offer.new_issuers;
	arena_free(follower.arena);
	follower.arena = a;
}

static bool several_revisions_are_loaded(const struct apim *root)
{
	const struct apim *newest = root->next;

	return newest->next != NULL;
}

/* Rereads changed files and tries to serve the candidate revision, falling back to the accepted
 * one. */
static void follow_on_timer(ngx_event_t *ev)
{
	struct apim *root = ev->data;
	struct err err;
	enum trial_state state;
	bool is_settled;

	if (ngx_exiting)
		return;
	credential_files_poll(root);
	revocation_files_poll(root);
	offer_poll();
	state = trial_run(root, &follower.candidate);
	if (state == TRIAL_DECIDED && !trial_is_served(root, &follower.candidate))
		state = trial_run(root, &follower.accepted);
	is_settled = state == TRIAL_DECIDED && new_issuers_check(root, &err);
	if (is_settled)
		progress_of(root)->has_started = 1;
	revisions_sweep(root);
	if (root->member->has_changes)
		served_publish(root);
	if (!is_settled)
		tick_schedule(ev, WAIT_MS);
	else if (!follower.watch || several_revisions_are_loaded(root))
		tick_schedule(ev, POLL_MS);
	else
		tick_schedule(ev, TICK_IDLE_MS);
}

static void follow_on_change(ngx_event_t *ev)
{
	const ngx_connection_t *c = ev->data;

	folders_watch_drain(c->fd);
	follow_on_timer(&follower.timer);
}

static void watch_stop(void)
{
	if (follower.watch)
		ngx_close_connection(follower.watch);
	follower.watch = NULL;
}

static void watch_start(const struct apim *root)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *const folders[] = { dirname(arena_dup(a, follower.path)),
		dirname(arena_dup(a, apim_text(root, &root->revoked_file, follower.path))),
		apim_text(root, &root->credentials_dir, "") };
	const int fd = folders_watch(folders, ARRAY_LEN(folders));

	if (fd < 0)
		return;
	follower.watch = ngx_get_connection(fd, ngx_cycle->log);
	if (!follower.watch) {
		(void)close(fd);
		return;
	}
	follower.watch->read->log = ngx_cycle->log;
	follower.watch->write->log = ngx_cycle->log;
	follower.watch->read->handler = follow_on_change;
	if (ngx_handle_read_event(follower.watch->read, 0) != NGX_OK)
		watch_stop();
}

/* The offer is tried first, because after a reload or a crash the contract in nginx.conf may be out
 * of date. */
bool follow_start(struct apim *root)
{
	struct trial first = { .offered.contract = root->contract_path };

	follower.path = apim_text(root, &root->offer_file, "");
	offer_poll();
	if (candidate_has_passed(root) && trial_load(root, &follower.candidate))
		trial_serve(&follower.candidate);
	else if (trial_load(root, &follower.accepted))
		trial_serve(&follower.accepted);
	else if (trial_load(root, &first))
		trial_serve(&first);
	else
		return false;
	follower.timer = (ngx_event_t){
		.handler = follow_on_timer, .data = root, .log = ngx_cycle->log, .cancelable = 1
	};
	watch_start(root);
	follow_on_timer(&follower.timer);
	return true;
}

void follow_stop(struct apim *root)
{
	if (follower.timer.timer_set)
		ngx_del_timer(&follower.timer);
	watch_stop();
	revisions_free(root);
	arena_free(follower.arena);
}

bool follow_has_started(const struct apim *root)
{
	return progress_of(root)->has_started != 0;
}

static ngx_int_t progress_on_zone(ngx_shm_zone_t *zone, void *old)
{
	zone->data =
		old ? old
		    : ngx_slab_calloc((ngx_slab_pool_t *)zone->shm.addr, sizeof(struct progress));
	return zone->data ? NGX_OK : NGX_ERROR;
}

static void served_unmap(void *memory)
{
	ngx_shm_free(memory);
}

/* Maps the hashes that served_publish stores. Each reload gets new ones, because the old workers
 * run beside the new ones for a while, under the same numbers. */
static bool served_map(ngx_conf_t *cf, struct apim *root)
{
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, sizeof(ngx_shm_t));
	ngx_shm_t *memory;

	if (!cleanup)
		return false;
	memory = cleanup->data;
	*memory = (ngx_shm_t){ .size = NGX_MAX_PROCESSES * sizeof(*root->served),
		.log = &cf->cycle->new_log };
	if (ngx_shm_alloc(memory) != NGX_OK)
		return false;
	cleanup->handler = served_unmap;
	root->served = (ngx_atomic_t *)memory->addr;
	return true;
}

bool follow_configure(ngx_conf_t *cf, struct apim *root)
{
	static ngx_str_t name = ngx_string("apim_progress");

	root->progress = ngx_shared_memory_add(
		cf, &name, sizeof(struct progress) + 16 * ngx_pagesize, &ngx_http_apim_module);
	if (root->progress)
		root->progress->init = progress_on_zone;
	return root->progress && served_map(cf, root);
}
