/* What condition KeyCompromised proposes, carried out as kubectl would. */
#include <stdlib.h>

#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/yaml/yaml.h"
#include "security-svc/compromised.h"
#include "security-svc/security.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define NS "wso2-system"
#define ISSUER "issuer: 'https://wso2apim:32001/oauth2/token'"

static const char portal[] =
	"kind: ConfigMap\n"
	"metadata: {name: portal, namespace: " NS "}\n"
	"data: {issuer: 'https://wso2apim:32001/oauth2/token', audience: gateway,\n"
	"  jwksURL: 'https://wso2apim.wso2:9443/oauth2/jwks'}\n";

/* As installed: the Security and the delivered certificate. */
static struct json *unconfigured(struct arena *a, const char *spec)
{
	const char *text = test_file(a, "deploy/controller-configs/default_security_cr.yaml", NULL);
	struct err err = { .msg = "" };
	struct json *all = yaml_parse_all(a, text, strlen(text), &err);
	const char *own = spec ? spec : "";

	assert_non_null(all);
	if (spec)
		json_set(a, (struct json *)(uintptr_t)json_first(all), "spec",
			yaml_parse(a, own, strlen(own), NULL, &err));
	return all;
}

/* Returns an installation that trusts the sample certificate. */
static struct json *installed(struct arena *a, const char *spec)
{
	struct json *all = unconfigured(a, spec);

	json_add(all,
		json_format(a,
			"{'kind':'ConfigMap','metadata':{'namespace':%s,'name':'controller-config'},'data':{'trustSampleCertificate':'true'}}",
			NS));
	return all;
}

static struct plan *reconciled(struct arena *a, const struct json *objects, bool with_portal)
{
	struct test_world *t = test_world_new(a);

	json_foreach (o, objects)
		test_world_add(t, json_text(a, o));
	if (with_portal)
		test_world_add(t, portal);
	test_world_root(t, KIND_SECURITY, NS, DEFAULT_SECURITY);
	return test_world_run(t, security_needs, security_reconcile);
}

static struct json *proposed(struct arena *a, const struct plan *p)
{
	const struct condition *c = plan_condition_get(p, COND_KEY_COMPROMISED);
	const char *begin = c ? strstr(c->message, "-p '") : NULL;
	struct err err;

	assert_non_null(begin);
	begin += strlen("-p '");
	return json_parse(a, begin, strcspn(begin, "'"), &err);
}

/* RFC 6902, as far as it is used. */
static void carry_out(struct arena *a, struct json *object, const struct json *patch)
{
	json_foreach (op, patch) {
		char *path = arena_dup(a, json_get_str(op, "path"));
		char *field = strrchr(path, '/');
		struct json *at = object;
		char *rest = NULL;

		*field++ = '\0';
		for (char *step = strtok_r(path, "/", &rest); step;
			step = strtok_r(NULL, "/", &rest))
			at = (struct json *)(uintptr_t)(json_is_array(at)
								? json_at(at,
									  strtoul(step, NULL, 10))
								: json_get(at, step));
		assert_non_null(at);
		if (str_eq(json_get_str(op, "op"), "remove"))
			json_remove(at, field);
		else
			json_set(a, at, field, json_dup(a, json_get(op, "value")));
	}
}

static const char *policy(struct arena *a, const struct plan *p)
{
	size_t n;

	vec_foreach (const struct plan_apply *, x, &p->applies)
		if (str_eq(json_get_str(x->body, "kind"), "Secret") &&
			data_entry(a, x->body, SECURITY_POLICY_KEY, &n))
			return data_entry(a, x->body, SECURITY_POLICY_KEY, &n);
	return "";
}

static void only_the_portal_is_left(struct arena *a, const char *spec)
{
	struct json *objects = installed(a, spec);
	struct plan *p = reconciled(a, objects, true);

	assert_non_null(strstr(policy(a, p), "BEGIN PUBLIC KEY"));
	carry_out(a, (struct json *)(uintptr_t)json_first(objects), proposed(a, p));
	p = reconciled(a, objects, true);
	assert_null(plan_condition_get(p, COND_KEY_COMPROMISED));
	assert_string_equal(test_condition(p, COND_READY), "True Ready");
	assert_string_equal(policy(a, p),
		"{\"entries\":[{\"audience\":\"gateway\",\"issuer\":\"https://wso2apim:32001/oauth2/token\","
		"\"jwksURL\":\"https://wso2apim.wso2:9443/oauth2/jwks\",\"keys\":[],"
		"\"validateSubscription\":true}],\"type\":\"jwt\"}");
}

static void the_command_leaves_the_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	only_the_portal_is_left(a, NULL);
	only_the_portal_is_left(a,
		"{type: JWT, securityConfig: [{" ISSUER ", certificate: wso2am300-secret},\n"
		"  {" ISSUER ", audience: other, certificate: wso2am300-secret}]}");
}

