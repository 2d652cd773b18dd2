#include "gateway/core/contract/endpoint.h"

#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/format.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* ---- targets ---- */

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

static const char **all_urls(struct arena *a, const struct contract *c, size_t *ret_n)
{
	const char **urls;
	size_t most = 0;
	size_t unique = 0;
	size_t n = 0;

	for (size_t i = 0; i < c->n_endpoints; i++)
		most += c->endpoints[i].n_urls;
	urls = arena_alloc(a, (most + 1) * sizeof(*urls));
	for (size_t i = 0; i < c->n_endpoints; i++)
		for (size_t k = 0; !c->endpoints[i].key_manager && k < c->endpoints[i].n_urls; k++)
			urls[n++] = c->endpoints[i].urls[k];
	if (n > 1)
		qsort(urls, n, sizeof(*urls), by_text);
	for (size_t i = 0; i < n; i++)
		if (unique == 0 || !str_eq(urls[unique - 1], urls[i]))
			urls[unique++] = urls[i];
	*ret_n = unique;
	return urls;
}

/* A target of its own, though a backend had the same URL: its connections are checked otherwise. */
static bool add_key_manager(
	struct arena *a, struct contract *c, struct contract_endpoint *e, struct err *err)
{
	struct contract_target *t = &c->targets[c->n_targets];

	if (!contract_target_parse(a, e->urls[0], t, err))
		return false;
	t->key_manager = e->key_manager;
	e->targets[0] = c->n_targets++;
	return true;
}

/* From the endpoints' URLs, which were checked. */
bool endpoints_link(struct arena *a, struct contract *c, struct err *err)
{
	size_t n;
	const char **urls = all_urls(a, c, &n);

	c->targets = arena_alloc(a, (n + 2) * sizeof(*c->targets));
	for (c->n_targets = 0; c->n_targets < n; c->n_targets++)
		if (!contract_target_parse(a, urls[c->n_targets], &c->targets[c->n_targets], err))
			return false;
	for (size_t i = 0; i < c->n_endpoints; i++) {
		struct contract_endpoint *e = &c->endpoints[i];

		e->targets = arena_alloc(a, e->n_urls * sizeof(*e->targets));
		if (e->key_manager && !add_key_manager(a, c, e, err))
			return false;
		for (size_t k = 0; !e->key_manager && k < e->n_urls; k++) {
			const char **at = bsearch(&e->urls[k], urls, n, sizeof(*urls), by_text);

			e->targets[k] = (size_t)(at - urls);
		}
	}
	return true;
}

bool contract_codes_have(const struct contract_codes *codes, unsigned int status)
{
	for (size_t i = 0; i < codes->n; i++)
		if (codes->at[i] == status)
			return true;
	return false;
}

bool endpoint_url_is_drained(const struct contract_endpoint *e, size_t url)
{
	for (size_t i = 0; i < e->n_whens; i++)
		if (e->whens[i].url == url)
			return false;
	return !endpoint_url_has_share(e, url);
}

/* ---- in the contract's file ---- */

bool breaker_finish(struct loader *l, void *object)
{
	const struct contract_breaker *b = object;

	return (b->window_ms >= b->bucket_ms &&
		       b->window_ms / b->bucket_ms <= CONTRACT_MAX_BUCKETS) ||
	       field_bad(l, "bucketMs", "1 to 100 buckets in a window");
}

bool login_ok(struct loader *l, const char *key, const char *text, const char *refused)
{
	for (const char *c = text; c && *c; c++)
		if ((unsigned char)*c < ' ' || *c == 0x7f || strchr(refused, *c))
			return field_bad(l, key, "no control characters, no colon in a name");
	return true;
}

static bool weights_are_valid(const struct contract_endpoint *e)
{
	uint32_t sum = 0;

	for (size_t i = 0; i < e->n_weights; i++)
		sum += e->weights[i];
	return e->n_weights == e->n_urls && sum > 0 && !e->failover;
}

bool endpoint_finish(struct loader *l, void *object)
{
	struct contract_endpoint *e = object;
	struct contract_target parsed;

	e->n_urls = e->further_urls.n + 1;
	e->urls = arena_alloc(l->a, e->n_urls * sizeof(*e->urls));
	for (size_t i = 0; i < e->n_urls; i++) {
		e->urls[i] = i == 0 ? e->first_url : e->further_urls.at[i - 1];
		if (!contract_target_parse(l->tmp, e->urls[i], &parsed, l->err))
			return false;
	}
	if (e->key_manager && (e->key_manager->type != SCHEME_OAUTH || e->n_urls != 1))
		return field_bad(l, "scheme", "the number of a scheme of type oauth, and one URL");
	for (const struct contract_endpoint *x = l->c->endpoints; e->key_manager && x < e; x++)
		if (x->key_manager)
			return field_bad(l, "scheme", "one endpoint with it");
	if (e->n_weights > 0 && !weights_are_valid(e))
		return field_bad(l, "weights", "one for each URL, not all 0, and no failover");
	for (size_t i = 0; i < e->n_whens; i++)
		if (e->whens[i].url >= e->n_urls)
			return field_bad(l, "when", "the numbers of existing URLs");
	if (e->password && !e->username)
		return field_bad(l, "username", "a text");
	return login_ok(l, "username", e->username, ":") &&
	       login_ok(l, "password", e->password, "");
}

struct json *endpoint_json(struct arena *a, const struct contract_endpoint *e)
{
	return form_write(a, NULL, &endpoint_form, e);
}
