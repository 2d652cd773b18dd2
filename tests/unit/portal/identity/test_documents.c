/* Documents keep their ids while an API is edited, deleted and recreated. */
#include "lib/base/clock.h"
#include "portal/core/identity.h"
#include "portal/usage/total.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/identity.h"

enum {
	MAX_DOCUMENTS = 3,
	DAY_MS = 24 * 3600 * 1000,
};

static const char *const names[MAX_DOCUMENTS] = { "pay", "pay.2", "pay.3" };

/* Writes PortalAPIs one by one as api-svc does, and lets the portal see each step. A document has
 * three characters, for its base path, title and version: "aA1 bB1". */
static void documents_write(struct scene *s, const char *documents, bool is_backwards)
{
	const size_t n = (strlen(documents) + 1) / 4;
	const char *set =
		n > 1 ? arena_printf(s->a, ",'documentSet':{'count':%zu,'hash':'%s'}", n, documents)
		      : "";

	for (size_t step = 0; step < MAX_DOCUMENTS; step++) {
		const size_t i = is_backwards ? MAX_DOCUMENTS - 1 - step : step;

		if (i < n)
			document_put(s, "prod", names[i],
				arena_printf(s->a, "'context':'/%c','title':'%c','version':'%c'%s",
					documents[4 * i], documents[4 * i + 1],
					documents[4 * i + 2], set));
		else if (memory_get(&s->memory, KIND_PORTAL_API, "prod", names[i]))
			document_delete(s, "prod", names[i]);
		settle(s);
	}
}

struct history {
	const char *steps[3];
	const char *origins; /* for each final document, its first base path, or "+" if it is new */
	const char *origins_if_recreated;
};

static void history_check(const struct history *h, bool is_backwards, bool recreates)
{
	const char *origins = recreates ? h->origins_if_recreated : h->origins;
	const char *last = NULL;
	const char *id_of_a;
	const char *id_of_b;
	struct scene *s;
	void *state;

	scene_begin(&state);
	s = state;
	api_keeps_uid = true;
	documents_write(s, h->steps[0], is_backwards);
	id_of_a = id_at(s, "prod", "/a");
	id_of_b = id_at(s, "prod", "/b");
	assert_string_equal(
		id_of_a, catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "prod", "pay" }));
	for (size_t i = 1; i < ARRAY_LEN(h->steps) && h->steps[i]; i++) {
		if (recreates)
			documents_write(s, "", is_backwards);
		last = h->steps[i];
		documents_write(s, last, is_backwards);
	}
	assert_int_equal(catalog_entries(s->portal.catalog)->n, strlen(origins));
	for (size_t i = 0; last && origins[i]; i++) {
		const char *id = id_at(s, "prod", arena_printf(s->a, "/%c", last[4 * i]));

		if (str_eq(id, id_of_a) != (origins[i] == 'a') ||
			str_eq(id, id_of_b) != (origins[i] == 'b'))
			fail_msg("from %s to %s: document %zu has the wrong id", h->steps[0], last,
				i);
	}
	api_keeps_uid = false;
	scene_end(&state);
}

static void documents_are_matched_by_base_path_and_title(void **state UNUSED)
{
	static const struct history histories[] = {
		{ { "aA1", "xX2" }, "a", "+" },
		{ { "aA1", "xA2" }, "a", "a" },
		{ { "aA1", "aX2" }, "a", "+" },
		{ { "aA1", "bB1 aA1" }, "+a", "+a" },
		{ { "aA1", "xX1 yY1" }, "++", "++" },
		{ { "aA1 bB1", "bB1" }, "b", "b" },
		{ { "aA1 bB1", "xX1" }, "+", "+" },
		{ { "aA1 bB1", "bB1 aA1" }, "ba", "ba" },
		{ { "aA1 bB1", "xB2 aY1" }, "ba", "b+" },
		{ { "aA1 bB1", "aB1 bA1" }, "ab", "ba" },
		{ { "aA1 bB1", "aA1 xX1" }, "a+", "a+" },
		{ { "aA1 bA2", "yA2 xA1" }, "ba", "ba" },
		{ { "aA1 bA2", "bA2 cA3" }, "b+", "b+" },
		{ { "aA1 bA2", "xA2 yA3" }, "b+", "b+" },
		{ { "aA1 bA2", "xA3 yA4" }, "++", "++" },
		{ { "aA1 bB1", "aA1", "aA1 xX1" }, "a+", "a+" },
		{ { "aA1 bB1", "aA1", "aA1 bX1" }, "a+", "a+" },
		{ { "aA1 bB1", "aA1", "xX1 bB2 aA1" }, "+ba", "+ba" },
		{ { "aA1 bB1", "aA1", "bB1" }, "b", "b" },
		{ { "aA1 bB1", "bB1", "xX1" }, "b", "+" },
	};

	for (size_t i = 0; i < ARRAY_LEN(histories); i++)
		for (int way = 0; way < 4; way++)
			history_check(&histories[i], way & 1, way & 2);
}

