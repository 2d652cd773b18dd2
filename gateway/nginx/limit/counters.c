#include "gateway/nginx/limit/counters.h"

#include <sys/mman.h>

#include "gateway/core/contract/setting.h"
#include "gateway/core/limit/window.h"
#include "gateway/core/replica/share.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/limit/replicas.h"
#include "gateway/shared/memory.h"
#include "lib/base/hash.h"

enum {
	DEFAULT_COUNTERS = 65536, /* 7 MiB */
	/* How long an API waits for its stored quotas: if the bus has failed, and at most. */
	LOAD_RETRY_MS = 1500,
	LOAD_TIMEOUT_MS = 5000,
	PAGES_PER_QUERY = 4096,
	SILENT_S = 60, /* between two complaints of a worker */
};

/* In the zone. */
struct zone {
	struct counter_memory *memory;
	pid_t launcher; /* starts gateway-quotas; 0 if quotas are not stored */
	struct window_table *table;
	struct share_memory *share; /* NULL: no other replicas */
};

/* A revision stores its quotas in up to two logs. */
enum log_kind {
	LOG_OF_API,
	LOG_OF_PLANS, /* the namespace's, for plans with countTogether */
	LOG_KINDS,
};

/* A revision's access to the counters. */
struct view {
	struct counter_memory *memory;
	struct replicas *replicas;	   /* NULL if there are no others */
	struct quota_log *logs[LOG_KINDS]; /* NULL unless the revision stores quotas in it */
	unsigned char secrets[LOG_KINDS][SHA256_BYTES]; /* keys use the first WINDOW_SECRET_BYTES */
	uint32_t log_id;				/* of LOG_OF_API */
};

static ngx_shm_zone_t *zone_of(const struct apim *m)
{
	return m->root->features[FEATURE_COUNTERS];
}

static struct view *view_of(const struct apim *revision)
{
	return revision->features[FEATURE_COUNTERS];
}

static size_t entries_of(const struct apim *m)
{
	return m->n_counters == NGX_CONF_UNSET_UINT ? DEFAULT_COUNTERS : m->n_counters;
}

/* Allocates from a new zone, whose pages are zero already. Clearing them would make the kernel
 * allocate them all. */
static void *zone_alloc(ngx_slab_pool_t *pool, size_t bytes)
{
	return ngx_slab_alloc(pool, ngx_align(bytes, ngx_pagesize));
}

static struct counter_memory *memory_new(ngx_slab_pool_t *pool, size_t bytes)
{
	const int fd = counter_memory_fd();

	if (fd >= 0)
		return ftruncate(fd, (off_t)bytes) == 0 ? counter_memory_map(fd) : NULL;
	return zone_alloc(pool, bytes);
}

static bool fill(struct zone *z, ngx_slab_pool_t *pool, const struct apim *m)
{
	unsigned char secret[WINDOW_SECRET_BYTES];
	const char *launcher = getenv(SETTING_LAUNCHER_PID);
	void *memory;

	if (replicas_of(m))
		replicas_window_secret(
			replicas_of(m), replicas_name(m->arena, replicas_of(m), NULL), secret);
	else if (RAND_bytes(secret, sizeof(secret)) != 1)
		return false;
	z->memory = memory_new(pool, counter_memory_bytes(entries_of(m)));
	if (!z->memory)
		return false;
	counter_memory_init(z->memory, entries_of(m), secret);
	z->table = counter_memory_table(z->memory);
	if (launcher && counter_memory_fd() >= 0)
		z->launcher = (pid_t)strtol(launcher, NULL, 10);
	if (!replicas_of(m))
		return true;
	memory = zone_alloc(pool, share_memory_bytes(window_entries(z->table)));
	z->share =
		memory ? replicas_memory(replicas_of(m), memory, window_entries(z->table)) : NULL;
	return z->share != NULL;
}

static ngx_int_t on_zone(ngx_shm_zone_t *zone, void *old)
{
	ngx_slab_pool_t *pool = (ngx_slab_pool_t *)zone->shm.addr;
	const struct apim *m = zone->data;
	struct zone *z = pool->data;

	if (!old && !zone->shm.exists) {
		z = ngx_slab_calloc(pool, sizeof(*z));
		if (!z || !fill(z, pool, m))
			return NGX_ERROR;
	}
	zone->data = pool->data = z;
	if (replicas_of(m))
		replicas_attach(replicas_of(m), z->memory, z->share);
	return NGX_OK;
}

/* The number is the layout's: another one begins anew, as do other replicas. */
static ngx_str_t *name_of(const struct apim *m)
{
	const char *suffix = replicas_of(m) ? replicas_fingerprint(replicas_of(m)) : "";
	const char *text = arena_printf(m->arena, "apim_counters_9%s", suffix);
	ngx_str_t *name = arena_alloc(m->arena, sizeof(*name));

	*name = (ngx_str_t){ strlen(text), (u_char *)(uintptr_t)text };
	return name;
}

