/* A SharedGateway packs each Security once, and takes access away even when it is full. */
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/scheduler.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

/* Writes a Security with n consumers of 10 KiB, named c<first> and so on. */
static void consumers_put(
	struct served *s, const char *security, int first, int n, const char *denied)
{
	struct arena *a = s->arena;
	const char *padding = arena_printf(a, "%010150d", 0);
	struct json *consumers = json_array(a);

	for (int i = first; i < first + n; i++)
		json_add(consumers,
			json_format(a, "{'name':%s,'keySha256':['00'],'claims':{'note':%s}}",
				arena_printf(a, "c%03d", i), padding));
	const char *text = json_text(a,
		json_format(a,
			"{'type':'apikey','entries':[{'key':'00'}],'consumers':%j,'deny':[{'claim':'sub','values':[%s]}]}",
			consumers, denied));

	served_put(s, "Secret", arena_printf(a, "%s-security", security),
		arena_printf(
			a, "'data':{'security.json':'%s'}", base64_encode(a, text, strlen(text))));
}

/* Returns the number of packs in which the file contains the text. */
static int packs_count(struct served *s, const char *file, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	int n = 0;

	for (int i = 0; i < 4; i++) {
		const char *found = data_entry(a,
			served_get(s, KIND_SECRET, arena_printf(a, "team.access-%d", i)), file,
			NULL);

		n += found && strstr(found, text);
	}
	return n;
}

static void gateway_reconcile(struct served *s, int times)
{
	for (int i = 0; i < times; i++) {
		s->memory.now_ms += 2000;
		sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	}
}

/* Returns a gateway whose member "store" uses the Security "keys". Four further members have the
 * Securities m0 to m3, or use "keys" too. */
static struct served *gateway_new(struct arena *a, bool all_use_keys)
{
	struct served *s = sharing_new(a);

	served_spec(s, "{'sharedGateway':'team'}");
	sharing_protect(s);
	consumers_put(s, "keys", 0, 2, "eve");
	for (int i = 0; i < 4; i++) {
		const char *name = arena_printf(a, "m%d", i);

		consumers_put(s, name, 0, 1, "eve");
		sharing_add_member(s, name, arena_printf(a, "/%s", name));
		served_put(s, "API", name,
			arena_printf(
				a, "'spec':{'security':['%s']}", all_use_keys ? "keys" : name));
	}
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

static void members_share_the_file_of_a_large_security(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = gateway_new(a, true);

	consumers_put(s, "keys", 0, 70, "eve");
	gateway_reconcile(s, 1);
	assert_int_equal(packs_count(s, "_keys.json", "c069"), 1);
	served_assert_has(s, served_get(s, KIND_SHARED_GATEWAY, "team"), "\"credentials\":19");
	served_assert_lacks(s, served_get(s, KIND_SHARED_GATEWAY, "team"), "-credentials-keys");
}

static void a_full_gateway_refuses_only_new_consumers(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = gateway_new(a, false);

	for (int i = 0; i < 4; i++)
		consumers_put(s, arena_printf(a, "m%d", i), 0, 85, "eve");
	gateway_reconcile(s, 3);
	consumers_put(s, "keys", 1, 10, arena_printf(a, "mallory%090000d", 0));
	gateway_reconcile(s, 1);
	assert_int_equal(packs_count(s, "_keys.json", "c000"), 0);
	assert_int_equal(packs_count(s, "_keys.json", "c001"), 1);
	assert_int_equal(packs_count(s, "_keys.json", "c002"), 0);
	assert_int_equal(packs_count(s, "_keys.json", "mallory"), 1);
	for (int i = 0; i < 4; i++)
		assert_int_equal(packs_count(s, arena_printf(a, "_m%d.json", i), "c084"), 1);
	served_reconcile(s);
	served_says(s, "Stalled", "SharedGatewayFull: Security \"keys\"");
	served_assert_has(s, served_get(s, KIND_SHARED_GATEWAY, "team"), "\"credentials\":100");
	memory_delete(&s->memory, KIND_API, "shop", "m0");
	gateway_reconcile(s, 3);
	sharing_assert_file(s, "team", "_keys.json", "c010");
	served_reconcile(s);
	served_says(s, "Stalled", "absent");
}

static void a_security_without_its_secret_keeps_its_file_even_if_the_packs_are_lost(
	void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = gateway_new(a, true);

	served_put(s, "Security", "keys", "'spec':{'type':'apiKey'}");
	memory_delete(&s->memory, KIND_SECRET, "shop", "keys-security");
	memory_delete(&s->memory, KIND_SECRET, "shop", "login-security");
	sharing_step(s);
	sharing_assert_file(s, "team", "_keys.json", "c001");
	for (int i = 0; i < 4; i++)
		memory_delete(
			&s->memory, KIND_SECRET, "shop", arena_printf(a, "team.access-%d", i));
	gateway_reconcile(s, 1);
	sharing_assert_file(s, "team", "_keys.json", "c001");
	sharing_assert_file(s, "team", "_login.json", "eve");
}

/* api-svc has 256 MiB, and an edit of the Security reconciles as many members at once as it may. */
static void the_members_of_5000_consumers_fit_into_api_svc(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = gateway_new(a, true);
	struct str list;

	str_init(&list, a, 1 << 20);
	for (int i = 0; i < 5000; i++)
		str_addf(&list, ",{'name':'partner-%d','keySha256':['%064d'],'scopes':['read']}", i,
			i);
	sharing_put_security(s, "keys",
		arena_printf(a, "{'type':'apikey','entries':[{'key':'00'}],'consumers':[%s]}",
			list.ptr + 1));
	const size_t member_bytes = sharing_reconcile(s, KIND_API, "store");
	const size_t gateway_bytes = sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");

	assert_in_range(gateway_bytes + (SCHEDULER_LANE + SCHEDULER_SLOW_LANE) * member_bytes, 1,
		128 << 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(members_share_the_file_of_a_large_security),
		cmocka_unit_test(a_full_gateway_refuses_only_new_consumers),
		cmocka_unit_test(
			a_security_without_its_secret_keeps_its_file_even_if_the_packs_are_lost),
		cmocka_unit_test(the_members_of_5000_consumers_fit_into_api_svc),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
