/* Allocates the metric counters (series) of each API, operation and backend in shared memory. They
 * are keyed by a hash of their name, so they survive changes of the configuration. Each revision of
 * the configuration looks them up once, and keeps the pointers in an index. */
#include "gateway/nginx/telemetry/series.h"

#include "lib/base/hash.h"

enum {
	/* Unused rows are never touched, so they take no physical memory. */
	MAX_ROWS = 4 * CONTRACT_MAX_OPERATIONS,
};

/* The table in shared memory. Rows are never removed. */
struct table {
	size_t n;
	struct table_row {
		uint64_t key;
		union series series;
	} rows[MAX_ROWS];
};

struct search {
	struct table *table;
	/* The row after the last match; searches begin there, because each revision looks up its
	 * names in the same order. */
	size_t start;
	struct arena *arena;
};

static ngx_int_t series_on_zone(ngx_shm_zone_t *zone, void *old)
{
	ngx_slab_pool_t *pool = (ngx_slab_pool_t *)zone->shm.addr;
	struct table *table = old ? old : ngx_slab_alloc(pool, sizeof(*table));

	if (table && !old)
		table->n = 0;
	zone->data = table;
	return table ? NGX_OK : NGX_ERROR;
}

bool series_configure(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("apim_series");
	/* The slab allocator keeps a few bytes about every page. */
	ngx_shm_zone_t *zone = ngx_shared_memory_add(cf, &name,
		sizeof(struct table) + sizeof(struct table) / 64 + 16 * ngx_pagesize,
		&ngx_http_apim_module);

	if (zone)
		zone->init = series_on_zone;
	m->features[FEATURE_SERIES] = zone;
	return zone != NULL;
}

/* Finds or adds the counters with this name. If the table is full, it returns counters that are
 * private to the revision. */
static union series *series_ensure(struct search *s, const char *name)
{
	static const unsigned char no_secret[SIPHASH_KEY_BYTES];
	struct table *t = s->table;
	uint64_t hash[2];

	siphash(no_secret, name, strlen(name), hash);
	for (size_t k = 0, i = s->start; k < t->n; k++, i++) {
		i = i < t->n ? i : 0;
		if (t->rows[i].key == hash[0]) {
			s->start = i + 1;
			return &t->rows[i].series;
		}
	}
	if (t->n == MAX_ROWS)
		return arena_alloc(s->arena, sizeof(union series));
	t->rows[t->n] = (struct table_row){ .key = hash[0] };
	return &t->rows[t->n++].series;
}

static union series *operation_ensure(struct search *s, const char *name)
{
	union series *series = series_ensure(s, name);

	if (series->operation.id == 0) /* it has just been added */
		series->operation.id = s->table->n;
	return series;
}

static void api_index(
	struct search *s, const struct contract *c, size_t number, struct series_index *index)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct contract_api *api = &c->apis[number];
	size_t n_same_name = 0;
	const char *name;

	for (size_t i = 0; i < number; i++)
		n_same_name += strcmp(c->apis[i].title, api->title) == 0 &&
			       strcmp(c->apis[i].version, api->version) == 0;
	name = arena_printf(tmp, "%zu\n%s\n%s", n_same_name, api->title, api->version);
	index->apis[number] = series_ensure(s, name);
	for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
		for (size_t i = 0; i < p->n_operations; i++)
			index->operations[p->operations[i].number] = operation_ensure(
				s, arena_printf(tmp, "%s\n%s %s", name,
					   method_name(p->operations[i].method), p->template));
}

bool series_load(struct apim *m, struct err *err UNUSED)
{
	const struct contract *c = m->contract;
	const ngx_shm_zone_t *zone = m->root->features[FEATURE_SERIES];
	ngx_slab_pool_t *pool = (ngx_slab_pool_t *)zone->shm.addr;
	struct search s = { .table = zone->data, .arena = m->arena };
	struct series_index *index = arena_alloc(m->arena, sizeof(*index));

	index->operations = arena_alloc(m->arena, (c->n_operations + 1) * sizeof(union series *));
	index->apis = arena_alloc(m->arena, c->n_apis * sizeof(union series *));
	index->backends = arena_alloc(m->arena, c->n_targets * sizeof(union series *));
	ngx_shmtx_lock(&pool->mutex);
	index->operations[c->n_operations] = series_ensure(&s, "");
	for (size_t i = 0; i < c->n_apis; i++)
		api_index(&s, c, i, index);
	for (size_t i = 0; i < c->n_targets; i++)
		index->backends[i] = series_ensure(&s, c->targets[i].url);
	ngx_shmtx_unlock(&pool->mutex);
	m->features[FEATURE_SERIES] = index;
	return true;
}