bool counters_configure(ngx_conf_t *cf, struct apim *m)
{
	size_t bytes = counter_memory_bytes(entries_of(m));

	if (replicas_of(m))
		bytes += share_memory_bytes(window_table_places(entries_of(m)));
	/* The slab allocator keeps a few bytes about every page. */
	m->features[FEATURE_COUNTERS] = ngx_shared_memory_add(
		cf, name_of(m), bytes + bytes / 64 + 16 * ngx_pagesize, &ngx_http_apim_module);
	if (!zone_of(m))
		return false;
	zone_of(m)->init = on_zone;
	zone_of(m)->data = m;
	return true;
}

static void lock(void *view)
{
	const struct view *v = view;

	if (v->replicas)
		replicas_lock(v->replicas);
	else
		counter_memory_lock(v->memory);
}

static void unlock(void *view)
{
	const struct view *v = view;

	for (enum log_kind kind = 0; kind < LOG_KINDS; kind++)
		if (v->logs[kind])
			v->logs[kind]->is_changed = true;
	if (v->replicas)
		replicas_unlock(v->replicas);
	else
		counter_memory_unlock(v->memory);
}

struct core_counters counters_of(const struct apim *m)
{
	struct view *v = view_of(m);

	return (struct core_counters){ .table = counter_memory_table(v->memory),
		.lock = lock,
		.unlock = unlock,
		.arg = v,
		.share = v->replicas ? replicas_share(v->replicas) : NULL,
		.secret = v->secrets[LOG_OF_API],
		.log_id = v->log_id,
		.plans_secret = v->secrets[LOG_OF_PLANS] };
}

uint64_t counters_evicted(const struct apim *m)
{
	return window_table_evicted(((const struct zone *)zone_of(m)->data)->table);
}

/* Returns the size of the pages in a page-aligned range that the kernel has not allocated yet. */
static size_t untouched_bytes(void *start, size_t bytes)
{
	const size_t n_pages = bytes / ngx_pagesize;
	unsigned char is_resident[PAGES_PER_QUERY];
	size_t n_untouched = 0;

	for (size_t first = 0; first < n_pages; first += PAGES_PER_QUERY) {
		const size_t n = ngx_min(n_pages - first, PAGES_PER_QUERY);

		if (mincore((char *)start + first * ngx_pagesize, n * ngx_pagesize, is_resident) !=
			0)
			return bytes;
		for (size_t i = 0; i < n; i++)
			n_untouched += !(is_resident[i] & 1);
	}
	return n_untouched * ngx_pagesize;
}

size_t counters_untouched_bytes(const struct apim *m)
{
	const struct zone *z = zone_of(m)->data;
	size_t bytes = untouched_bytes(z->memory, counter_memory_bytes(entries_of(m)));

	if (z->share)
		bytes += untouched_bytes(z->share, share_memory_bytes(window_entries(z->table)));
	return bytes;
}

static bool log_is_awaited(const struct quota_log *log)
{
	return log && !log->is_loaded &&
	       ngx_current_msec <
		       log->claimed_ms + (log->is_tried ? LOAD_RETRY_MS : LOAD_TIMEOUT_MS);
}

bool counters_are_loaded(const struct apim *m)
{
	const struct view *v = view_of(m);

	return !log_is_awaited(v->logs[LOG_OF_API]) && !log_is_awaited(v->logs[LOG_OF_PLANS]);
}

bool counters_are_stored(const struct apim *m)
{
	const struct zone *z = zone_of(m)->data;
	const struct view *v = view_of(m);

	for (enum log_kind kind = 0; kind < LOG_KINDS; kind++)
		if (v->logs[kind] && !v->logs[kind]->is_stored)
			return false;
	return z->launcher != 0;
}

bool counters_overflow_store(const struct apim *m)
{
	const struct view *v = view_of(m);

	for (enum log_kind kind = 0; kind < LOG_KINDS; kind++)
		if (v->logs[kind] && v->logs[kind]->is_full)
			return true;
	return false;
}

bool counters_count_shared(const struct apim *m, uint64_t *ret)
{
	const struct quota_log *log = view_of(m)->logs[LOG_OF_PLANS];

	*ret = log ? log->n_counters : 0;
	return log != NULL;
}

/* Returns whether a caller can have a plan, which is not so for one with a password. */
static bool contract_accepts_plans(const struct contract *c)
{
	for (size_t i = 0; i < c->n_schemes; i++)
		if (c->schemes[i].type != SCHEME_BASIC)
			return true;
	return c->n_issuers > 0;
}

static bool contract_has_quota(const struct contract *c, enum log_kind kind)
{
	for (enum limit_list list = 0; list < LIMIT_LISTS; list++)
		for (size_t i = 0; i < c->limits.n[list]; i++) {
			const struct limit *l = &c->limits.lists[list][i];
			const bool is_shared = list == LIMIT_SUBSCRIPTION && l->counts_together;

			if (limit_window_s(l) >= WINDOW_QUOTA_S &&
				is_shared == (kind == LOG_OF_PLANS))
				return true;
		}
	return false;
}

