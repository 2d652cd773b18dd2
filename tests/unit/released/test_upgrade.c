/* An upgrade from each release brings new images, and replaces each gateway once. */
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/sim/run.h"
#include "tests/support/released/cluster.h"
#include "tests/support/released/recording.h"
#include "tests/support/released/user.h"
#include "tests/support/unit.h"

/* Loads the settled cluster for a release, which brings images of its own. */
static const struct json *cluster_upgrade(struct sim *s)
{
	for (size_t i = 0; i < s->n_processes; i++)
		s->processes[i]->rt.env = json_format(s->arena,
			"{'TOOLKIT_IMAGE':'toolkit:2','RUNTIME_IMAGE':'gateway:2','KANIKO_IMAGE':'kaniko:2',"
			"'BUILD_PARALLELISM':'2'}");
	return recording_load_cluster(s, "settled.json");
}

static void no_api_owns_its_documents(struct sim *s)
{
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_CONFIG_MAP])
		if (str_ends(x->ref.name, "-swagger") &&
			json_len(json_path(x->json, "metadata", "ownerReferences", NULL)) > 0)
			fail_msg("%s has an owner", ref_text(s->arena, x->ref));
}

static void gateways_get_the_images_of_the_release(void **state)
{
	struct sim *s = *state;
	const struct json *file = cluster_upgrade(s);
	const size_t before = s->images.n;

	recording_run_for(s, SETTLE_US);
	cluster_assert_ready(s);
	cluster_assert_taken_over(s, file);
	no_api_owns_its_documents(s);
	assert_int_equal(s->images.n, 2 * before);
	json_foreach (item, json_get(file, "objects")) {
		const struct json *was = json_get(item, "object");
		const struct json *image = json_path(was, "status", "image", "ref", NULL);

		if (image && json_equal(image, json_path(store_get(&s->store, ref_of(was)),
						       "status", "image", "ref", NULL)))
			fail_msg("%s has the old image", ref_text(s->arena, ref_of(was)));
	}
}

static const char announcement[] =
	"apiVersion: v1\n"
	"kind: ConfigMap\n"
	"metadata: {name: portal, namespace: wso2-system}\n"
	"data: {issuer: 'https://wso2apim:32001/oauth2/token', audience: a, jwksURL: 'https://portal/keys',\n"
	"  liveURL: 'https://portal/live'}\n";

static void each_is_replaced(struct sim *s, size_t times)
{
	cluster_assert_ready(s);
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_API])
		if (cluster_count_rollouts(s, api_gateway_name(x->json)) != times)
			fail_msg("%s is replaced %zu times, expected %zu", x->ref.name,
				cluster_count_rollouts(s, api_gateway_name(x->json)), times);
}

/* The portal comes and goes: its issuer is in the stage, its address in the environment. */
static void the_portal_replaces_each_gateway_once(void **state)
{
	struct sim *s = *state;
	struct kube_ops k = store_ops(&s->store);
	struct err err;
	size_t built;

	(void)cluster_upgrade(s);
	recording_run_for(s, SETTLE_US);
	each_is_replaced(s, 1);
	built = cluster_count_builds(s);
	user_put_all(s, announcement);
	recording_run_for(s, SETTLE_US);
	each_is_replaced(s, 2);
	assert_true(k.remove(k.self, s->arena, (struct ref){ KIND_CONFIG_MAP, SYSTEM_NS, "portal" },
		NULL, &err));
	recording_run_for(s, SETTLE_US);
	each_is_replaced(s, 3);
	assert_int_equal(cluster_count_builds(s), built);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SIMULATED(gateways_get_the_images_of_the_release),
		SIMULATED(the_portal_replaces_each_gateway_once),
	};

	return recording_test_each(tests, ARRAY_LEN(tests));
}
