/* Each edition of the list replaces the numbered host of the edition before it, so a pod's list
 * shows how old it is. */
#include "tests/sim/hosts.h"

#include <stdlib.h>

#include "api-svc/pod/pod.h"
#include "api-svc/stage/stage.h"
#include "lib/api/gateway_pod.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/sim/process.h"
#include "tests/sim/sim.h"
#include "tests/sim/user.h"

#define EDITION "edition"

enum {
	EDITIONS = 5,
	SHORT_PAUSE_US = 2 * US_PER_S, /* the next edit overtakes this one */
};

static void put(
	struct sim *s, int64_t at_us, const char *kind, const char *name, const struct json *spec)
{
	const struct json *object = json_format(s->arena,
		"{'apiVersion':'wso2.com/v1alpha1','kind':%s,'metadata':{'name':%s,'namespace':'shop'},'spec':%j}",
		kind, name, spec);

	sim_at(s, at_us,
		(struct task){ .run = user_applies, .ref = ref_of(object), .data = object });
}

static void member_put(
	struct sim *s, int64_t at_us, const char *name, const char *host, bool has_shop)
{
	struct json *hosts = json_format(s->arena, "[%s]", host);

	if (has_shop)
		json_add_str(s->arena, hosts, HOSTS_CONTESTED);
	put(s, at_us, "API", name,
		json_format(s->arena,
			"{'sharedGateway':'edge','hosts':%j,'routes':[{'path':'/*','open':true,'respond':{'status':200}}]}",
			hosts));
}

int64_t hosts_plan(struct sim *s, int64_t end_us)
{
	struct chance chance = { .state = s->script };
	const uint64_t long_pause_us = (uint64_t)(end_us - s->now_us) / 2;
	int64_t now_us = s->now_us;

	for (int i = 1; i <= EDITIONS; i++) {
		const char *host = arena_printf(s->arena, EDITION "%d.example", i);
		const bool is_last = i == EDITIONS;

		now_us += SHORT_PAUSE_US +
			  (int64_t)chance_of(&chance, chance_of(&chance, 3) ? long_pause_us : 1);
		put(s, now_us + (int64_t)chance_of(&chance, SHORT_PAUSE_US), "SharedGateway",
			"edge",
			json_format(s->arena,
				"{'replicas':2,'hosts':[{'name':%s},{'name':'" HOSTS_CONTESTED
				"'},{'name':'*.apps.example'}]}",
				host));
		member_put(s, now_us + (int64_t)chance_of(&chance, SHORT_PAUSE_US), "site", host,
			is_last || chance_of(&chance, 2));
		member_put(s, now_us, "apps", "*.apps.example", !is_last && chance_of(&chance, 2));
	}
	now_us += SHORT_PAUSE_US;
	return now_us > end_us ? now_us : end_us;
}

/* Returns the edition that a list of hosts belongs to, or 0. */
static long edition_of(const char *hosts)
{
	const char *at = hosts ? strstr(hosts, EDITION) : NULL;

	return at ? strtol(at + strlen(EDITION), NULL, 10) : 0;
}

static long offer_edition(struct sim *s, const struct json *offer)
{
	const struct json *data = json_get(offer, "data");
	const struct stage newest =
		stage_of_data(s->arena, data, json_get(data, STAGE_CANDIDATE) != NULL);

	return edition_of(stage_file(s->arena, &newest, STAGE_BASE_PATHS));
}

void hosts_check_change(struct sim *s, const struct change *c)
{
	if (c->ref.kind != KIND_SECRET || !str_eq(c->ref.name, "site.member-of.edge") ||
		sim_may_be_stalled(s))
		return;
	const long offered = offer_edition(s, c->after);

	if (offered <= offer_edition(s, c->before))
		return;
	vec_foreach (const struct slot *, pod, &s->store.slots[KIND_POD])
		if (str_eq(meta_label(pod->json, LABEL_SHARED_GATEWAY), "edge") &&
			edition_of(pod_variable(pod->json, "mgwedge", HOST_LIST_VARIABLE)) <
				offered)
			sim_violated(s, "%s has a host that %s does not list",
				ref_text(s->arena, c->ref), ref_text(s->arena, pod->ref));
}