static void another_issuer_is_not_replaced_by_the_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *objects = installed(
		a, "{type: JWT, issuer: 'https://partner.example', certificate: wso2am300-secret}");
	struct plan *p = reconciled(a, objects, true);

	assert_string_equal(json_text(a, proposed(a, p)),
		"[{\"op\":\"replace\",\"path\":\"/spec\",\"value\":{\"type\":\"JWT\",\"securityConfig\":"
		"[{\"issuer\":\"https://partner.example\",\"jwksURL\":\"URL\"}]}}]");
}

static void the_command_keeps_the_rules_on_callers(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *objects = installed(a,
		"{type: JWT, " ISSUER ", certificate: wso2am300-secret, claims: {azp: [shop]},\n"
		"  deny: [{claim: sub, values: [mallory]}]}");
	const char *after;

	carry_out(a, (struct json *)(uintptr_t)json_first(objects),
		proposed(a, reconciled(a, objects, true)));
	after = policy(a, reconciled(a, objects, true));
	assert_non_null(strstr(after, "mallory"));
	assert_non_null(strstr(after, "\"claims\":{\"azp\":[\"shop\"]}"));
}

static void a_name_does_not_end_the_quotes_of_the_command(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *objects =
		installed(a, "{type: JWT, issuer: \"i'; echo 'x\", certificate: wso2am300-secret}");
	struct plan *p = reconciled(a, objects, true);
	const char *message = plan_condition_get(p, COND_KEY_COMPROMISED)->message;
	const char *begin = strstr(message, "-p '") + strlen("-p '");

	assert_string_equal(strchr(begin, '\''), "'");
	assert_non_null(strstr(json_text(a, proposed(a, p)), "\"i'; echo 'x\""));
}

/* Who runs the line as it is printed loses nothing. */
static void a_command_without_an_address_changes_no_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *objects = installed(a, NULL);

	carry_out(a, (struct json *)(uintptr_t)json_first(objects),
		proposed(a, reconciled(a, objects, false)));
	assert_string_equal(policy(a, reconciled(a, objects, false)), "");
}

/* Scripts read the first conditions and the last one by their place. */
static void the_released_conditions_stay_as_they_were(void **state UNUSED)
{
	static const char *const expected[] = { COND_ACCEPTED, COND_RESOLVED_REFS,
		COND_CERTIFICATES_VALID, COND_KEY_COMPROMISED, COND_READY };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = reconciled(a, installed(a, NULL), false);

	assert_int_equal(p->conditions.n, ARRAY_LEN(expected));
	vec_foreach (const struct condition *, c, &p->conditions) {
		assert_string_equal(c->type, expected[c_i]);
		assert_string_equal(c->status, "True");
	}
	vec_foreach (const struct plan_event *, e, &p->events)
		assert_string_equal(e->type, "Normal");
}

static struct json *newly_installed(struct arena *a)
{
	const char *text = test_file(a, "deploy/controller-configs/controller_conf.yaml", NULL);
	struct err err = { .msg = "" };
	struct json *all = unconfigured(a, NULL);

	json_foreach (map, yaml_parse_all(a, text, strlen(text), &err))
		if (json_is_object(map))
			json_add(all, json_dup(a, map));
	return all;
}

static void a_new_installation_trusts_only_the_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = reconciled(a, newly_installed(a), true);

	assert_null(strstr(policy(a, p), "BEGIN PUBLIC KEY"));
	assert_non_null(strstr(policy(a, p), "/oauth2/jwks"));
	assert_null(plan_condition_get(p, COND_KEY_COMPROMISED));
	assert_non_null(strstr(
		plan_condition_get(p, COND_RESOLVED_REFS)->message, "trustSampleCertificate"));
	p = reconciled(a, newly_installed(a), false);
	assert_string_equal(test_condition(p, COND_READY), "True Ready");
	assert_string_equal(policy(a, p), "{\"entries\":[],\"type\":\"jwt\"}");
}

static void an_installation_without_the_key_ignores_the_sample(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct plan *p = reconciled(a, unconfigured(a, NULL), false);

	assert_string_equal(policy(a, p), "{\"entries\":[],\"type\":\"jwt\"}");
}

static void a_new_installation_reports_a_missing_certificate_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *objects = newly_installed(a);
	struct plan *p;

	json_set_str(a, json_sub(a, (struct json *)(uintptr_t)json_first(objects), "spec"),
		"certificate", "absent");
	p = reconciled(a, objects, true);
	assert_string_equal(plan_condition_get(p, COND_RESOLVED_REFS)->message,
		"Secret \"absent\" in namespace \"" NS "\" not found");
	assert_string_equal(policy(a, p), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_command_leaves_the_portal),
		cmocka_unit_test(another_issuer_is_not_replaced_by_the_portal),
		cmocka_unit_test(the_command_keeps_the_rules_on_callers),
		cmocka_unit_test(a_name_does_not_end_the_quotes_of_the_command),
		cmocka_unit_test(a_command_without_an_address_changes_no_gateway),
		cmocka_unit_test(the_released_conditions_stay_as_they_were),
		cmocka_unit_test(a_new_installation_trusts_only_the_portal),
		cmocka_unit_test(an_installation_without_the_key_ignores_the_sample),
		cmocka_unit_test(a_new_installation_reports_a_missing_certificate_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
