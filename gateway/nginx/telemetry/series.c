/* Allocates metric counters (series) in shared memory. They are keyed by a hash of their member and
 * name, so they survive changes of the configuration. Each revision looks them up once, and holds
 * them until it is freed. A row that no revision holds is reused. */
#include "gateway/nginx/telemetry/series.h"

#include <sys/mman.h>

#include "lib/base/hash.h"
#include "lib/base/vec.h"

enum {
	/* Unused pages take no physical memory. There is room for over a million rows, so a pod
	 * runs out of memory for contracts before one member could crowd out another. */
	TABLE_BYTES = 128 * 1024 * 1024,
	BUCKETS = 509, /* a prime, since the low bits of a key are its kind */
};

enum row_kind {
	ROW_MEMBER,
	ROW_OPERATION,
	ROW_OTHER,
	ROW_KINDS,
};

/* The counters follow this header. */
struct row {
	struct row *next; /* in its bucket, or among the free rows */
	uint64_t key;
	enum row_kind kind;
	uint32_t number; /* among the rows of its kind, from 1 */
	size_t n_holds;	 /* by revisions, in all workers */
};

/* A hash table with chaining. The mutex of the zone guards it. */
struct table {
	struct row *buckets[BUCKETS];
	struct row *free[ROW_KINDS];
	uint32_t n_rows[ROW_KINDS];
	size_t used_bytes; /* by this struct and the rows that follow it */
};

/* The rows that one revision holds. */
struct holder {
	struct table *table;
	ngx_shmtx_t *mutex;
	struct arena *arena;
	unsigned char salt[SHA256_BYTES]; /* the hash of the member's name */
	struct vec rows;
};

