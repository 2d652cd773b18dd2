#include "compiler/diff/cors.h"

#include "compiler/setting/setting.h"
#include "gateway/core/cors.h"
#include "lib/base/str.h"

#define EXTENSION_CORS "x-wso2-cors"

static bool words_contain(const struct contract_words *all, const char *word)
{
	for (size_t i = 0; i < all->n; i++)
		if (str_eq(all->at[i], "*") || str_eq_nocase(all->at[i], word))
			return true;
	return false;
}

static bool words_are_kept(const struct contract_words *old, const struct contract_words *fresh)
{
	for (size_t i = 0; i < old->n; i++)
		if (!words_contain(fresh, old->at[i]))
			return false;
	return true;
}

static bool headers_are_kept(const struct contract_words *old, const struct contract_cors *fresh)
{
	for (size_t i = 0; i < old->n; i++)
		if (!cors_allows_header(fresh, span_of(old->at[i])))
			return false;
	return true;
}

static bool cors_is_kept(const struct contract_cors *old, const struct contract_cors *fresh)
{
	return fresh && !cors_find_further_origin(old, fresh) &&
	       words_are_kept(&old->methods, &fresh->methods) &&
	       headers_are_kept(&old->headers, fresh) && headers_are_kept(&old->declared, fresh) &&
	       words_are_kept(&old->exposed, &fresh->exposed) &&
	       (fresh->credentials || !old->credentials);
}

static void credentials_compare(struct diff *d, struct place p, const struct contract_cors *old,
	const struct contract_cors *fresh)
{
	if (old && fresh && !diff_spend(d, old->origins.n * fresh->origins.n))
		return;
	const char *origin = cors_find_further_credentials(fresh, old);

	if (origin)
		reader_warn(d->fresh, "OperationOpened", p,
			"pages on \"%.100s\" can now call with their users' credentials; check that they may",
			origin);
}

/* Compares two values, each of which is NULL if CORS is left to the backend. */
static void values_compare(struct diff *d, struct place p, const struct contract_cors *old,
	const struct contract_cors *fresh)
{
	if (old && !cors_is_kept(old, fresh))
		reader_refuse(d->fresh, "CorsNarrowed", p,
			"browsers lose an origin, a method, a header or their credentials");
	if (old && fresh && old->max_age_s != fresh->max_age_s)
		reader_warn(d->fresh, "BehaviorChanged", p,
			"maxAgeSeconds changed; check how long browsers may miss a later edit of cors");
	if (fresh && !old)
		reader_warn(d->fresh, "BehaviorChanged", p,
			"is new and replaces the backend's CORS headers; check that it allows what the backend did");
	credentials_compare(d, p, old, fresh);
}

/* Returns whether any call gets the API's own `cors`, rather than a rule's. */
static bool api_cors_is_used(const struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (!op->contract.traffic->replaces_cors)
				return true;
	return m->mcp != NULL;
}

/* Returns the origins that may call any operation of the model with credentials. */
static struct contract_cors trusted_origins(struct arena *a, const struct model *m)
{
	struct vec origins = { 0 };
	struct map seen = { 0 };

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations) {
			const struct contract_cors *c = operation_cors(&m->contract, &op->contract);

			for (size_t i = 0; c && c->credentials && i < c->origins.n; i++) {
				void *origin = (void *)(uintptr_t)c->origins.at[i];

				if (!map_get(&seen, span_of(origin)))
					vec_add(a, &origins, origin);
				map_set(a, &seen, span_of(origin), origin);
			}
		}
	return (struct contract_cors){
		.origins = { (const char **)(uintptr_t)origins.at, origins.n }, .credentials = true
	};
}

void diff_cors(struct diff *d)
{
	struct model *fresh = d->fresh_model;
	const struct contract_cors trusted = trusted_origins(d->a, d->old_model);

	if (api_cors_is_used(fresh))
		values_compare(d, setting_place(fresh, NULL, EXTENSION_CORS),
			operation_cors(&d->old_model->contract, NULL),
			operation_cors(&fresh->contract, NULL));
	/* A new operation may have no old one to be compared with. */
	vec_foreach (const struct model_path *, p, &fresh->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->contract.traffic->replaces_cors)
				credentials_compare(d, setting_place(fresh, op, EXTENSION_CORS),
					&trusted, operation_cors(&fresh->contract, &op->contract));
}

void diff_operation_cors(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const bool had_own = old->contract.traffic->replaces_cors;
	const bool has_own = fresh->contract.traffic->replaces_cors;
	const struct contract_cors *was = operation_cors(&d->old_model->contract, &old->contract);
	const struct contract_cors *now =
		operation_cors(&d->fresh_model->contract, &fresh->contract);
	struct contract_cors narrowed;

	if (!had_own && !has_own)
		return;
	/* The API's default also allows the header parameters of other operations. */
	if (!had_own && was && now && now->has_default_headers) {
		narrowed = *was;
		narrowed.declared.n = 0;
		was = &narrowed;
	}
	values_compare(d,
		has_own ? setting_place(d->fresh_model, fresh, EXTENSION_CORS)
			: setting_place(d->old_model, old, EXTENSION_CORS),
		was, now);
}
