/* Taking access away reaches running pods whatever is wrong with the API, or the status says so. */
#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define ISSUER(more) "'type':'jwt','entries':[{'issuer':'i','jwksURL':'https://keys'" more "}]"
#define JWT "{" ISSUER("") "}"
#define DENYING "{" ISSUER("") ",'deny':[{'claim':'sub','values':['mallory']}]}"
#define CONSUMERS(list) "{'type':'apikey','entries':[],'consumers':[" list "]}"

static void security_set(struct served *s, const char *name, const char *policy)
{
	const char *text = json_text(s->arena, json_format(s->arena, policy));

	served_put(s, "Secret", arena_printf(s->arena, "%s-security", name),
		arena_printf(s->arena, "'data':{'security.json':'%s'}",
			base64_encode(s->arena, text, strlen(text))));
}

static struct served *running(struct arena *a, const char *policy, const char *spec)
{
	struct served *s = served_new(a);

	served_document(s, "v1", "security: [staff: []]");
	served_spec(s, spec);
	security_set(s, "staff", policy);
	served_settle(s);
	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'apiVersion':'v1','kind':'Pod','metadata':{'namespace':'shop','name':'p','labels':%j},'spec':{'volumes':[%j]}}",
				json_path(served_template(s), "metadata", "labels", NULL),
				pod_member(
					served_template(s), "volumes", POD_CREDENTIALS_VOLUME))));
	served_says(s, "Ready", "True");
	return s;
}

static bool secret_has(struct served *s, const char *secret, const char *entry, const char *text)
{
	const char *found = data_entry(s->arena, served_get(s, KIND_SECRET, secret), entry, NULL);

	return found && strstr(found, text);
}

static bool pod_is_refreshed(struct served *s)
{
	return meta_annotation(served_get(s, KIND_POD, "p"), "apim.wso2.com/refresh") != NULL;
}

static bool apply_but_deployments(
	void *self, struct arena *a, struct kube_apply *applies, size_t n, struct err *err)
{
	for (size_t i = 0; i < n; i++)
		if (ref_of(applies[i].body).kind == KIND_DEPLOYMENT)
			return err_set(err, ERR_DENIED, "denied by a policy");
	return memory_kube(self).apply(self, a, applies, n, err);
}

static void field_break(struct served *s)
{
	served_spec(s, "{'environmentVariables':['wrong']}");
}

static void document_break(struct served *s)
{
	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'{'}");
}

static void security_misspell(struct served *s)
{
	served_document(s, "v1", "security: [stuff: []]");
}

static void deployment_refuse(struct served *s)
{
	s->rt.kube.apply = apply_but_deployments;
	served_spec(s, "{'environmentVariables':['A=b']}");
}

static void (*const mistakes[])(
	struct served *s) = { field_break, document_break, security_misspell, deployment_refuse };

static void the_first_deny_replaces_no_pod(void **state)
{
	struct served *s = running(*state, JWT, "{}");
	const struct json *before = json_dup(*state, served_template(s));

	security_set(s, "staff", DENYING);
	served_reconcile(s);
	assert_true(secret_has(s, "store-deny-lists", "staff.json", "mallory"));
	assert_true(pod_is_refreshed(s));
	assert_true(json_equal(before, served_template(s)));
	assert_false(secret_has(s, ref_of(served_stage_secret(s)).name, "candidate", "mallory"));
	served_says(s, "AccessEnforced", "absent");
}

static void a_deny_reaches_the_pods_during_an_invalid_edit(void **state)
{
	for (size_t i = 0; i < ARRAY_LEN(mistakes); i++) {
		struct served *s = running(*state, JWT, "{}");

		mistakes[i](s);
		served_reconcile(s);
		served_says(s, "Ready", "False");
		security_set(s, "staff", DENYING);
		served_reconcile_after(s, 1);
		assert_true(secret_has(s, "store-deny-lists", "staff.json", "mallory"));
		assert_true(pod_is_refreshed(s));
	}
}

static void a_deny_reaches_the_pods_that_cannot_get_a_new_shared_key(void **state)
{
	struct served *s = running(*state, JWT, "{}");

	document_break(s);
	security_set(s, "staff",
		"{'type':'jwt','entries':[{'issuer':'i','jwksURL':'https://keys'},{'sharedKey':'env/KEY','key':'c2VjcmV0'}],"
		"'deny':[{'claim':'sub','values':['mallory']}]}");
	served_reconcile(s);
	served_says(s, "Accepted", "False");
	assert_true(secret_has(s, "store-deny-lists", "staff.json", "mallory"));
	assert_false(secret_has(s, "store-deny-lists", "staff.json", "c2VjcmV0"));
}

static void a_consumer_is_removed_during_an_invalid_edit(void **state)
{
	for (size_t i = 0; i < ARRAY_LEN(mistakes); i++) {
		struct served *s = running(*state, CONSUMERS("{'name':'job'}"), "{}");

		mistakes[i](s);
		served_reconcile(s);
		security_set(s, "staff", CONSUMERS(""));
		served_reconcile_after(s, 1);
		assert_true(secret_has(
			s, "store-credentials-staff", "security.json", "\"consumers\":[]"));
		assert_true(pod_is_refreshed(s));
	}
}

static void a_list_stays_until_no_pod_uses_its_security(void **state)
{
	struct served *s = running(*state, DENYING, "{}");

	memory_delete(&s->memory, KIND_POD, "shop", "p");
	memory_delete(&s->memory, KIND_SECRET, "shop", "staff-security");
	served_settle(s);
	assert_true(secret_has(s, "store-deny-lists", "staff.json", "mallory"));
	security_set(s, "next", JWT);
	served_document(s, "v2", "security: [next: []]");
	served_reconcile(s);
	assert_true(secret_has(s, "store-deny-lists", "staff.json", "mallory"));
	served_settle(s);
	assert_false(secret_has(s, "store-deny-lists", "staff.json", ""));
	assert_true(secret_has(s, "store-deny-lists", "next.json", "jwt"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(the_first_deny_replaces_no_pod),
		WITH_ARENA(a_deny_reaches_the_pods_during_an_invalid_edit),
		WITH_ARENA(a_deny_reaches_the_pods_that_cannot_get_a_new_shared_key),
		WITH_ARENA(a_consumer_is_removed_during_an_invalid_edit),
		WITH_ARENA(a_list_stays_until_no_pod_uses_its_security),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
