#include "tests/support/keyring.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

/* As a text for memory_put, which reads single quotes. */
static char *keyring_create(struct memory *cluster, struct portal *portal)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct kube_ops kube = memory_kube(cluster);
	struct clock_ops clock = memory_clock(cluster);
	struct txn t = { .arena = a, .portal = portal, .clock = &clock };
	char *text;

	t.now_s = cluster->now_ms / 1000;
	txn_run(&t, keyring_maintain, &kube);
	assert_int_equal(t.response.status, 204);
	text = strdup(json_text(a,
		json_format(a,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':%s,'name':%s},'data':%j}",
			portal->ns, KEYRING_SECRET,
			json_get(memory_get(cluster, KIND_SECRET, portal->ns, KEYRING_SECRET),
				"data"))));
	assert_non_null(text);
	for (char *quote = text; (quote = strchr(quote, '"'));)
		*quote = '\'';
	return text;
}

void keyring_put(struct memory *cluster, struct portal *portal)
{
	static char *secret;

	if (!secret) {
		secret = keyring_create(cluster, portal);
		return;
	}
	memory_put(cluster, secret);
	portal_cache_object(portal, (struct ref){ KIND_SECRET, portal->ns, KEYRING_SECRET },
		memory_get(cluster, KIND_SECRET, portal->ns, KEYRING_SECRET));
}
