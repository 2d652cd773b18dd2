/* `apictl check -A` lists the Securities that will refuse tokens which 0.10.0 accepts. */
#include "lib/base/arena.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

#define FINDING "error ChangedByUpgrade: Security shop/login: spec: "
#define JWT "'type':'JWT','issuer':'https://id.example',"
#define OAUTH "'type':'Oauth','credentials':'km',"
#define GITHUB "'type':'JWT','issuer':'https://token.actions.githubusercontent.com','audience':'a'"
#define PORTAL "'type':'JWT','issuer':'https://portal.example/oauth2/token'"
#define PORTAL_KEYS "https://portal.example/oauth2/jwks"

static struct served *served_with_portal(struct arena *a)
{
	struct served *s = served_new(a);

	served_configure(s, "portal",
		"{'issuer':'https://portal.example/oauth2/token','audience':'a','jwksURL':'" PORTAL_KEYS
		"'}");
	return s;
}

static void a_security_is_listed_until_it_has_its_remedy(void **state UNUSED)
{
	static const struct {
		const char *spec;
		const char *finding; /* NULL if there is none */
	} cases[] = {
		{ JWT "'claims':{'hd':['a']}", "has no audience, and its claims name no client" },
		{ JWT "'claims':{'hd':['a']},'audience':'*'", NULL },
		{ JWT "'claims':{'hd':['a'],'azp':['b']}", NULL },
		{ JWT "'claims':{'hd':['a']},'validateSubscription':true", NULL },
		{ JWT "'claims':{'role':['a']},'sharedKey':{'secret':'env','entry':'KEY'}", NULL },
		{ JWT "'claims':{}", NULL },
		{ OAUTH "'introspectionUrl':'https://km.example'", "has no audience, so tokens" },
		{ OAUTH "'introspectionUrl':'https://km.example','audience':'*'", NULL },
		{ OAUTH "'endpoint':'https://km.example','external':false", NULL },
		{ OAUTH "'endpoint':'https://portal.example'", NULL },
		{ GITHUB ",'claims':{'ref':['main']}",
			"after the upgrade, its tokens will get 401" },
		{ GITHUB ",'claims':{'repository':['acme/shop']}", NULL },
		{ PORTAL ",'jwksURL':'" PORTAL_KEYS "'", "the portal's tokens will get 403" },
		{ PORTAL, "the portal's tokens will get 403" },
		{ PORTAL ",'validateSubscription':true", NULL },
		{ PORTAL ",'certificate':'sample'", NULL },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_with_portal(a);

		served_put(s, "Security", "login", arena_printf(a, "'spec':{%s}", cases[i].spec));
		if (cases[i].finding)
			review_assert_has(s, arena_printf(a, FINDING "%s", cases[i].finding));
		else
			review_assert_lacks(s, FINDING);
	}
}

static void the_default_security_has_always_checked_the_portals_tokens(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_portal(a);

	memory_put(&s->memory,
		"{'kind':'Security','metadata':{'namespace':'wso2-system','name':'default-security-jwt'},"
		"'spec':{" PORTAL ",'jwksURL':'" PORTAL_KEYS "'}}");
	review_assert_lacks(s, "ChangedByUpgrade: Security");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_security_is_listed_until_it_has_its_remedy),
		cmocka_unit_test(the_default_security_has_always_checked_the_portals_tokens),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
