#include "gateway/core/http/settled.h"

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/pair.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* A view of the request in which supplied headers replace those that the client sent. A header is
 * supplied if a header rule or the authorization service sets it. */
struct settled {
	struct core_request request;
	const struct core_request *sent;
	const struct verdict *verdict;
};

static size_t supplied_count(const struct verdict *v)
{
	const struct header_rules *rules = verdict_traffic(v)->request_headers;

	/* `names` ends with those that are only removed. */
	return (v->authorization ? v->authorization->n_headers : 0) +
	       (rules ? rules->n_names - rules->remove.n : 0);
}

static struct pair pair_unless_empty(struct span name, struct span value)
{
	return (struct pair){ .name = name, .value = value.n > 0 ? value : (struct span){ 0 } };
}

/* Returns supplied header number i. Those of the authorization service come first, because they
 * override those of rules. */
static struct pair supplied_at(const struct verdict *v, size_t i)
{
	const struct header_rules *rules = verdict_traffic(v)->request_headers;
	const struct authorization *service = v->authorization;

	if (service && i < service->n_headers)
		return pair_unless_empty(
			span_of(service->headers[i].name), span_of(service->headers[i].value));
	i -= service ? service->n_headers : 0;
	if (i < rules->n_set)
		return (struct pair){ .name = rules->names[i],
			.value = span_of(rules->set[i].value) };
	const struct span name = rules->names[i];

	i -= rules->n_set;
	if (i < rules->n_from_claims)
		return pair_unless_empty(name, v->claim_values[i]);
	i -= rules->n_from_claims;
	if (i < rules->n_from_request)
		return pair_unless_empty(name, v->request_values[i]);
	return (struct pair){ .name = name }; /* it is withheld */
}

static size_t supplied_find(const struct verdict *v, struct span name)
{
	for (size_t i = 0, n = supplied_count(v); i < n; i++)
		if (header_names_match(supplied_at(v, i).name, name))
			return i;
	return SIZE_MAX;
}

bool header_is_supplied(const struct verdict *v, struct span name, struct span *ret)
{
	const size_t i = supplied_find(v, name);

	if (i != SIZE_MAX)
		*ret = supplied_at(v, i).value;
	return i != SIZE_MAX;
}

const char *header_claim(const struct verdict *v, struct span name)
{
	const struct header_rules *rules = verdict_traffic(v)->request_headers;
	const size_t i = supplied_find(v, name);
	/* The headers from claims follow those of the service and the fixed ones. */
	const size_t first =
		(v->authorization ? v->authorization->n_headers : 0) + (rules ? rules->n_set : 0);

	if (!rules || i < first || i - first >= rules->n_from_claims)
		return NULL;
	return rules->from_claims[i - first].value;
}

static bool settled_header(void *arg, const char *name, struct span *ret, size_t *ret_n)
{
	const struct settled *s = arg;
	struct span value;

	if (!header_is_supplied(s->verdict, span_of(name), &value))
		return s->sent->header && s->sent->header(s->sent->arg, name, ret, ret_n);
	if (value.at)
		*ret = value;
	*ret_n = value.at != NULL;
	return *ret_n > 0;
}

static void settled_headers(void *arg, struct arena *a, struct pairs *ret)
{
	const struct settled *s = arg;
	const size_t n = supplied_count(s->verdict);
	struct pairs sent = { 0 };

	if (s->sent->headers)
		s->sent->headers(s->sent->arg, a, &sent);
	*ret = (struct pairs){ arena_alloc(a, (sent.n + n + 1) * sizeof(*ret->at)), 0 };
	for (size_t i = 0; i < sent.n; i++)
		if (supplied_find(s->verdict, sent.at[i].name) == SIZE_MAX)
			ret->at[ret->n++] = sent.at[i];
	for (size_t i = 0; i < n; i++) {
		struct pair p = supplied_at(s->verdict, i);

		/* Skip a header that is only removed, or that an earlier one overrides. */
		if (!p.value.at || supplied_find(s->verdict, p.name) != i)
			continue;
		p.name.at = str_lower(a, p.name.at);
		ret->at[ret->n++] = p;
	}
}

static bool settled_poll(void *arg, struct wait *w)
{
	const struct settled *s = arg;

	return s->sent->poll(s->sent->arg, w);
}

const struct core_request *request_settle(
	struct arena *a, const struct core_request *r, const struct verdict *v)
{
	struct settled *s = arena_alloc(a, sizeof(*s));

	*s = (struct settled){ *r, r, v };
	s->request.header = settled_header;
	s->request.headers = settled_headers;
	s->request.poll = r->poll ? settled_poll : NULL;
	s->request.arg = s;
	return &s->request;
}