static void logs_release(void *view)
{
	const struct view *v = view;

	counter_memory_lock(v->memory);
	/* At a reload, the new workers may not have loaded the API yet. */
	for (enum log_kind kind = 0; kind < LOG_KINDS; kind++)
		if (v->logs[kind] && --v->logs[kind]->n_holds == 0 && !ngx_exiting)
			v->logs[kind]->is_wanted = false;
	counter_memory_unlock(v->memory);
}

static const char *log_name(const struct apim *m, enum log_kind kind)
{
	if (kind == LOG_OF_PLANS)
		return QUOTA_PLANS_LOG;
	return replicas_name(m->arena, replicas_of(m), m->member->name);
}

/* Has gateway-quotas load and store the log's quotas until logs_release. */
static bool log_hold(const struct apim *m, enum log_kind kind, pid_t launcher, struct err *err)
{
	struct view *v = view_of(m);

	ngx_time_update(); /* a large contract takes long to load */
	v->logs[kind] = counter_memory_hold_log(v->memory, log_name(m, kind),
		kind == LOG_OF_PLANS ? WINDOW_PLANS_LOG_ID : v->log_id, ngx_current_msec);
	if (!v->logs[kind])
		return err_set(err, ERR_LIMIT,
			"the gateway stores the quotas of %d APIs already: move this API to another gateway",
			QUOTA_LOGS);
	if (v->memory->quotas_pid != 0)
		(void)kill(v->memory->quotas_pid, QUOTA_WAKE_SIGNAL);
	else
		(void)kill(launcher, SIGIO);
	return true;
}

/* A pod reads a log after each write to it, so it holds only those that its API can need. */
static bool logs_hold(const struct apim *m, pid_t launcher, struct err *err)
{
	const struct contract *c = m->contract;

	arena_defer(m->arena, logs_release, view_of(m));
	if (contract_has_quota(c, LOG_OF_API) && !log_hold(m, LOG_OF_API, launcher, err))
		return false;
	return !contract_accepts_plans(c) || !contract_has_quota(c, LOG_OF_PLANS) ||
	       log_hold(m, LOG_OF_PLANS, launcher, err);
}

/* Returns an id that is the same in all replicas. Should two members ever get the same one, each
 * log also stores the other's counters, whose keys still differ. */
static uint32_t log_id_of(const struct view *v, const char *member)
{
	uint64_t hash[2];

	if (!member)
		return 0;
	siphash(v->secrets[LOG_OF_API], member, strlen(member), hash);
	return 1 + (uint32_t)(hash[0] % WINDOW_MAX_LOG_ID);
}

bool counters_load(struct apim *m, struct err *err)
{
	const struct zone *z = zone_of(m)->data;
	const struct span member = span_of(m->member->name);
	struct view *v = arena_alloc(m->arena, sizeof(*v));

	m->features[FEATURE_COUNTERS] = v;
	v->memory = z->memory;
	v->replicas = replicas_of(m);
	if (!v->replicas) {
		hmac_sha256(counters_secret(m), WINDOW_SECRET_BYTES, member.at, member.n,
			v->secrets[LOG_OF_API]);
		memcpy(v->secrets[LOG_OF_PLANS], counters_secret(m), WINDOW_SECRET_BYTES);
		return true;
	}
	for (enum log_kind kind = 0; kind < LOG_KINDS; kind++)
		replicas_window_secret(v->replicas, log_name(m, kind), v->secrets[kind]);
	v->log_id = log_id_of(v, m->member->name);
	return z->launcher == 0 || logs_hold(m, z->launcher, err);
}

void counters_complain(ngx_http_request_t *r, const struct apim *m)
{
	static uint64_t told;
	static time_t told_at;
	uint64_t evicted = counters_evicted(m);

	if (evicted == told || ngx_time() - told_at < SILENT_S)
		return;
	ngx_log_error(NGX_LOG_WARN, r->connection->log, 0,
		"the rate limit counters are full: %uL were evicted early; set GATEWAY_LIMIT_COUNTERS "
		"to more than %uz",
		evicted - told, entries_of(m));
	told = evicted;
	told_at = ngx_time();
}

/* Heads and bodies, both ways. */
void counters_charge(ngx_http_request_t *r, struct apim *m, const struct ctx *ctx)
{
	core_charge(m->core, &ctx->verdict,
		(int64_t)r->request_length + (int64_t)r->connection->sent, ctx->cost.amount,
		ngx_time());
}

void counters_refund(ngx_http_request_t *r, struct ctx *ctx, ngx_uint_t status)
{
	if (status >= NGX_HTTP_INTERNAL_SERVER_ERROR && ctx->verdict.refundable)
		core_refund(apim_of(r)->core, &ctx->verdict, compat_upstream_has_sent_request(r),
			ngx_time());
}

const unsigned char *counters_secret(const struct apim *m)
{
	return window_table_secret(((const struct zone *)zone_of(m)->data)->table);
}
