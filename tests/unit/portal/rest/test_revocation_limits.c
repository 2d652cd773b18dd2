/* Revocation at the limits of its stores, and with the data of earlier releases. */
#include "gateway/core/telemetry/usage.h"
#include "lib/api/portal.h"
#include "portal/keys/marks.h"
#include "portal/token/revocation/denylist.h"
#include "portal/token/revocation/live.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/clients.h"

static void marks_put(struct scene *s, const char *name, const char *owner, const char *lines)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
		       "'name':'%s'},'data':{'owner':'%s','revoked':'%s'}}",
		       name, marks_owner(s->a, owner), lines));
}

/* Gives the client a line of about that many bytes, which lists each valid key below a revoked one.
 */
static void line_put(struct scene *s, struct client c, const char *owner, int bytes)
{
	marks_put(s, arena_printf(s->a, PORTAL_REVOKED_PREFIX "%s", c.application), owner,
		arena_printf(s->a, "%s-%dk.* 1 0\\n", c.id, bytes / (2 + LIVE_HASH_DIGITS)));
	task_run(s, live_measure);
}

/* Fills the ConfigMap of earlier releases with lines of about that many bytes. */
static void shared_marks_fill(struct scene *s, size_t bytes)
{
	struct str lines;

	str_init(&lines, s->a, 2 * bytes);
	for (int i = 0; lines.len < bytes; i++)
		str_addf(&lines, "P_%025da-k.%022d 1 0 gbY32PzSxtpj\\n", i, i);
	marks_put(s, MARKS_CONFIG_MAP, "", lines.ptr);
}

/* Caches the marks of applications that the owner has deleted just now. */
static void deletions_put(struct scene *s, const char *owner, int first, int n)
{
	for (int i = first; i < first + n; i++) {
		const struct json *record = json_format(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':%s,"
			"'resourceVersion':'1'},'data':{'owner':%s,'deleted':%s}}",
			arena_printf(
				s->a, PORTAL_REVOKED_PREFIX "%08x-0000-4000-8000-000000000000", i),
			marks_owner(s->a, owner),
			arena_printf(s->a, "%lld", (long long)s->memory.now_ms / 1000));

		portal_cache_object(&s->portal, ref_of(record), record);
	}
}

/* ---- tests ---- */

static void rotations_add_nothing_to_the_store_or_the_list(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const char *pinned = api_key_new(s, ann);
	const char *current = api_key_new(s, ann);

	for (int i = 0; i < 30; i++) {
		const char *old = current;

		current = api_key_new(s, ann);
		api_key_revoke(s, ann, old);
		assert_true(is_revoked(s, old));
		assert_false(is_revoked(s, current));
	}
	assert_false(is_revoked(s, pinned));
	assert_string_equal(text_of(json_get(record_of(s, ann), "data"), "revoked"),
		arena_printf(s->a, "%s-2k.* 30 0\n", ann.id));
	assert_in_range(ask(s, "GET", LIVE_PATH, NULL).n, 0, 100);
	assert_null(strstr(ask(s, "GET", LIVE_PATH, NULL).text, ann.id + 2));
	assert_int_equal(usage_key_id(jti_of(s, current)).n, strlen(jti_of(s, current)));
}

static void full_list_of_a_release_stays_in_force_and_stops_no_revocation(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const char *kept = api_key_new(s, ann);
	const char *gone = api_key_new(s, ann);
	const char *earlier = arena_printf(s->a, "P_%025da-k.%022d", 7, 7);

	shared_marks_fill(s, 1060 * 1000);
	api_key_revoke(s, ann, gone);
	assert_true(is_revoked(s, gone));
	assert_false(is_revoked(s, kept));
	application_delete(s, ann);
	assert_true(is_revoked(s, kept));
	assert_true(list_refuses(s, list_of(s), earlier));
}

