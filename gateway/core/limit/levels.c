#include "gateway/core/limit/levels.h"

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/http/settled.h"
#include "gateway/core/limit/per.h"
#include "gateway/core/limit/period.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

enum {
	PER_TEXTS = 2, /* of a key: the value and its issuer */
	CACHED_KEYS = 61,
	SLOT_STRIDE = 4, /* between the cached keys of neighbouring APIs or operations */
};

/* Distinguishes the keys of limits on cost, so that no edit turns stored bytes into cost. */
#define COST_MARK (UINT64_C(0x636f7374) << 32)

/* Distinguishes the key of a burst from that of its plan. */
#define BURST_MARK (UINT64_C(0x62727374) << 32)

/* Part of every counter's key, so that levels never share one. Do not renumber: stored counts
 * outlive an upgrade. The same holds for the texts of each key. */
enum level {
	LEVEL_API = 'a',
	LEVEL_OPERATION = 'o',
	LEVEL_SUBSCRIPTION = 's',
	LEVEL_APPLICATION = 'p',
	LEVEL_ADDRESS = 'i',
	LEVEL_LISTED = 'l',
	LEVEL_TOGETHER = 't',
	LEVEL_USER = 'u',
	LEVEL_SHARED_CONSUMER = 'c',
	LEVEL_SHARED_APPLICATION = 'n',
};

struct cached_key {
	const struct limit *limit;
	const struct contract_api *api;
	const struct contract_operation *operation; /* NULL for a limit of the whole API */
	enum level level;
	struct window_key key;
};

/* Only as much as distinguishes it from the gateway's other documents, so that edits keep the
 * counts. The version changes with each release, and the base path often contains it. */
static const char *document_name(struct arena *a, const struct contract *c, size_t index)
{
	const struct contract_api *api = &c->apis[index];

	for (size_t i = 0; i < c->n_apis; i++)
		if (i != index && str_eq(c->apis[i].title, api->title))
			return arena_printf(a, "%s\n%s", api->title, api->base_path);
	return c->n_apis > 1 ? api->title : "";
}

static struct span *shapes_make(struct arena *a, const struct contract_api *api)
{
	struct span *shapes = arena_alloc(a, api->n_paths * sizeof(*shapes));

	for (size_t i = 0; i < api->n_paths; i++)
		shapes[i] = span_of(contract_template_shape(a, api->paths[i].template));
	return shapes;
}

struct level_texts level_texts_make(struct arena *a, const struct contract *c)
{
	const struct level_texts t = { arena_alloc(a, c->n_apis * sizeof(*t.documents)),
		arena_alloc(a, c->n_apis * sizeof(struct span *)),
		arena_alloc(a, CACHED_KEYS * sizeof(*t.keys)) };

	for (size_t i = 0; i < c->n_apis; i++) {
		t.documents[i] = span_of(document_name(a, c, i));
		t.shapes[i] = shapes_make(a, &c->apis[i]);
	}
	return t;
}

/* ---- keys ---- */

/* Each text goes with its length, so that no two lists look the same. */
static struct window_key key_hash(
	const struct levels *l, enum level level, const struct span *texts, size_t n)
{
	const bool is_shared = level == LEVEL_SHARED_CONSUMER || level == LEVEL_SHARED_APPLICATION;
	size_t size = 1;
	uint64_t hash[2];
	char *bytes, *at;

	for (size_t i = 0; i < n; i++)
		size += sizeof(uint32_t) + texts[i].n;
	at = bytes = arena_alloc(l->a, size);
	*at++ = (char)level;
	for (size_t i = 0; i < n; i++) {
		at = mempcpy(at, &(uint32_t){ (uint32_t)texts[i].n }, sizeof(uint32_t));
		at = texts[i].n > 0 ? mempcpy(at, texts[i].at, texts[i].n) : at;
	}
	siphash(is_shared ? l->counters->plans_secret : l->counters->secret, bytes, size, hash);
	return (struct window_key){ hash[0], hash[1] };
}

/* Works like key_hash, for texts that only the contract determines. The cache is direct-mapped. Its
 * slots do not depend on addresses, so that the profile of a release is the same in every build. */
static struct window_key key_hash_cached(
	const struct levels *l, struct cached_key wanted, const struct span *texts, size_t n)
{
	const size_t owner = wanted.operation ? l->contract->n_apis + wanted.operation->number
					      : (size_t)(wanted.api - l->contract->apis);
	struct cached_key *cached = &l->texts->keys[(owner * SLOT_STRIDE + l->n) % CACHED_KEYS];

	if (cached->limit != wanted.limit || cached->level != wanted.level ||
		cached->api != wanted.api || cached->operation != wanted.operation) {
		wanted.key = key_hash(l, wanted.level, texts, n);
		*cached = wanted;
	}
	return cached->key;
}

