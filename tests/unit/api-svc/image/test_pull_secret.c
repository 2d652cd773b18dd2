#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define COPY "docker-registry-credentials"
#define BUILD_NAMESPACE "{'buildNamespace':'builds'}"

static void source_put(struct served *s, const char *name, const char *password)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'%s'},'data':{'username':'dQ==','password':'%s'}}",
			name, base64_encode(s->arena, password, strlen(password))));
}

/* Writes the push password to the namespace, as builder-svc does without buildNamespace. */
static void push_copy_put(struct served *s)
{
	memory_put(&s->memory, "{'kind':'Secret','metadata':{'namespace':'shop','name':'" COPY "',"
			       "'labels':{'" LABEL_PART_OF "':'" PART_OF
			       "'}},'data':{'.dockerconfigjson':'e30='}}");
}

static void assert_password(struct served *s, const char *password)
{
	const char *login = arena_printf(s->arena, "u:%s", password);
	const char *config =
		data_entry(s->arena, served_get(s, KIND_SECRET, COPY), ".dockerconfigjson", NULL);

	assert_non_null(config);
	assert_non_null(strstr(config, base64_encode(s->arena, login, strlen(login))));
}

static struct served *served_with_password(struct arena *a, const char *spec)
{
	struct served *s = served_new(a);

	served_configure(s, "controller-config", BUILD_NAMESPACE);
	source_put(s, "docker-secret", "push");
	source_put(s, "docker-pull-secret", "old");
	served_spec(s, spec);
	served_settle(s);
	assert_password(s, "old");
	served_assert_has(s, served_template(s), COPY);
	return s;
}

static void a_new_password_arrives_without_a_rollout(void **state UNUSED)
{
	static const char *const specs[] = { "{}", "{'image':'reg:5000/gw/test.store:1'}" };

	for (size_t i = 0; i < ARRAY_LEN(specs); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_with_password(a, specs[i]);

		served_assert_has(s, served_status(s, "dependencies"), "docker-pull-secret");
		source_put(s, "docker-pull-secret", "new");
		served_reconcile(s);
		assert_password(s, "new");
		assert_int_equal(meta_generation(served_get(s, KIND_DEPLOYMENT, "store")), 1);
	}
}

static void a_rollback_gives_a_promoted_image_no_push_password_or_credentials(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *digest = arena_printf(a, "sha256:%064d", 1);

	source_put(s, "docker-secret", "push");
	push_copy_put(s);
	served_settle(s);
	served_assert_has(s, served_template(s), COPY);
	served_spec(s, arena_printf(a, "{'image':'other.example/store:1@%s'}", digest));
	served_settle(s);
	served_assert_lacks(s, served_template(s), COPY);
	served_spec(s, arena_printf(a, "{'image':null,'rollbackTo':'%s'}", digest));
	served_settle(s);
	served_says(s, "RolledBack", "True");
	served_assert_has(s, served_template(s), digest);
	served_assert_lacks(s, served_template(s), COPY);
	served_configure(
		s, "controller-config", "{'tenantIsolation':'true','imagesWithCredentials':'own'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "tenantIsolation refuses other.example/store:1");
}

static void an_invalid_api_gets_a_new_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_password(a, "{}");

	served_spec(s, SHARING_TYPO);
	source_put(s, "docker-pull-secret", "new");
	served_reconcile(s);
	assert_password(s, "new");
}

static void a_shared_gateway_without_members_gets_each_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	s->rt.env =
		json_format(a, "{'TOOLKIT_IMAGE':'t:1','RUNTIME_IMAGE':'reg:5000/gw/gateway:1'}");
	served_configure(s, "controller-config", BUILD_NAMESPACE);
	source_put(s, "docker-pull-secret", "old");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	served_assert_has(s, served_get(s, KIND_DEPLOYMENT, "team"), COPY);
	source_put(s, "docker-pull-secret", "new");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	assert_password(s, "new");
	assert_int_equal(meta_generation(served_get(s, KIND_DEPLOYMENT, "team")), 1);
}

/* Administrators often replace a Secret by deleting and creating it. */
static void only_an_empty_source_removes_the_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_password(a, "{}");

	memory_delete(&s->memory, KIND_SECRET, "wso2-system", "docker-pull-secret");
	served_settle(s);
	assert_password(s, "old");
	assert_int_equal(meta_generation(served_get(s, KIND_DEPLOYMENT, "store")), 1);
	memory_put(&s->memory,
		"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'docker-pull-secret'}}");
	served_settle(s);
	assert_null(served_get(s, KIND_SECRET, COPY));
	served_assert_lacks(s, served_template(s), COPY);
}

static void the_push_password_is_renewed_only_where_a_build_has_left_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	source_put(s, "docker-secret", "push");
	served_settle(s);
	assert_null(served_get(s, KIND_SECRET, COPY));
	push_copy_put(s);
	served_reconcile(s);
	assert_password(s, "push");
}

static void a_build_namespace_removes_or_replaces_the_push_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	push_copy_put(s);
	served_configure(s, "controller-config", BUILD_NAMESPACE);
	served_reconcile(s);
	assert_null(served_get(s, KIND_SECRET, COPY));
	push_copy_put(s);
	source_put(s, "docker-pull-secret", "pull");
	served_reconcile(s);
	assert_password(s, "pull");
}

static void a_secret_of_the_team_is_never_changed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_put(s, "Secret", COPY, "'data':{'.dockerconfigjson':'e30='}");
	served_configure(s, "controller-config", BUILD_NAMESPACE);
	source_put(s, "docker-pull-secret", "pull");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_assert_has(s, served_get(s, KIND_SECRET, COPY), "e30=");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_password_arrives_without_a_rollout),
		cmocka_unit_test(a_rollback_gives_a_promoted_image_no_push_password_or_credentials),
		cmocka_unit_test(an_invalid_api_gets_a_new_password),
		cmocka_unit_test(a_shared_gateway_without_members_gets_each_password),
		cmocka_unit_test(only_an_empty_source_removes_the_password),
		cmocka_unit_test(the_push_password_is_renewed_only_where_a_build_has_left_it),
		cmocka_unit_test(a_build_namespace_removes_or_replaces_the_push_password),
		cmocka_unit_test(a_secret_of_the_team_is_never_changed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