static void client_beyond_its_allowance_loses_only_its_own_tokens(void **state)
{
	struct scene *s = *state;
	const char *neighbours = token_new(s, client_new(s, "eve", "quiet"));
	const struct client eve = client_new(s, "eve", "busy");
	const char *key = api_key_new(s, eve);
	const char *kept = token_new(s, eve);

	for (int i = 0; i < DENYLIST_MAX_TOKENS; i++)
		token_revoke(s, eve, token_new(s, eve));
	assert_false(is_revoked(s, kept));
	token_revoke(s, eve, token_new(s, eve));
	assert_true(is_revoked(s, kept));
	assert_false(is_revoked(s, key));
	assert_false(is_revoked(s, neighbours));
	assert_false(is_revoked(s, token_new(s, eve)));
	assert_in_range(ask(s, "GET", LIVE_PATH, NULL).n, 0, 100);
}

static void replica_with_a_stale_cache_issues_a_valid_key_and_loses_no_revocation(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const char *first = api_key_new(s, ann);
	const char *token = token_new(s, ann);
	const struct revoked *before;
	const char *second;

	api_key_revoke(s, ann, first);
	before = list_of(s);
	portal_cache_object(&s->portal, ref_of(record_of(s, ann)), NULL);
	second = api_key_new(s, ann);
	assert_false(list_refuses(s, before, jti_of(s, second)));
	portal_cache_object(&s->portal, ref_of(record_of(s, ann)), NULL);
	token_revoke(s, ann, token);
	assert_true(is_revoked(s, first));
	assert_true(is_revoked(s, token));
	assert_false(is_revoked(s, second));
}

static void replica_sends_no_list_before_its_caches_are_complete(void **state)
{
	struct scene *s = *state;

	s->portal.is_loading = true;
	assert_int_equal(ask(s, "GET", LIVE_PATH, NULL).status, 503);
}

static void replica_changes_nothing_before_it_knows_all_suspensions(void **state)
{
	struct scene *s = *state;

	s->portal.is_loading = true;
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'till'}").status, 503);
	s->portal.is_loading = false;
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'till'}").status, 201);
}

static void owner_who_crowds_a_list_can_revoke_but_gets_nothing_new(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "loop");
	const struct client other = client_new(s, "eve", "other");
	const char *key = api_key_new(s, other);
	const char *token = token_new(s, other);

	line_put(s, eve, "eve", LIVE_FULL_BYTES / 10 * 7);
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'early'}").status, 201);
	line_put(s, eve, "eve", LIVE_FULL_BYTES / 10 * 9);
	assert_in_range(100 * live_used_ratio(&s->portal), 88, 90);
	assert_int_equal(api_key_post(s, eve, "generate", "{}").status, 429);
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'next'}").status, 429);
	api_key_revoke(s, other, key);
	for (int i = 0; i <= DENYLIST_MIN_TOKENS; i++)
		token_revoke(s, other, token_new(s, other));
	assert_true(is_revoked(s, key));
	assert_true(is_revoked(s, token));
	(void)api_key_new(s, client_new(s, "ann", "shop"));
}

static void list_fails_closed_while_it_does_not_fit(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "loop");
	const struct client ann = client_new(s, "ann", "shop");
	const char *key = api_key_new(s, ann);

	portal_cache_object(&s->portal, (struct ref){ KIND_API, "shop", "orders" },
		json_format(s->a,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'namespace':'shop','name':'orders','resourceVersion':'1'}}"));
	line_put(s, eve, "eve", LIVE_MAX_BYTES + 1000);
	assert_true(revoked_blocks_api(list_of(s)));
	api_key_revoke(s, ann, key);
	line_put(s, eve, "eve", 1000);
	assert_false(revoked_blocks_api(list_of(s)));
	assert_true(is_revoked(s, key));
}

static void full_list_refuses_only_new_things(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "loop");
	const struct client ann = client_new(s, "ann", "shop");
	const char *key = api_key_new(s, ann);

	line_put(s, eve, "eve", LIVE_FULL_BYTES);
	assert_int_equal(api_key_post(s, ann, "generate", "{}").status, 503);
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'next'}").status, 503);
	api_key_revoke(s, ann, key);
	assert_true(is_revoked(s, key));
	assert_false(is_revoked(s, token_new(s, ann)));
}

