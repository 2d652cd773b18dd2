#include "cli/manifests/consumer_keys.h"

#include "cli/manifests/cluster.h"
#include "cli/manifests/declared.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct holder {
	const char *security;
	const char *name;
};

struct search {
	struct reader *r;
	struct place place;
	struct arena *a;
	struct map holders; /* by the key's hash */
};

static void consumer_register(struct search *s, const char *security, const struct json *consumer)
{
	struct holder *own = arena_alloc(s->a, sizeof(*own));

	*own = (struct holder){ security, json_get_str(consumer, "name") };
	json_foreach (hash, json_get(consumer, "keySha256")) {
		const struct holder *other = map_get(&s->holders, span_of(json_str(hash)));

		if (other && !str_eq(other->name, own->name))
			reader_refuse(s->r, "InvalidObject", s->place,
				"consumer \"%s\" of Security \"%s\" has the same key as \"%s\" of Security \"%s\", so the gateway cannot tell them apart; give each its own key",
				own->name, security, other->name, other->security);
		map_set(s->a, &s->holders, span_of(json_str(hash)), own);
	}
}

void consumer_keys_check(struct reader *r, struct place place, const struct cluster *c,
	const char *ns, const struct contract *contract)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct search s = { r, place, .a = a };
	struct vec securities = { 0 };

	for (size_t i = 0; i < contract->n_schemes; i++)
		if (contract->schemes[i].has_consumers &&
			!vec_has_str(&securities, contract->schemes[i].security))
			vec_add(a, &securities, arena_dup(a, contract->schemes[i].security));
	/* Within one Security, its own validation refuses a repeated key. */
	if (securities.n < 2)
		return;
	vec_foreach (const char *, name, &securities) {
		const struct json *object = declared_security(c, ns, name);

		json_foreach (consumer,
			object ? cluster_decode_security(c, object)->consumers.valid : NULL)
			consumer_register(&s, name, consumer);
	}
}
