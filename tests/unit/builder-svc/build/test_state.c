/* The table of transitions: it is complete, and builds move as it says. */
#include "builder-svc/build/build.h"
#include "builder-svc/build/state.h"
#include "builder-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/builder.h"
#include "tests/support/unit.h"

#define JOB "online-store-kaniko"
#define PRESENT "{\"present\":true,\"digest\":\"" DIGEST "\"}"
#define ABSENT "{\"present\":false,\"absent\":true}"
#define UNAVAILABLE "{\"error\":\"unavailable\",\"message\":\"down\"}"
#define RATE_LIMITED "{\"error\":\"unavailable\",\"message\":\"429\",\"retryAfter\":60}"

static const struct transition *chosen;
static bool is_taken[64]; /* for each row */

static bool transition_record(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	struct build b;

	build_load(p->arena, w, &b);
	chosen = transition_find(state_of(&b), b.lookup.outcome);
	p->keep_status = true;
	return true;
}

/* The transition that the next reconcile takes. Nothing is written. */
static const struct transition *transition_next(struct fixture *f)
{
	const struct service *real = f->rt.service;
	struct service dry = *real;

	dry.reconcile = transition_record;
	f->rt.service = &dry;
	(void)look(f);
	f->rt.service = real;
	return chosen;
}

static void step_at(struct fixture *f, enum state from, enum state to, int line)
{
	const struct transition *t = transition_next(f);
	size_t n;

	_assert_string_equal(state_name(t->from), state_name(from), __FILE__, line);
	(void)look(f);
	_assert_string_equal(state_name(transition_next(f)->from), state_name(to), __FILE__, line);
	if (!(t->to & 1U << to))
		fail_msg("the table lacks %s -> %s", state_name(from), state_name(to));
	is_taken[t - transitions_all(&n)] = true;
}

#define step(f, from, to) step_at(f, from, to, __LINE__)

static void config_put(struct fixture *f, const char *name, const char *data)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'ConfigMap','metadata':{'namespace':'wso2-system','name':'%s'},'data':%s}",
			name, data));
}

static void secret_put(struct fixture *f, const char *name, const char *data)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'%s'},'data':%s}",
			name, data));
}

static void each_state_has_one_transition_for_each_answer(void **state UNUSED)
{
	size_t n;
	const struct transition *all = transitions_all(&n);

	for (enum state s = 0; s < STATE_COUNT; s++) {
		unsigned int covered = 0;

		for (size_t i = 0; i < n; i++) {
			if (all[i].from != s)
				continue;
			assert_int_equal(covered & all[i].lookups, 0);
			covered |= all[i].lookups;
		}
		assert_int_equal(covered, LOOKUP_ANY);
		assert_non_null(state_name(s));
	}
}

static void a_build_fails_and_then_succeeds(void **state)
{
	struct fixture *f = *state;

	step(f, STATE_PENDING, STATE_RUNNING);
	step(f, STATE_RUNNING, STATE_RUNNING);
	job_ends(f, JOB, "Failed", "{'exitCode':1,'message':'no space'}");
	step(f, STATE_FAILED, STATE_BACKOFF);
	step(f, STATE_BACKOFF, STATE_BACKOFF);
	f->memory.now_ms += 13000;
	step(f, STATE_OUTDATED, STATE_PENDING);
	step(f, STATE_PENDING, STATE_RUNNING);
	job_succeeds(f);
	step(f, STATE_BUILT, STATE_READY);
	step(f, STATE_READY, STATE_READY);
	memory_delete(&f->memory, KIND_API, "shop", "online-store");
	step(f, STATE_UNREQUESTED, STATE_UNREQUESTED);
}

static void the_registry_fails_and_then_has_the_image(void **state)
{
	struct fixture *f = *state;

	registry.says = UNAVAILABLE;
	step(f, STATE_PENDING, STATE_PENDING);
	registry.says = RATE_LIMITED;
	step(f, STATE_PENDING, STATE_BACKOFF);
	f->memory.now_ms += 60000;
	registry.says = PRESENT;
	step(f, STATE_PENDING, STATE_READY);
}