/* The table is mapped apart from the zone, whose allocator would write 24 bytes for each page. */
static ngx_int_t series_on_zone(ngx_shm_zone_t *zone, void *old)
{
	struct table *table = old;

	if (!table) {
		table = mmap(NULL, TABLE_BYTES, PROT_READ | PROT_WRITE,
			MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
		if (table == MAP_FAILED) {
			ngx_log_error(NGX_LOG_EMERG, zone->shm.log, ngx_errno,
				"cannot map the memory for metrics");
			return NGX_ERROR;
		}
		table->used_bytes = sizeof(*table);
	}
	zone->data = table;
	return NGX_OK;
}

bool series_configure(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("apim_series");
	ngx_shm_zone_t *zone =
		ngx_shared_memory_add(cf, &name, 8 * ngx_pagesize, &ngx_http_apim_module);

	if (zone)
		zone->init = series_on_zone;
	m->features[FEATURE_SERIES] = zone;
	return zone != NULL;
}

static void *row_counters(struct row *row)
{
	return row + 1;
}

static size_t counters_bytes(enum row_kind kind)
{
	return kind == ROW_MEMBER ? sizeof(struct member_series) : sizeof(union series);
}

/* Returns the link to the key's row, or the link at the end of its bucket. */
static struct row **row_find(struct table *t, uint64_t key)
{
	struct row **link = &t->buckets[key % BUCKETS];

	while (*link && (*link)->key != key)
		link = &(*link)->next;
	return link;
}

/* Returns a row whose counters are zero, or NULL if the table is full. */
static struct row *row_new(struct table *t, enum row_kind kind, uint64_t key)
{
	const size_t bytes = sizeof(struct row) + counters_bytes(kind);
	struct row *row = t->free[kind];

	if (row) {
		t->free[kind] = row->next;
		memset(row_counters(row), 0, counters_bytes(kind));
	} else if (t->used_bytes + bytes <= TABLE_BYTES) {
		row = (void *)((char *)t + t->used_bytes);
		t->used_bytes += bytes;
		row->kind = kind;
		row->number = ++t->n_rows[kind];
	} else {
		return NULL;
	}
	row->next = NULL;
	row->key = key;
	return row;
}

/* Finds or adds the row with this name. If the table is full, it returns a row that is private to
 * the revision. */
static struct row *row_hold(struct holder *h, enum row_kind kind, const char *name)
{
	struct row **link;
	uint64_t hash[2];

	siphash(h->salt, name, strlen(name), hash);
	hash[0] = hash[0] << 2 | kind; /* rows of different sizes never have the same key */
	link = row_find(h->table, hash[0]);
	if (!*link)
		*link = row_new(h->table, kind, hash[0]);
	if (!*link)
		return arena_alloc(h->arena, sizeof(struct row) + counters_bytes(kind));
	(*link)->n_holds++;
	vec_add(h->arena, &h->rows, *link);
	return *link;
}

static void rows_release(void *holder)
{
	const struct holder *h = holder;

	ngx_shmtx_lock(h->mutex);
	vec_foreach (struct row *, row, &h->rows) {
		/* At a reload, the new workers may not have loaded the member yet. */
		if (--row->n_holds > 0 || ngx_exiting)
			continue;
		*row_find(h->table, row->key) = row->next;
		row->next = h->table->free[row->kind];
		h->table->free[row->kind] = row;
	}
	ngx_shmtx_unlock(h->mutex);
}

static union series *series_ensure(struct holder *h, const char *name)
{
	return row_counters(row_hold(h, ROW_OTHER, name));
}

static union series *operation_ensure(struct holder *h, const char *name)
{
	struct row *row = row_hold(h, ROW_OPERATION, name);
	union series *series = row_counters(row);

	series->operation.id = row->number;
	return series;
}

/* All other methods of a path have one name, and so share a series. */
static void path_index(struct holder *h, struct arena *tmp, const char *api,
	const struct contract_path *p, struct series_index *index)
{
	for (size_t i = 0; i < p->n_operations + (p->other != NULL); i++) {
		const struct contract_operation *op =
			i < p->n_operations ? &p->operations[i] : p->other;

		index->operations[op->number] = operation_ensure(h,
			arena_printf(tmp, "%s\n%s %s", api, method_name(op->method), p->template));
	}
}

static void api_index(
	struct holder *h, const struct contract *c, size_t number, struct series_index *index)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct contract_api *api = &c->apis[number];
	size_t n_same_name = 0;
	const char *name;

	for (size_t i = 0; i < number; i++)
		n_same_name += strcmp(c->apis[i].title, api->title) == 0 &&
			       strcmp(c->apis[i].version, api->version) == 0;
	name = arena_printf(tmp, "%zu\n%s\n%s", n_same_name, api->title, api->version);
	index->apis[number] = series_ensure(h, name);
	for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
		path_index(h, tmp, name, p, index);
}

bool series_load(struct apim *m, struct err *err UNUSED)
{
	const struct contract *c = m->contract;
	const ngx_shm_zone_t *zone = m->root->features[FEATURE_SERIES];
	ngx_slab_pool_t *pool = (ngx_slab_pool_t *)zone->shm.addr;
	const struct span member = span_of(m->member->name);
	struct holder *h = arena_alloc(m->arena, sizeof(*h));
	struct series_index *index = arena_alloc(m->arena, sizeof(*index));
	struct row *member_row;

	*h = (struct holder){ .table = zone->data, .mutex = &pool->mutex, .arena = m->arena };
	sha256(member.at, member.n, h->salt);
	arena_defer(m->arena, rows_release, h);
	index->operations = arena_alloc(m->arena, (c->n_operations + 1) * sizeof(union series *));
	index->apis = arena_alloc(m->arena, c->n_apis * sizeof(union series *));
	index->backends = arena_alloc(m->arena, c->n_targets * sizeof(union series *));
	ngx_shmtx_lock(&pool->mutex);
	member_row = row_hold(h, ROW_MEMBER, "");
	index->member = row_counters(member_row);
	m->member->id = member_row->number;
	index->operations[c->n_operations] = series_ensure(h, "");
	for (size_t i = 0; i < c->n_apis; i++)
		api_index(h, c, i, index);
	for (size_t i = 0; i < c->n_targets; i++)
		index->backends[i] = series_ensure(h, c->targets[i].url);
	ngx_shmtx_unlock(&pool->mutex);
	m->features[FEATURE_SERIES] = index;
	return true;
}
