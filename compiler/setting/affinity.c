#include "compiler/setting/affinity.h"

#include <inttypes.h>

#include "compiler/openapi/endpoint.h"
#include "compiler/setting/value.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_CLAIM_NAME = 1024,
};

/* Reads the name of a header or a cookie, which have the same syntax. */
static const char *name_read(struct reader *r, struct place p, const char *expected)
{
	const struct span name = span_of(json_str(p.at));

	if (name.n > HEADER_RULES_MAX_NAME || !header_name_is_valid(name))
		value_refuse(r, p, expected);
	return name.at;
}

static const char *cookie_read(const struct setting *s, struct place p)
{
	const char *name = name_read(s->r, p, "a cookie name such as route");
	const struct json *token_from = setting_place(s->m, NULL, "x-apim-token-from").at;

	if (span_starts_nocase(span_of(name), "__Host-"))
		value_refuse(s->r, p,
			"a name without __Host-, because the cookie is set for the base path");
	else if (str_eq(name, json_get_str(token_from, "cookie")))
		value_refuse(s->r, p,
			"another name than tokenFrom.cookie, which the gateway would overwrite");
	return name;
}

static const char *claim_read(struct reader *r, struct place p)
{
	const struct span name = span_of(json_str(p.at));

	if (name.n == 0 || name.n > MAX_CLAIM_NAME)
		value_refuse(r, p, "the name of a claim, such as sub");
	return name.at;
}

void affinity_read_setting(const struct setting *s)
{
	static const char *const known[] = { "cookie", "header", "claim", "address", NULL };
	struct contract_affinity *affinity = arena_alloc(s->r->a, sizeof(*affinity));

	if (!value_is_object(s->r, s->p, known))
		return;
	if (json_len(s->p.at) != 1) {
		value_refuse(s->r, s->p,
			"exactly one of {cookie: NAME}, {header: NAME}, {claim: NAME} and {address: true}");
		return;
	}
	const struct place p = place_member(s->r, s->p, json_first(s->p.at));
	const char *key = json_key(p.at);

	if (str_eq(key, "cookie")) {
		affinity->name = cookie_read(s, p);
	} else if (str_eq(key, "header")) {
		affinity->per = LIMIT_PER_HEADER;
		affinity->name =
			str_lower(s->r->a, name_read(s->r, p, "a header name such as X-Tenant"));
	} else if (str_eq(key, "claim")) {
		affinity->per = LIMIT_PER_CLAIM;
		affinity->name = claim_read(s->r, p);
	} else if (str_eq(key, "address")) {
		affinity->per = LIMIT_PER_ADDRESS;
		if (!json_is_true(p.at))
			value_refuse(
				s->r, p, "true; remove the whole setting to turn affinity off");
	}
	s->m->affinity = affinity;
}

/* Returns a digest of the operations that use the endpoint, in any order. A gateway never sees a
 * rule's `match` as it was written, so the operations stand for it. */
static const char *operations_digest(const struct model *m, const struct model_endpoint *e)
{
	uint64_t sum = 0;

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations) {
			const unsigned char key[SIPHASH_KEY_BYTES] = { 0 };
			uint64_t hash[2];

			if (op->production != e)
				continue;
			const char *route = arena_printf(
				m->reader.a, "%s %s", operation_method(op), op->template);

			siphash(key, route, strlen(route), hash);
			sum += hash[0];
		}
	return arena_printf(m->reader.a, "%016" PRIx64, sum);
}

void affinity_apply(struct model *m)
{
	struct arena *a = m->reader.a;

	if (!m->affinity)
		return;
	const char *document = endpoint_owner_name(a, m, NULL);

	vec_foreach (struct model_endpoint *, e, &m->endpoints) {
		struct contract_affinity *affinity = arena_alloc(a, sizeof(*affinity));
		const char *name = span_of(e->contract.name).at;

		*affinity = *m->affinity;
		/* The title and version are left out, so that sessions outlast a new version. */
		affinity->list = str_starts(name, document) ? name + strlen(document) : name;
		/* The lists of rules are named by their position, which an inserted rule changes.
		 */
		if (affinity->per == LIMIT_PER_NOTHING && e->contract.n_weights > 0 &&
			e != m->backends)
			affinity->alias = operations_digest(m, e);
		e->contract.affinity = affinity;
	}
}