static void a_lost_digest_is_looked_up(void **state)
{
	struct fixture *f = *state;
	unsigned int asked;

	step(f, STATE_PENDING, STATE_RUNNING);
	job_ends(f, JOB, "Complete", "{'exitCode':0}");
	step(f, STATE_UNVERIFIED, STATE_PENDING);
	step(f, STATE_PENDING, STATE_RUNNING);
	job_ends(f, JOB, "Complete", "{'exitCode':0}");
	registry.says = RATE_LIMITED;
	step(f, STATE_UNVERIFIED, STATE_BACKOFF);
	asked = registry.asked;
	step(f, STATE_BACKOFF, STATE_BACKOFF);
	assert_int_equal(registry.asked, asked);
	f->memory.now_ms += 60000;
	registry.says = PRESENT;
	step(f, STATE_UNVERIFIED, STATE_READY);
}

static void a_queued_build_gets_its_token_with_its_slot(void **state)
{
	static const char token[] =
		"{\"present\":false,\"token\":{\"password\":\"t\",\"expiresAt\":99999999999}}";
	struct fixture *f = *state;

	config_put(f, "docker-registry-config",
		"{'registryType':'AMAZON_ECR','repositoryName':'123456789012.dkr.ecr.eu-west-1.amazonaws.com/gw'}");
	request_at(f, "123456789012.dkr.ecr.eu-west-1.amazonaws.com/gw:shop.online-store-x", HASH_A,
		false);
	f->rt.env = json_format(f->arena, "{'BUILD_PARALLELISM':'1'}");
	memory_put(&f->memory,
		"{'kind':'Job','metadata':{'namespace':'other','name':'j','labels':{'" LABEL_PART_OF
		"':'" PART_OF "'}},'spec':{'x':1}}");
	registry.says = token;
	step(f, STATE_PENDING, STATE_QUEUED);
	secret_put(
		f, "aws-credentials", "{'credentials':'eA=='}"); /* the token is of another key */
	registry.says = UNAVAILABLE;
	step(f, STATE_QUEUED, STATE_QUEUED);
	memory_delete(&f->memory, KIND_JOB, "other", "j");
	step(f, STATE_ADMITTED, STATE_ADMITTED);
	registry.says = token;
	step(f, STATE_ADMITTED, STATE_RUNNING);
}

static void a_blocked_attempt_is_replaced_after_an_edit_of_the_configuration(void **state)
{
	struct fixture *f = *state;

	step(f, STATE_PENDING, STATE_RUNNING);
	memory_put(&f->memory,
		"{'kind':'Pod','metadata':{'namespace':'shop','name':'p','labels':"
		"{'batch.kubernetes.io/job-name':'" JOB "'}},'status':{'containerStatuses':"
		"[{'state':{'waiting':{'reason':'ImagePullBackOff'}}}]}}");
	step(f, STATE_BLOCKED, STATE_BLOCKED);
	config_put(f, "controller-config", "{'kanikoImg':'reg:5000/kaniko:2'}");
	step(f, STATE_OUTDATED, STATE_PENDING);
}

static void the_deletion_of_an_attempt_is_awaited(void **state)
{
	struct fixture *f = *state;

	step(f, STATE_PENDING, STATE_RUNNING);
	memory_put(&f->memory, "{'kind':'Job','metadata':{'namespace':'shop','name':'" JOB
			       "','deletionTimestamp':'2026-01-01T00:00:00Z'}}");
	step(f, STATE_DELETING, STATE_DELETING);
	assert_true(look(f).again);
}

static void request_unpulled(struct fixture *f)
{
	struct build_request r;

	assert_true(build_request_read(f->arena,
		memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "online-store-dockerfile"), &r));
	r.unpulled = DIGEST;
	memory_put(&f->memory,
		json_text(f->arena,
			json_format(f->arena,
				"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'online-store-dockerfile',"
				"'annotations':{'" ANNOTATION_BUILD "':%s}}}",
				build_request_text(f->arena, &r))));
}