/* Without the names of parameters, so that a new name keeps the count. template is the
 * verdict's, or empty. */
static struct span path_text(struct levels *l, const char *template)
{
	const struct verdict *v = l->verdict;

	if (l->is_former || !strchr(template, '{'))
		return span_of(template);
	l->has_former = true;
	return l->texts->shapes[v->api - l->contract->apis][v->path - v->api->paths];
}

/* Two issuers, or two Securities, may give one name to different users. */
static struct span issuer_text(struct levels *l)
{
	if (l->is_former || !l->who->security)
		return span_of(l->who->issuer);
	l->has_former = true;
	return span_of(l->who->security);
}

static void last_mark_address(struct levels *l)
{
	if (l->is_former)
		return;
	l->has_former = true;
	window_key_mark_address(&l->uses[l->n - 1].key);
}

static struct window_key address_key(const struct levels *l)
{
	char buffer[ADDRESS_BYTES];
	const struct span texts[] = { l->document, address_network(l->facts.address, buffer) };

	return key_hash(l, LEVEL_ADDRESS, texts, ARRAY_LEN(texts));
}

static struct window_key subscription_key(struct levels *l, const struct caller *who)
{
	const struct span texts[] = { l->document, span_of(who->application), span_of(who->user),
		issuer_text(l) };

	return key_hash(
		l, LEVEL_SUBSCRIPTION, texts, ARRAY_LEN(texts) - (who->has_application ? 2 : 0));
}

/* An application has a plan for each API, so the plan's name keeps its calls to one product from
 * using up its plan for another. */
static struct window_key shared_subscription_key(const struct levels *l, const struct limit *plan)
{
	const struct caller *who = l->who;
	const struct span texts[] = { span_of(plan->name), span_of(who->issuer),
		span_of(who->security), span_of(who->application), span_of(who->user) };

	return key_hash(l, LEVEL_SHARED_APPLICATION, texts,
		ARRAY_LEN(texts) - (who->has_application ? 1 : 0));
}

static struct window_key consumer_key(const struct levels *l, const struct planned_consumer *c)
{
	const struct span texts[] = { l->document, span_of(c->name), span_of(c->name),
		span_of(c->security) };

	return key_hash(l, LEVEL_SUBSCRIPTION, texts, ARRAY_LEN(texts));
}

static struct window_key shared_consumer_key(
	const struct levels *l, const struct planned_consumer *c)
{
	const struct span texts[] = { span_of(c->plan), span_of(c->security), span_of(c->name) };

	return key_hash(l, LEVEL_SHARED_CONSUMER, texts, ARRAY_LEN(texts));
}

static struct window_key application_key(struct levels *l, const struct caller *who)
{
	const struct span texts[] = { span_of(who->application), span_of(who->user),
		issuer_text(l) };

	return key_hash(
		l, LEVEL_APPLICATION, texts, ARRAY_LEN(texts) - (who->has_application ? 1 : 0));
}

/* ---- levels ---- */

static bool is_unlimited(const char *tier)
{
	return str_empty(tier) || str_eq(tier, "Unlimited");
}

uint64_t level_unit_mark(const struct limit *limit)
{
	return period_largest_unit_s(limit) == limit->unit_s ? 0 : (uint64_t)limit->unit_s;
}

static void add(
	struct levels *l, enum refusal_id refusal, const struct limit *limit, struct window_key key)
{
	/* Each period has its own counter, so a change of plan and back resets none. */
	key.b ^= (uint64_t)limit_window_s(limit);
	if (limit->counts_cost)
		key.a ^= COST_MARK;
	if (!l->is_former && level_unit_mark(limit) != 0) {
		key.a ^= level_unit_mark(limit);
		l->has_former = true;
	}
	l->uses[l->n] =
		(struct window_use){ .key = key, .limit = limit, .log_id = l->counters->log_id };
	l->refusals[l->n++] = refusal;
}

/* For a limit of type advance, which may have `per`. texts has room for PER_TEXTS more. Requests
 * without a value share one counter. */
static void add_resource(struct levels *l, enum refusal_id refusal, const struct limit *limit,
	enum level level, struct span *texts, size_t n)
{
	const bool is_anonymous = limit->per == LIMIT_PER_CLAIM && !l->who->token;
	char buffer[ADDRESS_BYTES];

