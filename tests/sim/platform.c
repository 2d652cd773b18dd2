#include "tests/sim/platform.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/sim/sim.h"
#include "tests/sim/user.h"

enum {
	EDITS = 6, /* beside those of the authors, and as many afterwards */
	CONSUMERS = 3,
	SHORT_PAUSE_US = 2 * US_PER_S, /* the next edit overtakes this one */
	LONG_PAUSE_US = 30 * US_PER_S,
};

struct team {
	struct sim *sim;
	struct chance chance;
	int64_t now_us;
};

static int team_choose(struct team *team, size_t n)
{
	return (int)chance_of(&team->chance, n);
}

static void team_pause(struct team *team)
{
	team->now_us +=
		1 + team_choose(team, team_choose(team, 2) ? SHORT_PAUSE_US : LONG_PAUSE_US);
}

static void team_put(struct team *team, const struct json *object)
{
	sim_at(team->sim, team->now_us,
		(struct task){ .run = user_applies, .ref = ref_of(object), .data = object });
}

/* Merges t->data into the spec of an API whose image the operator builds. */
static void spec_patch(struct sim *s, struct task *t)
{
	struct json *api = json_dup(s->arena, store_get(&s->store, t->ref));
	const struct json *patch = t->data;

	if (!api || json_path(api, "spec", "image", NULL))
		return;
	json_foreach (field, patch)
		json_set(s->arena, json_sub(s->arena, api, "spec"), json_key(field),
			json_dup(s->arena, field));
	json_prune(json_sub(s->arena, api, "spec"));
	sim_trace(s, "platform", "patches %s with %s", ref_text(s->arena, t->ref),
		json_text(s->arena, patch));
	store_update(&s->store, t->ref, api, "kubectl-patch");
}

static void team_patch(struct team *team, struct ref api, const struct json *patch)
{
	sim_at(team->sim, team->now_us,
		(struct task){ .run = spec_patch, .ref = api, .data = patch });
}

/* Without a history, it names an unknown image, so that faults do not change the generation. */
static void rollback_begin(struct sim *s, struct task *t)
{
	const struct json *history =
		json_path(store_get(&s->store, t->ref), "status", "history", NULL);
	const char *digest = "sha256:000000000000";

	json_foreach (entry, history)
		digest = json_get_str(entry, "digest");
	t->data = json_format(s->arena, "{'rollbackTo':%s}", strchr(digest, ':') + 1);
	spec_patch(s, t);
}

static void policy_edit(struct team *team)
{
	struct arena *a = team->sim->arena;
	const char *namespaces = team_choose(team, 2) ? "shop" : "*";
	struct json *spec = json_format(a, "{'namespaces':[%s]}", namespaces);
	struct json *settings = json_sub(a, spec, team_choose(team, 2) ? "defaults" : "overrides");
	const struct json *policy;

	json_set_int(a, settings, "timeoutSeconds", 10 + team_choose(team, 2));
	policy = json_format(a,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'APIPolicy','metadata':{'name':'company'},'spec':%j}",
		spec);
	if (team_choose(team, 4) > 0)
		team_put(team, policy);
	else
		sim_at(team->sim, team->now_us,
			(struct task){ .run = user_deletes, .ref = ref_of(policy) });
}

static void consumers_edit(struct team *team, struct ref api)
{
	struct arena *a = team->sim->arena;
	struct json *consumers = json_array(a);

	for (int i = team_choose(team, CONSUMERS); i < CONSUMERS; i++)
		json_add(consumers,
			json_format(a, "{'name':%s,'keySha256':[%s]}", arena_printf(a, "job%d", i),
				arena_printf(a, "%063d%d", i, team_choose(team, 2))));
	team_put(team,
		json_format(a,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'Security','metadata':"
			"{'name':'partners','namespace':%s},'spec':{'type':'apiKey','consumers':%j}}",
			api.ns, consumers));
	team_patch(team, api, json_format(a, "{'security':['sec0','partners']}"));
}

static void claim_release(struct team *team, struct ref api)
{
	struct arena *a = team->sim->arena;

	team_patch(team, api,
		team_choose(team, 2) ? json_format(a, "{'basePath':null}")
				     : json_format(a, "{'basePath':null,'ingressHostname':null}"));
}

static void team_edit(struct team *team, const struct vec *apis)
{
	const struct ref *api = apis->at[team_choose(team, apis->n)];
	struct arena *a = team->sim->arena;

	switch (team_choose(team, 6)) {
	case 0:
		policy_edit(team);
		break;
	case 1:
		consumers_edit(team, *api);
		break;
	case 2:
		sim_at(team->sim, team->now_us,
			(struct task){ .run = rollback_begin, .ref = *api });
		team_pause(team);
		if (team_choose(team, 2) == 0)
			policy_edit(team);
		team_pause(team);
		team_patch(team, *api, json_format(a, "{'rollbackTo':null}"));
		break;
	case 3:
		claim_release(team, *api);
		break;
	default:
		team_patch(team, *api,
			json_format(a, "{'ingressHostname':'api.example','basePath':%s}",
				PLATFORM_CONTESTED_PATH));
	}
}

int64_t platform_plan(struct sim *s, const struct vec *apis, int64_t end_us)
{
	struct team team = { .sim = s, .chance = { .state = ~s->script }, .now_us = s->now_us };
	const struct ref *winner = apis->at[team_choose(&team, apis->n)];

	for (int i = 0; i < EDITS; i++) {
		team.now_us += team_choose(&team, (size_t)(end_us - s->now_us) * 2 / EDITS);
		team_edit(&team, apis);
	}
	if (team.now_us < end_us)
		team.now_us = end_us;
	for (int i = 0; i < EDITS; i++) {
		team_pause(&team);
		team_edit(&team, apis);
	}
	team_pause(&team);
	vec_foreach (const struct ref *, api, apis)
		if (api != winner)
			claim_release(&team, *api);
	return team.now_us;
}