static void a_pruned_image_is_built_again(void **state)
{
	struct fixture *f = *state;

	step(f, STATE_PENDING, STATE_RUNNING);
	job_succeeds(f);
	step(f, STATE_BUILT, STATE_READY);
	request_unpulled(f);
	registry.says = PRESENT;
	step(f, STATE_UNPULLED, STATE_UNPULLED);
	registry.says = ABSENT;
	step(f, STATE_UNPULLED, STATE_PENDING);
	assert_null(the_job(f));
}

/* The nodes may just lack the right to pull, which no build mends. */
static void an_image_that_only_a_job_can_see_is_built_again_once_an_hour(void **state)
{
	struct fixture *f = *state;

	config_put(f, "controller-config", "{'buildServiceAccount':'builds'}");
	registry.says = "{\"error\":\"denied\",\"message\":\"no\"}";
	step(f, STATE_PENDING, STATE_RUNNING);
	job_succeeds(f);
	step(f, STATE_BUILT, STATE_READY);
	request_unpulled(f);
	step(f, STATE_UNPULLED, STATE_PENDING);
	memory_delete(&f->memory, KIND_POD, "shop", JOB "-x");
	step(f, STATE_PENDING, STATE_RUNNING);
	job_succeeds(f);
	step(f, STATE_BUILT, STATE_UNPULLED);
	f->memory.now_ms += 3599 * 1000LL;
	step(f, STATE_UNPULLED, STATE_UNPULLED);
	f->memory.now_ms += 1000;
	step(f, STATE_UNPULLED, STATE_PENDING);
}

static void the_end_of_a_forced_build_keeps_its_image(void **state)
{
	struct fixture *f = *state;

	request(f, HASH_A, true);
	step(f, STATE_PENDING, STATE_RUNNING);
	job_succeeds(f);
	step(f, STATE_BUILT, STATE_READY);
	request(f, HASH_A, false);
	step(f, STATE_UNFORCED, STATE_READY);
}

static void a_wrong_configuration_starts_nothing(void **state)
{
	struct fixture *f = *state;

	secret_put(f, "docker-secret", "{'username':'dQ==','password':'cA=='}");
	config_put(f, "controller-config", "{'buildNamespace':'builds'}");
	step(f, STATE_NO_PULL_SECRET, STATE_NO_PULL_SECRET);
	config_put(f, "controller-config", "{'dockerRegistry':'http://other:5000/gateways'}");
	step(f, STATE_FOREIGN, STATE_FOREIGN);
	memory_delete(&f->memory, KIND_CONFIG_MAP, "wso2-system", "controller-config");
	step(f, STATE_MISCONFIGURED, STATE_MISCONFIGURED);
}

static void (*const stories[])(void **) = {
	a_build_fails_and_then_succeeds,
	the_registry_fails_and_then_has_the_image,
	a_lost_digest_is_looked_up,
	a_queued_build_gets_its_token_with_its_slot,
	a_blocked_attempt_is_replaced_after_an_edit_of_the_configuration,
	the_deletion_of_an_attempt_is_awaited,
	a_pruned_image_is_built_again,
	an_image_that_only_a_job_can_see_is_built_again_once_an_hour,
	the_end_of_a_forced_build_keeps_its_image,
	a_wrong_configuration_starts_nothing,
};

static void each_transition_is_taken_and_leads_where_the_table_says(void **state UNUSED)
{
	size_t n;
	const struct transition *all = transitions_all(&n);

	assert_true(n <= ARRAY_LEN(is_taken));
	for (size_t i = 0; i < ARRAY_LEN(stories); i++) {
		void *f;

		build_begin(&f);
		stories[i](&f);
		build_end(&f);
	}
	for (size_t i = 0; i < n; i++)
		if (!is_taken[i])
			fail_msg("no story takes row %zu, from %s", i + 1, state_name(all[i].from));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_state_has_one_transition_for_each_answer),
		cmocka_unit_test(each_transition_is_taken_and_leads_where_the_table_says),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
