/* What api-svc gives a gateway for the portal's live list. */
#include "gateway/core/auth/revoked.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static struct served *api_with_portal(struct arena *a)
{
	struct served *s = served_new(a);

	served_configure(s, "portal",
		"{'issuer':'https://portal/oauth2/token','audience':'gateway',"
		"'jwksURL':'https://portal/oauth2/jwks','liveURL':'https://portal/gateway/live'}");
	served_settle(s);
	return s;
}

static const char *probe_path(struct served *s, const char *probe)
{
	const struct json *containers = json_path(served_template(s), "spec", "containers", NULL);

	return json_str(json_path(json_at(containers, 0), probe, "httpGet", "path", NULL));
}

static void only_the_readiness_probe_waits_for_the_list(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_portal(a);

	assert_string_equal(probe_path(s, "startupProbe"), "/health/?live");
	assert_string_equal(probe_path(s, "livenessProbe"), "/health/?live");
	assert_string_equal(probe_path(s, "readinessProbe"), "/health");
}

static void keys_are_renewed_for_their_mark(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_portal(a);

	served_configure(s, "portal", "{'jwks':'{\\\"keys\\\":[{\\\"kid\\\":\\\"one\\\"}]}'}");
	served_settle(s);
	served_configure(s, "portal",
		"{'jwks':'{\\\"keys\\\":[{\\\"kid\\\":\\\"one\\\"},{\\\"apim_api_keys\\\":true}]}'}");
	served_settle(s);
	assert_non_null(strstr(json_text(a, served_template(s)), "apim_api_keys"));
}

static const char *mounted_blocks(struct served *s, bool is_member)
{
	const char *secret = is_member ? "team.access-0" : "store-deny-lists";

	return data_entry(s->arena, served_get(s, KIND_SECRET, secret), PORTAL_BLOCKS_FILE, NULL);
}

static void pods_mount_their_own_blocks_even_while_the_api_is_invalid(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = is_member ? sharing_with_member(a) : sharing_new(a);
		const char *source = portal_status_name(a, "shop", "store");

		sharing_settle(s);
		const struct json *volumes = json_dup(a, served_status(s, "volumes"));

		served_spec(s, SHARING_TYPO);
		served_configure(s, "portal", "{'statusNamespace':'wso2-system'}");
		served_configure(s, source, "{'" PORTAL_BLOCKS_FILE "':'ours'}");
		sharing_settle(s);
		assert_non_null(mounted_blocks(s, is_member));
		assert_string_equal(
			mounted_blocks(s, is_member), is_member ? "# store\nours" : "ours");
		assert_true(json_equal(volumes, served_status(s, "volumes")));
		served_configure(s, source, "{'" PORTAL_BLOCKS_FILE "':null}");
		sharing_settle(s);
		assert_null(mounted_blocks(s, is_member));
	}
}

/* Lets the portal announce that a member's documents at /1 to /N are blocked. */
static void documents_block(struct served *s, const char *name, int n)
{
	struct arena *a = s->arena;
	const char *api = arena_printf(a, "shop/%s", name);
	struct str lines;

	str_init(&lines, a, SIZE_MAX);
	for (int i = 1; i <= n; i++)
		str_addf(&lines, "document:%s 0123456789abcdef blocked\\n",
			revoked_alias(api, arena_printf(a, "/%d", i)).text);
	served_configure(s, "portal", "{'statusNamespace':'wso2-system'}");
	served_configure(s, portal_status_name(a, "shop", name),
		arena_printf(a, "{'" PORTAL_BLOCKS_FILE "':'%s'}", lines.ptr));
}

static bool new_pod_refuses(struct served *s, const char *api, const char *base_path)
{
	const char *file = mounted_blocks(s, true);

	return file &&
	       revoked_document(revoked_read_live(s->arena, file, strlen(file), api), base_path)
		       .is_blocked;
}

static void too_many_blocks_of_a_member_open_nothing_and_spare_the_others(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "till", "/till");
	sharing_add_member(s, "yard", "/yard");
	documents_block(s, "store", 1000);
	documents_block(s, "till", 1000);
	documents_block(s, "yard", 1);
	sharing_settle(s);
	assert_true(new_pod_refuses(s, "shop/store", "/1000"));
	assert_true(new_pod_refuses(s, "shop/till", "/1000"));
	assert_true(new_pod_refuses(s, "shop/yard", "/1"));
	assert_false(new_pod_refuses(s, "shop/yard", "/2"));
}

static void a_member_keeps_its_blocks_while_its_secret_is_missing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "till", "/till");
	documents_block(s, "store", 1);
	documents_block(s, "till", 1);
	sharing_settle(s);
	const char *before = mounted_blocks(s, true);

	memory_delete(&s->memory, KIND_SECRET, "shop", "store-deny-lists");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	assert_true(new_pod_refuses(s, "shop/store", "/1"));
	assert_string_equal(mounted_blocks(s, true), before);
}

static void the_state_for_kubectl_includes_a_publishers_change(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "portal", "{'statusNamespace':'wso2-system'}");
	served_spec(s, "{'basePath':'/a','portal':{'state':'DEPRECATED'}}");
	served_settle(s);
	assert_string_equal(json_get_str(served_status(s, "portal"), "state"), "DEPRECATED");
	served_configure(s, portal_status_name(a, "shop", "store"),
		json_text(a, json_format(a, "{'overrides':%s}",
				     "[{\"basePath\":\"/a\",\"state\":\"RETIRED\"}]")));
	served_settle(s);
	assert_string_equal(json_get_str(served_status(s, "portal"), "state"), "RETIRED");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_readiness_probe_waits_for_the_list),
		cmocka_unit_test(keys_are_renewed_for_their_mark),
		cmocka_unit_test(pods_mount_their_own_blocks_even_while_the_api_is_invalid),
		cmocka_unit_test(too_many_blocks_of_a_member_open_nothing_and_spare_the_others),
		cmocka_unit_test(a_member_keeps_its_blocks_while_its_secret_is_missing),
		cmocka_unit_test(the_state_for_kubectl_includes_a_publishers_change),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
