/* How overrides are stored and migrated. tests/access checks their rules in generated histories. */
#include "portal/core/override_annotations.h"
#include "tests/unit/portal/rest/identity.h"

#define HR_OVER(visibility)                                                                            \
	"{'audience':{'value':{'visibility':'roles','roles':['hr']},'over':{'visibility':'" visibility \
	"','roles':[]}}}"

static const char *state_of(struct scene *s, const char *id)
{
	return text_of(site(s, "GET", id, "", NULL).json, "state");
}

/* Recreates the API with a state in its manifest, and returns the state that the portal shows. */
static const char *declare(struct scene *s, const char *state)
{
	return state_of(s, deploy(s, "prod", "v1", arena_printf(s->a, ",'state':'%s'", state)));
}

static void record_replace(struct scene *s, struct json *record)
{
	const struct ref ref = ref_of(record);
	struct err err;

	if (memory_get(&s->memory, ref.kind, ref.ns, ref.name))
		store_update(&s->memory.store, ref, record, "portal-svc");
	else
		assert_true(s->kube.create(s->kube.self, s->a, record, "portal-svc", NULL, &err));
	portal_cache_object(&s->portal, ref, memory_get(&s->memory, ref.kind, ref.ns, ref.name));
	settle(s);
}

static void released_record_put(
	struct scene *s, const char *state, const char *over, const char *settings)
{
	record_replace(s,
		json_format(s->a,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'wso2',"
			"'name':%s,'annotations':{%s:'prod/pay',%s:%s,%s:%s}},'spec':{'state':%s}}",
			catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "prod", "pay" }),
			CATALOG_STATE_OF, CATALOG_STATE_OVER, over, CATALOG_SETTINGS,
			json_text(s->a, json_format(s->a, settings)), state));
}

static void annotation_replace(struct scene *s, const char *id, const char *text)
{
	struct json *record = json_dup(s->a, memory_get(&s->memory, KIND_PORTAL_API, "wso2", id));

	json_set_str(s->a, json_sub(s->a, json_sub(s->a, record, "metadata"), "annotations"),
		CATALOG_OVERRIDES, text);
	record_replace(s, record);
}

static void released_restrictions_in_force_begin_to_last(void **state)
{
	struct scene *s = *state;
	const char *id;

	released_record_put(s, "BLOCKED", "* PUBLISHED", HR_OVER("signedIn"));
	assert_string_equal(declare(s, "PUBLISHED"), "BLOCKED");
	assert_string_equal(declare(s, "DEPRECATED"), "BLOCKED");
	id = deploy(s, "prod", "v1", ",'visibility':'public'");
	lifecycle(s, id, "Re-Publish");
	assert_false(outsider_sees(s, id));
}

static void released_overrides_that_had_ended_stay_ended(void **state)
{
	struct scene *s = *state;

	released_record_put(s, "RETIRED", "* PUBLISHED", HR_OVER("public"));
	assert_string_equal(declare(s, "DEPRECATED"), "DEPRECATED");
	assert_string_equal(declare(s, "PUBLISHED"), "PUBLISHED");
	assert_true(outsider_sees(s, deploy(s, "prod", "v1", ",'visibility':'public'")));
}

static void released_loosening_that_a_recreation_had_ended_stays_ended(void **state)
{
	struct scene *s = *state;

	released_record_put(s, "PUBLISHED", "former-uid BLOCKED", "{}");
	assert_string_equal(declare(s, "BLOCKED"), "BLOCKED");
}

static void damaged_overrides_open_nothing(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");

	lifecycle(s, id, "Block");
	annotation_replace(s, id, "{");
	assert_string_equal(state_of(s, id), "BLOCKED");
	lifecycle(s, id, "Re-Publish");
	assert_false(outsider_sees(s, id));
}

static void every_state_survives_a_restore_and_names_its_user(void **state)
{
	static const char *const steps[][2] = { { "Deploy as a Prototype", "PROTOTYPED" },
		{ "Publish", "PUBLISHED" }, { "Block", "BLOCKED" }, { "Deprecate", "DEPRECATED" },
		{ "Retire", "RETIRED" }, { "Re-Publish", "PUBLISHED" } };
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", ",'state':'CREATED','edited':{'state':7}");

	as("pat", ROLE_PUBLISHER);
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		lifecycle(s, id, steps[i][0]);
		document_delete(s, "prod", "pay");
		assert_string_equal(declare(s, "CREATED"), steps[i][1]);
		assert_string_equal(
			text_of(json_get(catalog_by_id(s->portal.catalog, id)->overrides, "state"),
				"user"),
			"pat");
	}
}

static void retirement_does_not_reveal_a_page_that_a_publisher_has_hidden(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");

	lifecycle(s, id, "Demote to Created");
	assert_string_equal(declare(s, "RETIRED"), "RETIRED");
	assert_false(outsider_sees(s, id));
}

static void deprecation_keeps_its_time_while_the_manifest_blocks(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const int64_t since_s = s->memory.now_ms / 1000;

	lifecycle(s, id, "Deprecate");
	s->memory.now_ms += 5000;
	assert_string_equal(declare(s, "BLOCKED"), "BLOCKED");
	assert_string_equal(declare(s, "PUBLISHED"), "DEPRECATED");
	assert_int_equal(catalog_by_id(s->portal.catalog, id)->deprecated_s, since_s);
}

static void repeated_import_lifts_no_block_or_retirement(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");

	lifecycle(s, id, "Block");
	assert_int_equal(
		import_project(s, "overwrite=true", "Payroll", "v1", "PUBLISHED").status, 200);
	assert_string_equal(state_of(s, id), "BLOCKED");
	lifecycle(s, id, "Deprecate");
	lifecycle(s, id, "Retire");
	assert_int_equal(
		import_project(s, "overwrite=true", "Payroll", "v1", "PUBLISHED").status, 409);
}

static void deleting_a_blocked_api_does_not_open_its_last_pods(void **state)
{
	struct scene *s = *state;

	declare(s, "BLOCKED");
	document_delete(s, "prod", "pay");
	assert_true(revoked_blocks_api(live_at(s, "prod/pay")));
}

static void many_released_records_are_migrated_in_batches(void **state)
{
	struct scene *s = *state;

	for (int i = 0; i < 30; i++)
		put(s, arena_printf(s->a,
			       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'wso2',"
			       "'name':'%s','annotations':{'" CATALOG_STATE_OF
			       "':'shop'}},'spec':{'state':'BLOCKED'}}",
			       put_running(s, "Shop", "v1", "")));
	settle(s);
	vec_foreach (const struct entry *, e, catalog_entries(s->portal.catalog))
		assert_true(e->state == STATE_BLOCKED && !e->has_released_overrides);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(released_restrictions_in_force_begin_to_last),
		SCENE_TEST(released_overrides_that_had_ended_stay_ended),
		SCENE_TEST(released_loosening_that_a_recreation_had_ended_stays_ended),
		SCENE_TEST(damaged_overrides_open_nothing),
		SCENE_TEST(every_state_survives_a_restore_and_names_its_user),
		SCENE_TEST(retirement_does_not_reveal_a_page_that_a_publisher_has_hidden),
		SCENE_TEST(deprecation_keeps_its_time_while_the_manifest_blocks),
		SCENE_TEST(repeated_import_lifts_no_block_or_retirement),
		SCENE_TEST(deleting_a_blocked_api_does_not_open_its_last_pods),
		SCENE_TEST(many_released_records_are_migrated_in_batches),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
