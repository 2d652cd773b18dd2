#include "gateway/nginx/revision/progress.h"

#include "gateway/core/contract/offer.h"
#include "lib/base/hash.h"

struct progress {
	ngx_atomic_t has_started;
	ngx_atomic_t passed[OFFER_SLOTS]; /* a hash of the path of the last such candidate */
};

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

bool progress_has_started(const struct apim *root)
{
	return progress_of(root)->has_started != 0;
}

void progress_set_started(const struct apim *root)
{
	progress_of(root)->has_started = 1;
}

bool progress_has_passed(const struct apim *root, size_t slot, const char *contract)
{
	return contract && progress_of(root)->passed[slot] == text_hash(contract);
}

void progress_set_passed(const struct apim *root, size_t slot, const char *contract)
{
	progress_of(root)->passed[slot] = text_hash(contract);
}

void progress_set_served(const struct apim *root, size_t slot, const char *description)
{
	root->served[ngx_worker * OFFER_SLOTS + slot] = text_hash(description);
}

bool progress_is_agreed(const struct apim *root, size_t slot)
{
	const ngx_core_conf_t *core = (void *)ngx_get_conf(ngx_cycle->conf_ctx, ngx_core_module);
	const size_t n_workers = core->master ? (size_t)core->worker_processes : 1;

	for (size_t i = 1; i < n_workers; i++)
		if (root->served[i * OFFER_SLOTS + slot] != root->served[slot])
			return false;
	return true;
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

/* Maps the hashes that progress_set_served stores. Each reload gets new ones, because the old
 * workers run beside the new ones for a while, under the same numbers. */
static bool served_map(ngx_conf_t *cf, struct apim *root)
{
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, sizeof(ngx_shm_t));
	ngx_shm_t *memory;

	if (!cleanup)
		return false;
	memory = cleanup->data;
	*memory = (ngx_shm_t){ .size = sizeof(*root->served) * OFFER_SLOTS * NGX_MAX_PROCESSES,
		.log = &cf->cycle->new_log };
	if (ngx_shm_alloc(memory) != NGX_OK)
		return false;
	cleanup->handler = served_unmap;
	root->served = (ngx_atomic_t *)memory->addr;
	return true;
}

bool progress_configure(ngx_conf_t *cf, struct apim *root)
{
	static ngx_str_t name = ngx_string("apim_progress");

	root->progress = ngx_shared_memory_add(
		cf, &name, sizeof(struct progress) + 16 * ngx_pagesize, &ngx_http_apim_module);
	if (root->progress)
		root->progress->init = progress_on_zone;
	return root->progress && served_map(cf, root);
}