static void keys_end_when_another_document_takes_their_title_and_version(void **state)
{
	struct scene *s = *state;
	const struct json *key;
	struct subscriber ann;

	documents_write(s, "aA1 bB1", false);
	ann = subscriber_new(s, "ann", id_at(s, "prod", "/a"));
	key = key_new(s, ann);
	documents_write(s, "bB1 aA2", false);
	assert_false(is_revoked(s, key));
	documents_write(s, "bA1 aA2", false);
	assert_true(is_revoked(s, key));
	key = key_new(s, ann);
	documents_write(s, "aA2 bA1 cC1", false);
	assert_false(is_revoked(s, key));
}

static struct live_document document_at(struct scene *s, const char *path)
{
	const char *text = ask(s, "GET", LIVE_PATH, NULL).text;

	return revoked_document(revoked_read_live(s->a, text, strlen(text), "prod/pay"), path);
}

static bool name_opens(struct scene *s, const char *path, const char *title, const char *version)
{
	return live_words_have(document_at(s, path).names, "",
		live_name_hash("prod/pay", live_document_name(s->a, title, version)));
}

static void names_that_had_ended_before_the_upgrade_stay_ended(void **state)
{
	struct scene *s = *state;
	const struct json *documents = json_format(s->a,
		"[{'id':'d','context':'/pay','title':'Payroll','version':'v2','names':[%s,%s]}]",
		live_document_name(s->a, "Payroll", "v1"),
		live_document_name(s->a, "Payroll", "v2"));

	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},"
		       "'data':{'api':'prod/pay','documents':%s}}",
		       identity_config_map(s->a, "prod/pay"),
		       json_text(s->a, json_string(s->a, json_text(s->a, documents)))));
	assert_string_equal(deploy(s, "prod", "v3", ""), "d");
	assert_false(name_opens(s, "/pay", "Payroll", "v1"));
	assert_true(name_opens(s, "/pay", "Payroll", "v2"));
}

static void key_outlasts_hundreds_of_releases_while_unused_names_go(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "0", ""));
	const struct json *key = NULL;

	for (int day = 1; day <= 220; day++) {
		deploy(s, "prod", arena_printf(s->a, "%d", day), "");
		if (day == 7)
			key = key_new(s, ann);
		s->memory.now_ms += DAY_MS;
	}
	assert_true(name_opens(s, "/pay", "Payroll", "7"));
	assert_true(name_opens(s, "/pay", "Payroll", "191")); /* a token lives up to 30 days */
	assert_false(name_opens(s, "/pay", "Payroll", "100"));
	document_put(s, "prod", "pay.2", "'title':'Payroll','version':'7','context':'/other'");
	settle(s);
	assert_true(is_revoked(s, key));
}

static void block_reaches_the_pods_that_still_serve_an_abandoned_path(void **state)
{
	struct scene *s = *state;

	documents_write(s, "aA1 bB1", false);
	lifecycle(s, id_at(s, "prod", "/a"), "Block");
	documents_write(s, "xA1 bB1", false);
	assert_true(document_at(s, "/a").is_blocked);
	assert_false(name_opens(s, "/a", "A", "1"));
	documents_write(s, "bB1", false);
	assert_true(document_at(s, "/x").is_blocked);
	documents_write(s, "bB1 xC1", false);
	assert_false(document_at(s, "/x").is_blocked);
}