	if (!condition_holds(limit, &l->facts))
		return;
	if (limit->per == LIMIT_PER_NOTHING && !l->is_former) {
		struct cached_key wanted = {
			.limit = limit, .api = l->verdict->api, .level = level
		};

		if (refusal == REFUSAL_OPERATION_LIMIT)
			wanted.operation = l->verdict->operation;
		add(l, refusal, limit, key_hash_cached(l, wanted, texts, n));
		return;
	}
	if (is_anonymous) {
		/* The address stands in the issuer's place, so that it equals no claim. */
		texts[n++] = span_of("");
		texts[n++] = address_network(l->facts.address, buffer);
	} else if (limit->per != LIMIT_PER_NOTHING) {
		const struct span value = per_value(limit, l->facts.request, l->who->token, buffer);

		texts[n++] = value;
		texts[n++] =
			limit->per == LIMIT_PER_CLAIM && value.n > 0 ? issuer_text(l) : span_of("");
		limit = per_limit(l->a, limit, value, l->who->token);
	}
	add(l, refusal, limit, key_hash(l, level, texts, n));
	if (is_anonymous || limit->per == LIMIT_PER_ADDRESS)
		last_mark_address(l);
}

static void add_api(const struct limit *limit, struct levels *l)
{
	struct span texts[1 + PER_TEXTS] = { l->document };

	add_resource(l, REFUSAL_API_LIMIT, limit, LEVEL_API, texts, 1);
}

static void add_operation(const struct limit *limit, const struct verdict *v, struct levels *l)
{
	struct span texts[3 + PER_TEXTS] = { l->document, path_text(l, v->path->template),
		span_of(api_method_name(v->api, v->operation->method)) };

	add_resource(l, REFUSAL_OPERATION_LIMIT, limit, LEVEL_OPERATION, texts, 3);
}

/* The same, counted and never reached. */
static const struct limit *without_end(struct arena *a, const struct limit *limit)
{
	struct limit *copy = limit_copy(a, limit);

	copy->over_quota = true;
	return copy;
}

/* Adds a limit with countTogether. Its key has no path, so that edits of routes keep the count. A
 * call counts once, even if both the API and the operation list the limit. */
static void add_together(const struct limit *limit, bool is_of_operation, struct levels *l)
{
	const struct tiers *of_api = &l->verdict->api->rate_limits;
	struct span texts[2 + PER_TEXTS] = { l->document, span_of(limit->name) };

	for (size_t i = 0; is_of_operation && i < of_api->n; i++)
		if (of_api->at[i].limit == limit)
			return;
	add_resource(l, is_of_operation ? REFUSAL_OPERATION_LIMIT : REFUSAL_API_LIMIT, limit,
		LEVEL_TOGETHER, texts, 2);
}

/* template and method: of the operation, or "" for the API's list. */
static void add_listed(
	const struct tiers *list, const char *template, const char *method, struct levels *l)
{
	for (size_t i = 0; i < list->n; i++) {
		const struct limit *limit = list->at[i].limit;

		if (limit->counts_together) {
			add_together(limit, *template != '\0', l);
			continue;
		}
		struct span texts[4 + PER_TEXTS] = { l->document, path_text(l, template),
			span_of(method), span_of(limit->name) };

		add_resource(l, *template ? REFUSAL_OPERATION_LIMIT : REFUSAL_API_LIMIT, limit,
			LEVEL_LISTED, texts, 4);
	}
}

/* Returns false. */
static bool tier_is_missing(struct levels *l, const char *name)
{
	l->missing = name;
	return false;
}

/* Returns the text that separates the counters of one path. A route has one for all its methods. */
static const char *counted_method(const struct contract_operation *op)
{
	return op->route ? op->route : method_name(op->method);
}

static bool add_documented(const struct verdict *v, struct levels *l)
{
	const struct tier *api = &v->api->tier;
	const struct tier *operation = &v->operation->tier;

	if (api->name && !api->limit)
		return tier_is_missing(l, api->name);
	if (operation->name && !operation->limit)
		return tier_is_missing(l, operation->name);
	if (api->limit)
		add_api(api->limit, l);
	if (operation->limit)
		add_operation(operation->limit, v, l);
	if (v->api->rate_limits.n > 0)
		add_listed(&v->api->rate_limits, "", "", l);
	if (v->operation->rate_limits.n > 0)
		add_listed(&v->operation->rate_limits, v->path->template,
			counted_method(v->operation), l);
	return true;
}

/* Adds a plan with countTogether. An API that measures no cost is not limited by cost, but counts
 * its calls under the same key as the others. */
static void add_shared(struct levels *l, const struct limit *plan, struct window_key key)
{
	struct window_use *u = &l->uses[l->n];

	add(l, REFUSAL_SUBSCRIPTION_LIMIT, plan, key);
	u->is_shared = true;
	u->log_id = WINDOW_PLANS_LOG_ID;
	if (!plan->counts_cost || l->verdict->api->cost != COST_NOWHERE)
		return;
	struct limit *of_calls = limit_copy(l->a, plan);

	of_calls->counts_cost = false;
	of_calls->bytes = 0;
	u->limit = of_calls;
}

