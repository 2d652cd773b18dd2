#include "gateway/nginx/proxy/session.h"

#include "gateway/core/upstream/affinity.h"
#include "gateway/nginx/send.h"

struct session {
	struct ctx *ctx;
	const struct contract_endpoint *endpoint;
	enum protocol protocol;
	uint32_t caller;       /* the digest of a hashed value */
	struct pins pins;      /* of the request's cookie */
	uint32_t list;	       /* the endpoint's identity in the cookie */
	uint32_t alias;	       /* its second identity, or `list` again */
	const struct pin *pin; /* the one for this endpoint, or NULL */
	struct pin attempt;    /* the backend of the last attempt */
	bool has_attempt;      /* false for a cached response */
	bool has_failed;       /* the last attempt has failed */
	bool has_left_pin;     /* any attempt has failed */
	bool keeps_cookie;
};

static struct span address_bytes(const struct address *a)
{
	return (struct span){ (const char *)&a->socket, a->len };
}

static struct backend *backend_of(const struct session *s, size_t target)
{
	return &upstreams_of(s->ctx->apim)->backends[s->endpoint->targets[target]];
}

struct session *session_new(struct ctx *ctx, enum protocol protocol)
{
	const struct verdict *v = &ctx->verdict;
	const struct contract_affinity *affinity = v->endpoint->affinity;
	struct session *s;

	if (!affinity || (v->session.n == 0 && !affinity_uses_cookie(affinity)))
		return NULL;
	s = arena_alloc(ctx->arena, sizeof(*s));
	*s = (struct session){ .ctx = ctx, .endpoint = v->endpoint, .protocol = protocol };
	if (!affinity_uses_cookie(affinity)) {
		s->caller = affinity_digest(v->session);
		return s;
	}
	/* A `when` has its own pin, so that it does not move the caller's other requests. */
	s->list = affinity_digest(
		span_of(v->when ? v->endpoint->urls[v->when->url] : affinity->list));
	s->alias =
		affinity->alias && !v->when ? affinity_digest(span_of(affinity->alias)) : s->list;
	pins_parse(v->session, &s->pins);
	s->pin = pins_find(&s->pins, s->alias);
	if (!s->pin)
		s->pin = pins_find(&s->pins, s->list);
	return s;
}

/* Returns the index of the pin's address, or SIZE_MAX. */
static size_t address_find(const struct addresses *list, const struct pin *pin)
{
	for (size_t i = 0; i < list->n; i++)
		if (affinity_digest(address_bytes(&list->at[i])) == pin->address)
			return i;
	return SIZE_MAX;
}

struct backend *session_refresh(const struct session *s)
{
	const struct contract_when *when = s->ctx->verdict.when;

	if (!s->pin)
		return NULL;
	const size_t target = when ? when->url : affinity_pinned_target(s->endpoint, s->pin, 0);

	if (target == SIZE_MAX)
		return NULL;
	struct backend *b = backend_of(s, target);

	return address_find(&b->addresses, s->pin) == SIZE_MAX && backend_recheck(b) ? b : NULL;
}

static bool target_is_reachable(const struct session *s, size_t target)
{
	const struct addresses *list = &backend_of(s, target)->addresses;

	for (size_t i = 0; i < list->n; i++)
		if (addresses_can_reach(list, s->protocol, i))
			return true;
	return false;
}

size_t session_pick_target(const struct session *s, uint32_t excluded)
{
	if (s->endpoint->failover) /* all callers use the active target */
		return SIZE_MAX;
	if (affinity_uses_cookie(s->endpoint->affinity))
		return s->pin ? affinity_pinned_target(s->endpoint, s->pin, excluded) : SIZE_MAX;
	for (size_t i = 0; i < s->endpoint->n_urls; i++)
		if (!target_is_reachable(s, i))
			excluded |= UINT32_C(1) << i;
	return affinity_hashed_target(s->endpoint, s->caller, excluded);
}

/* Without a pin of its own, an endpoint follows the others, which may lead to the same pods. */
static size_t address_by_cookie(const struct session *s, const struct addresses *list)
{
	if (s->has_left_pin)
		return SIZE_MAX;
	const size_t own = s->pin ? address_find(list, s->pin) : SIZE_MAX;

	for (size_t k = 0; own == SIZE_MAX && k < s->pins.n; k++) {
		const size_t i = address_find(list, &s->pins.at[k]);

		if (i != SIZE_MAX && addresses_can_reach(list, s->protocol, i))
			return i;
	}
	return own;
}

static size_t address_by_hash(
	const struct session *s, const struct addresses *list, const struct address *before)
{
	size_t best = SIZE_MAX;
	uint64_t best_score = 0;

	for (size_t i = 0; i < list->n; i++) {
		if (!addresses_can_reach(list, s->protocol, i) ||
			(s->has_failed && address_eq(&list->at[i], before)))
			continue;
		const uint64_t score = affinity_score(s->caller, address_bytes(&list->at[i]));

		if (score >= best_score) {
			best = i;
			best_score = score;
		}
	}
	return best;
}

const struct address *session_pick_address(
	struct session *s, struct addresses *list, const struct address *before)
{
	const size_t i = affinity_uses_cookie(s->endpoint->affinity)
				 ? address_by_cookie(s, list)
				 : address_by_hash(s, list, before);
	const struct address *address = i == SIZE_MAX ? addresses_pick(list, s->protocol, before)
						      : addresses_use(list, s->protocol, i);

	s->attempt.url = affinity_digest(span_of(s->ctx->target->url));
	s->attempt.address = affinity_digest(address_bytes(address));
	s->has_attempt = true;
	s->has_failed = false;
	return address;
}

static bool attempt_is_at(const struct session *s, const struct pin *pin)
{
	return pin && pin->url == s->attempt.url && pin->address == s->attempt.address;
}

void session_fail(struct session *s, bool keeps_backend)
{
	s->keeps_cookie |= keeps_backend && attempt_is_at(s, s->pin);
	s->has_failed = true;
	s->has_left_pin = true;
}

static bool cookie_is_current(const struct session *s)
{
	if (s->has_failed)
		return !s->pin;
	return attempt_is_at(s, pins_find(&s->pins, s->list)) &&
	       attempt_is_at(s, pins_find(&s->pins, s->alias));
}

/* A browser that blocks third-party cookies accepts only a partitioned one. That cookie does not
 * replace an ordinary one of the same name, which would then be outdated, so both are set. */
static bool cookie_add(const struct ctx *ctx, const char *value)
{
	const struct span line =
		affinity_set_cookie(ctx->arena, &ctx->verdict, value, ctx->is_https);

	if (!response_header_add(ctx->request, "Set-Cookie", line))
		return false;
	return !affinity_serves_other_sites(&ctx->verdict, ctx->is_https) ||
	       response_header_add(ctx->request, "Set-Cookie",
		       span_of(arena_printf(ctx->arena, "%s; Partitioned", line.at)));
}

bool session_add_cookie(const struct session *s)
{
	if (!affinity_uses_cookie(s->endpoint->affinity) || !s->has_attempt || s->keeps_cookie ||
		cookie_is_current(s))
		return true;
	struct pins pins = s->pins;

	if (s->has_failed) { /* without a pin, the next call is balanced */
		pins_remove(&pins, s->list);
		pins_remove(&pins, s->alias);
	} else {
		pins_set(&pins, (struct pin){ s->list, s->attempt.url, s->attempt.address });
		pins_set(&pins, (struct pin){ s->alias, s->attempt.url, s->attempt.address });
	}
	return cookie_add(s->ctx, pins_format(s->ctx->arena, &pins));
}