/* Returns the id under which a call is billed, or "a gap". */
static const char *billed_as(struct scene *s, const struct json *key, const char *title)
{
	const struct json *event = json_format(s->a,
		"{'to':%s,'usage':[{'api':%s,'version':'1','count':1,'keyId':%s}]}",
		clock_rfc3339(s->a, s->memory.now_ms), title, text_of(key, "jti"));
	struct vec lines = { 0 };

	if (!usage_event_read(s->a, &s->portal,
		    &(struct usage_event){ "prod/pay", json_text(s->a, event), 1 },
		    s->memory.now_ms / 1000, &lines))
		return "a gap";
	assert_int_equal(lines.n, 1);
	return ((const struct usage_line *)lines.at[0])->api;
}

static void late_calls_are_billed_to_their_document(void **state)
{
	static const char *const later[] = { "bB1 aX2", "bB1", "" };
	struct scene *s = *state;
	const struct json *key;
	const char *id;

	documents_write(s, "aA1 bB1", false);
	id = id_at(s, "prod", "/a");
	key = key_new(s, subscriber_new(s, "ann", id));
	for (size_t i = 0; i < ARRAY_LEN(later); i++) {
		documents_write(s, later[i], false);
		assert_string_equal(billed_as(s, key, "A"), id);
	}
	assert_string_equal(billed_as(s, key, "unknown"), "a gap");
}

static void replica_that_lags_undoes_nothing(void **state)
{
	struct scene *s = *state;
	const char *name = identity_config_map(s->a, "prod/pay");
	const struct json *stored;
	const char *version;
	struct portal other;

	portal_init(&other, "wso2", "wso2-system", "https://other");
	documents_write(s, "aA1", false);
	indexer_put(other.portal_apis, memory_get(&s->memory, KIND_PORTAL_API, "prod", "pay"));
	documents_write(s, "bB1 aA2", false);
	stored = memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", name);
	version = arena_dup(s->a, meta_version(stored));
	assert_int_equal(maintain(s, &other), 204);
	assert_string_equal(
		meta_version(memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", name)), version);
	portal_fini(&other);
}

static void restrictions_and_blocks_outlast_the_api(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");

	assert_int_equal(site(s, "PATCH", id, "/settings", HR_ONLY).status, 200);
	lifecycle(s, id, "Block");
	document_delete(s, "prod", "pay");
	assert_true(revoked_blocks_api(live_at(s, "prod/pay")));
	assert_string_equal(deploy(s, "prod", "v2", ""), id);
	assert_true(revoked_blocks_api(live_at(s, "prod/pay")));
	lifecycle(s, id, "Re-Publish");
	assert_false(revoked_blocks_api(live_at(s, "prod/pay")));
	assert_false(outsider_sees(s, id));
}

static void absent_api_is_forgotten_once_nobody_subscribes(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", id);

	lifecycle(s, id, "Block");
	document_delete(s, "prod", "pay");
	s->memory.now_ms += 91LL * DAY_MS;
	settle(s);
	assert_non_null(memory_get(&s->memory, KIND_PORTAL_API, "wso2", id));
	assert_int_equal(subscription_ask(s, "DELETE", ann).status, 200);
	s->memory.now_ms += 91LL * DAY_MS;
	settle(s);
	assert_null(memory_get(&s->memory, KIND_PORTAL_API, "wso2", id));
	assert_int_equal(catalog_identities(s->portal.catalog)->n, 0);
}

static void subscription_that_ends_while_the_api_is_absent_loses_its_keys(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", id);
	const struct subscriber bob = subscriber_new(s, "bob", id);
	const struct json *keys[] = { key_new(s, ann), key_new(s, bob) };

	document_delete(s, "prod", "pay");
	subscription_act(s, "block", ann);
	assert_int_equal(subscription_ask(s, "DELETE", bob).status, 200);
	assert_true(is_revoked(s, keys[0]));
	assert_true(is_revoked(s, keys[1]));
	as("ann", ROLE_SUBSCRIBER);
	assert_int_equal(subscription_ask(s, "DELETE", ann).status, 403);
}

static void damaged_identity_is_an_error_and_opens_nothing(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "v1", ""));

	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},'data':{'documents':'['}}",
		       identity_config_map(s->a, "prod/pay")));
	assert_int_equal(maintain(s, &s->portal), 500);
	assert_string_equal(opens(s, ann), "nothing");
}