/* Adds the burst of a plan. `key` is that of the caller in this API. */
static void add_burst(struct levels *l, const struct limit *plan, struct window_key key)
{
	key.a ^= BURST_MARK;
	add(l, REFUSAL_BURST_LIMIT, plan->burst, key);
}

/* Adds a consumer's plan. Without countTogether, it has the key that the consumer has without a
 * plan, so a change of the plan keeps the count. */
static void add_plan(const struct limit *limit, struct levels *l)
{
	const struct planned_consumer *c = &l->who->consumer;

	if (!condition_holds(limit, &l->facts))
		return;
	if (limit->counts_together)
		add_shared(l, limit, shared_consumer_key(l, c));
	else
		add(l, REFUSAL_SUBSCRIPTION_LIMIT, limit, consumer_key(l, c));
	if (limit->burst)
		add_burst(l, limit, consumer_key(l, c));
}

/* Adds the plan that a token names, or Default. */
static void add_subscription(const struct limit *limit, struct levels *l)
{
	if (!condition_holds(limit, &l->facts))
		return;
	if (l->who->over_quota)
		limit = without_end(l->a, limit);
	if (limit->counts_together)
		add_shared(l, limit, shared_subscription_key(l, limit));
	else
		add(l, REFUSAL_SUBSCRIPTION_LIMIT, limit, subscription_key(l, l->who));
	if (limit->burst)
		add_burst(l, limit, subscription_key(l, l->who));
}

static bool subscription_is_limited(const struct caller *who, const struct contract_api *api)
{
	if (str_eq(who->subscription_tier, "Default"))
		return api_limits_callers(api) && !who->consumer.plan;
	return !is_unlimited(who->subscription_tier);
}

static bool add_caller(const struct caller *who, const struct verdict *v, struct levels *l)
{
	const struct limits *limits = &l->contract->limits;
	const struct limit *limit;

	if (!v->api->tier.name && !is_unlimited(who->api_tier)) {
		limit = limits_find(limits, LIMIT_RESOURCE, who->api_tier);
		if (!limit)
			return tier_is_missing(l, who->api_tier);
		add_api(limit, l);
	}
	if (!is_unlimited(who->consumer.plan)) {
		limit = limits_find(limits, LIMIT_SUBSCRIPTION, who->consumer.plan);
		l->lacks_plan = !limit;
		if (!limit)
			return tier_is_missing(l, who->consumer.plan);
		add_plan(limit, l);
	}
	if (subscription_is_limited(who, v->api)) {
		limit = limits_find(limits, LIMIT_SUBSCRIPTION, who->subscription_tier);
		if (!limit)
			return tier_is_missing(l, who->subscription_tier);
		add_subscription(limit, l);
	}
	if (!is_unlimited(who->application_tier)) {
		limit = limits_find(limits, LIMIT_APPLICATION, who->application_tier);
		if (!limit)
			return tier_is_missing(l, who->application_tier);
		if (condition_holds(limit, &l->facts))
			add(l, REFUSAL_APPLICATION_LIMIT, limit, application_key(l, who));
	}
	return true;
}

/* Returns the user that the forward service has named for a required sign-in, or an empty span. */
static struct span signed_in_user(const struct verdict *v)
{
	const char *header =
		v->operation->sign_in == SIGN_IN_REQUIRED ? api_user_header(v->api) : NULL;
	struct span user = { 0 };

	if (header)
		(void)header_is_supplied(v, span_of(header), &user);
	return user;
}

static bool add_address(const struct verdict *v, struct levels *l)
{
	const struct limit *limit;

	if (!api_limits_addresses(v->api))
		return true;
	limit = limits_find(&l->contract->limits, LIMIT_SUBSCRIPTION, "Unauthenticated");
	if (!limit)
		return tier_is_missing(l, "Unauthenticated");
	if (!condition_holds(limit, &l->facts))
		return true;
	const struct span user = signed_in_user(v);
	const struct span texts[] = { l->document, user };
	const struct window_key key =
		user.n > 0 ? key_hash(l, LEVEL_USER, texts, ARRAY_LEN(texts)) : address_key(l);

	add(l, REFUSAL_ADDRESS_LIMIT, limit, key);
	if (user.n == 0)
		last_mark_address(l);
	if (limit->burst)
		add_burst(l, limit, key);
	if (limit->burst && user.n == 0)
		last_mark_address(l);
	return true;
}

bool levels_collect(struct levels *l)
{
	l->document = l->texts->documents[l->verdict->api - l->contract->apis];
	return add_documented(l->verdict, l) &&
	       (l->who->is_known ? add_caller(l->who, l->verdict, l) : add_address(l->verdict, l));
}