static void deleted_application_is_forgotten_after_its_credentials_and_many_later_deletions(
	void **state)
{
	struct scene *s = *state;
	const struct client bystander = client_new(s, "bob", "earliest");
	const struct client brief = client_new(s, "ann", "brief");
	const struct client endless = client_new(s, "ann", "endless");
	const char *key = api_key_new(s, endless);

	assert_int_equal(api_key_post(s, brief, "generate", "{'validityPeriod':60}").status, 200);
	as("root", ROLE_ADMIN);
	application_delete(s, bystander);
	s->memory.now_ms += 1000;
	application_delete(s, brief);
	application_delete(s, endless);
	task_run(s, denylist_sweep);
	assert_non_null(record_of(s, brief));
	s->memory.now_ms += INT64_C(31) * 24 * 3600 * 1000;
	deletions_put(s, "ann", 1, DENYLIST_MAX_DELETED - 2);
	task_run(s, denylist_sweep);
	assert_non_null(record_of(s, brief));
	deletions_put(s, "ann", 0, 1);
	task_run(s, denylist_sweep);
	assert_null(record_of(s, brief));
	assert_non_null(record_of(s, bystander));
	assert_true(is_revoked(s, key));
	assert_in_range(ask(s, "GET", LIVE_PATH, NULL).n, 0, 512 * 1024);
}

static void deletion_stops_a_forgotten_key_until_the_application_is_restored(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	struct application app;
	const char *backup;
	const char *jti;

	application_decode(s->a,
		memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", ann.application), &app);
	backup = json_text(s->a, application_json(s->a, &app, "wso2"));
	jti = jti_of(s, api_key_new(s, ann));
	put(s, backup);
	assert_false(list_refuses(s, list_of(s), jti));
	application_delete(s, ann);
	s->memory.now_ms += INT64_C(800) * 24 * 3600 * 1000;
	task_run(s, denylist_sweep);
	assert_true(list_refuses(s, list_of(s), jti));
	put(s, backup);
	assert_false(is_revoked(s, api_key_new(s, ann)));
	assert_false(is_revoked(s, token_new(s, ann)));
}

static void subscriber_has_at_most_500_applications(void **state)
{
	struct scene *s = *state;

	for (int i = 0; i < 500; i++)
		portal_cache_object(&s->portal,
			(struct ref){ KIND_PORTAL_APPLICATION, "wso2", "any" },
			json_format(s->a,
				"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication',"
				"'metadata':{'namespace':'wso2','name':%s,'resourceVersion':'1'},"
				"'spec':{'owner':'eve','name':'old'}}",
				arena_printf(s->a, "a%d", i)));
	as("eve", ROLE_SUBSCRIBER);
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'next'}").status, 409);
	as("eve", ROLE_ADMIN);
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'next'}").status, 201);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(rotations_add_nothing_to_the_store_or_the_list),
		SCENE_TEST(full_list_of_a_release_stays_in_force_and_stops_no_revocation),
		SCENE_TEST(client_beyond_its_allowance_loses_only_its_own_tokens),
		SCENE_TEST(replica_with_a_stale_cache_issues_a_valid_key_and_loses_no_revocation),
		SCENE_TEST(replica_sends_no_list_before_its_caches_are_complete),
		SCENE_TEST(replica_changes_nothing_before_it_knows_all_suspensions),
		SCENE_TEST(owner_who_crowds_a_list_can_revoke_but_gets_nothing_new),
		SCENE_TEST(list_fails_closed_while_it_does_not_fit),
		SCENE_TEST(full_list_refuses_only_new_things),
		SCENE_TEST(
			deleted_application_is_forgotten_after_its_credentials_and_many_later_deletions),
		SCENE_TEST(deletion_stops_a_forgotten_key_until_the_application_is_restored),
		SCENE_TEST(subscriber_has_at_most_500_applications),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