static void many_subscribers_lose_their_keys_in_batches(void **state)
{
	enum {
		SUBSCRIBERS = 210
	};
	struct scene *s = *state;
	struct txn t = { .arena = s->a,
		.portal = &s->portal,
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };
	const struct json *keys[SUBSCRIBERS];

	documents_write(s, "aA1", false);
	for (int i = 0; i < SUBSCRIBERS; i++)
		keys[i] = key_new(
			s, subscriber_new(s, arena_printf(s->a, "u%d", i), id_at(s, "prod", "/a")));
	documents_write(s, "aA2", false);
	document_put(s, "prod", "pay.2", "'title':'A','version':'1','context':'/b'");
	txn_run(&t, identity_maintain, &s->kube);
	assert_int_equal(t.response.status, 202);
	assert_in_range(t.reads.n, 1, SUBSCRIBERS / 2);
	for (int i = 0; i < SUBSCRIBERS; i++)
		assert_true(is_revoked(s, keys[i]));
}

static void another_api_inherits_nothing_even_if_the_portal_missed_the_deletion(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", id);

	assert_int_equal(site(s, "PATCH", id, "/settings", HR_ONLY).status, 200);
	documents_write(s, "xX1", false);
	assert_true(outsider_sees(s, id_at(s, "prod", "/x")));
	assert_string_equal(opens(s, ann), "nothing");
	assert_false(name_opens(s, "/x", "Payroll", "v1"));
	assert_string_equal(deploy(s, "prod", "v1", ""), id);
}

static void namespace_is_shown_only_beside_a_visible_namesake(void **state)
{
	struct scene *s = *state;
	const char *prod = deploy(s, "prod", "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", prod);
	const char *const paths[] = { "apis", arena_printf(s->a, "apis/%s", prod),
		arena_printf(s->a, "applications/%s", ann.application) };

	as("ann", ROLE_SUBSCRIBER);
	for (int is_visible = 0; is_visible < 2; is_visible++) {
		deploy(s, "staging", "v1", is_visible ? "" : ",'visibility':'roles'");
		for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
			const char *text = ask(
				s, "GET", arena_printf(s->a, "/api/portal/v1/%s", paths[i]), NULL)
						   .text;

			assert_int_equal(strstr(text, "\"prod\"") != NULL, is_visible);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(documents_are_matched_by_base_path_and_title),
		SCENE_TEST(keys_end_when_another_document_takes_their_title_and_version),
		SCENE_TEST(names_that_had_ended_before_the_upgrade_stay_ended),
		SCENE_TEST(key_outlasts_hundreds_of_releases_while_unused_names_go),
		SCENE_TEST(block_reaches_the_pods_that_still_serve_an_abandoned_path),
		SCENE_TEST(late_calls_are_billed_to_their_document),
		SCENE_TEST(replica_that_lags_undoes_nothing),
		SCENE_TEST(restrictions_and_blocks_outlast_the_api),
		SCENE_TEST(absent_api_is_forgotten_once_nobody_subscribes),
		SCENE_TEST(subscription_that_ends_while_the_api_is_absent_loses_its_keys),
		SCENE_TEST(damaged_identity_is_an_error_and_opens_nothing),
		SCENE_TEST(many_subscribers_lose_their_keys_in_batches),
		SCENE_TEST(another_api_inherits_nothing_even_if_the_portal_missed_the_deletion),
		SCENE_TEST(namespace_is_shown_only_beside_a_visible_namesake),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
