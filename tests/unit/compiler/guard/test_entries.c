/* Each entry of a guard is kept, changed or lifted on its own, and the advised lines work. */
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define SCHEMES "users: {type: http, scheme: bearer}, cert: {type: mutualTLS}"
/* The tags t and u overlap at /y, and u has fewer operations. */
#define PATHS                                                                                      \
	"/w: {get: {tags: [t]}}, /x: {get: {tags: [t]}}, /y: {get: {tags: [t, u]}}, "              \
	"/z: {get: {tags: [u]}}"
#define RULES(rules) "security: [users], operations: [" rules "], "
#define ROUTES(routes) "routes: [" routes "]"
#define ALL(settings) "{match: '*', " settings "}, "
#define T(settings) "{match: 'tag:t', " settings "}, "
#define U(settings) "{match: 'tag:u', " settings "}, "
#define X(settings) "{match: GET /x, " settings "}, "
#define Y(settings) "{match: GET /y, " settings "}, "
#define WIDE(settings) "{path: /a/*, " settings "}, "
#define NARROW(settings) "{path: /a/b/*, " settings "}, "
#define BELOW(settings) "{match: /a/b/*, " settings "}, "

#define ADMIN "claims: {roles: [admin]}"
#define USER "claims: {roles: [user]}"
#define MFA "claims: {amr: [mfa]}"
#define BOTH "claims: {amr: [mfa], roles: [admin]}"
#define OFFICE "sourceRanges: {allow: [10.0.0.0/8]}"
#define BANNED "sourceRanges: {deny: [10.1.0.0/16]}"
#define OTHER_BAN "sourceRanges: {deny: [10.2.0.0/16]}"
#define ANYWHERE "sourceRanges: {allow: [0.0.0.0/0, '::/0']}"
#define REQUEST(rules) "headers: {request: {" rules "}}"

struct example {
	const char *fields;
	const char *message; /* "" if nothing is reported */
	const char *paths;
};

static void examples_check(const struct example *examples, size_t n, const char *paths)
{
	for (const struct example *e = examples; e < examples + n; e++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_inputs in =
			inputs_of(a, SCHEMES, e->paths ? e->paths : paths, e->fields);
		struct toolkit_diagnostics found = { 0 };
		const bool is_compiled = toolkit_compile(a, &in, &found) != NULL;

		assert_reported(a, &found, e->fields, e->message);
		if (is_compiled && *e->message)
			fail_msg("%s gets only a warning", e->fields);
	}
}

/* clang-format off */
static void a_narrower_rule_keeps_changes_or_lifts_each_entry(void **state UNUSED)
{
	static const struct example examples[] = {
		{ RULES(T(ADMIN) X(MFA)), .message =
		  "spec.operations[0].claims.roles: \"roles\" would not apply, because spec.operations[1].claims replaces it; "
		  "to keep it, write claims: {\"roles\":[\"admin\"],\"amr\":[\"mfa\"]} there; "
		  "to lift it, put a rule with the same match and claims: {} before that one" },
		{ RULES(T(ADMIN) X(BOTH)), .message = "" },
		{ RULES(T(ADMIN) X("claims: {}") X(MFA)), .message = "" },
		{ RULES(T(ADMIN) X(USER)), .message = "" },
		{ RULES(ALL("claims: {org: [a]}") T(ADMIN) X(MFA)), .message = "write claims: {\"org\":[\"a\"],\"roles\":[\"admin\"],\"amr\":[\"mfa\"]} there" },
		{ RULES(T(BOTH) X(USER)), .message = "\"amr\" would not apply" },
		{ RULES(T(ADMIN) X("claims: {roles: []}")), .message = "spec.operations[1].claims: " },
		{ RULES(T(ADMIN) X(MFA ", hidden: true")), .message = "" },
		{ RULES(T(ADMIN) X(MFA ", respond: {status: 410}")), .message = "" },
		{ RULES(T(OFFICE) X(BANNED)), .message =
		  "to keep it, write sourceRanges: {\"allow\":[\"10.0.0.0/8\"],\"deny\":[\"10.1.0.0/16\"]} there; "
		  "to lift it, write sourceRanges: {deny: [\"10.1.0.0/16\"], allow: [0.0.0.0/0, \"::/0\"]}" },
		{ RULES(T(OFFICE) X("sourceRanges: {deny: [10.1.0.0/16], allow: [0.0.0.0/0, '::/0']}")), .message = "" },
		{ RULES(T(OFFICE) X("sourceRanges: {deny: []}")), .message = "\"allow\" would not apply" },
		{ RULES(T(BANNED) X(OFFICE)), .message = "to lift it, write sourceRanges: {allow: [\"10.0.0.0/8\"], deny: []}" },
		{ RULES(T(BANNED) X("sourceRanges: {allow: [10.0.0.0/8], deny: []}")), .message = "" },
		{ RULES(T(BANNED) X("sourceRanges: {deny: []}") X(OFFICE)), .message = "" },
		{ RULES(T(BANNED) X(ANYWHERE)), .message = "" },
		{ RULES(T(BANNED) X(OTHER_BAN)), .message = "write sourceRanges: {\"deny\":[\"10.1.0.0/16\",\"10.2.0.0/16\"]} there" },
		{ RULES(T(BANNED) X("sourceRanges: {deny: [10.0.0.0/14]}")), .message = "" },
		{ RULES(T(BANNED) X("sourceRanges: {deny: []}") X(OTHER_BAN)), .message = "" },
		{ RULES(T("sourceRanges: {deny: ['::1']}") X("sourceRanges: {allow: [0.0.0.0/0, '::/64']}")), .message = "\"deny\" would not apply" },
		{ RULES(T(BANNED) T("sourceRanges: {deny: [10.2.0.0/16]}")), .message = "\"deny\" would not apply" },
		/* This list admits no address that the other one denies. */
		{ RULES(T(BANNED) X("sourceRanges: {allow: [192.0.2.0/24]}")), .message = "" },
		/* The API's own ranges apply in addition. */
		{ RULES(X(BANNED)) OFFICE, .message = "" },
		{ RULES(X(MFA)), "paths./x.get.x-apim-claims.roles: ", "/x: {get: {x-apim-claims: {roles: [admin]}}}" },
		{ RULES(X("claims: {}") X(MFA)), "", "/x: {get: {x-apim-claims: {roles: [admin]}}}" },
	};

	examples_check(examples, ARRAY_LEN(examples), PATHS);
}

static void a_wider_or_overlapping_rule_neither_changes_nor_lifts_an_entry(void **state UNUSED)
{
	static const struct example examples[] = {
		{ RULES(X(ADMIN) ALL(MFA)), .message = "add a last rule with match: \"GET /x\" and claims: {\"amr\":[\"mfa\"],\"roles\":[\"admin\"]}" },
		{ RULES(X(ADMIN) ALL(USER)), .message = "\"roles\" would not apply" },
		{ RULES(X(ADMIN) ALL("claims: {}")), .message = "\"roles\" would not apply" },
		{ RULES(X(ADMIN) ALL("claims: {}") X(MFA)), .message = "\"roles\" would not apply, because spec.operations[1]" },
		{ RULES(T(OFFICE) ALL(ANYWHERE)), .message = "\"allow\" would not apply" },
		/* A guard without entries counts, too, even if one operation gets it back. */
		{ RULES(T("hidden: true") ALL("hidden: false") X("hidden: true")), .message = "the wider rule spec.operations[1] replaces it" },
		{ RULES(T(ADMIN) U(USER)), .message = "\"roles\" would not apply" },
		{ RULES(T(ADMIN) U(MFA)), .message = "\"roles\" would not apply" },
		{ RULES(T(ADMIN) U(USER) Y(USER)), .message = "" },
		{ RULES(T(ADMIN) U(MFA) Y(BOTH)), .message = "" },
		/* The change is compared with the rule that makes it, and not with the last one. */
		{ RULES(T(ADMIN) X(USER) "{match: /x/*, claims: {roles: [user], amr: [mfa]}}"), .message = "" },
		{ RULES(X(REQUEST("fromClaims: {X-User: sub}")) T(REQUEST("set: {x_user: root}"))), .message = "\"X-User\" would not apply" },
		{ RULES(T(REQUEST("fromClaims: {X-User: sub}")) X(REQUEST("set: {X-User: root}"))), .message = "" },
		/* The line that lifts a ban keeps the allowed ranges. */
		{ RULES(T("sourceRanges: {allow: [10.0.0.0/8], deny: [10.1.0.0/16]}") U(OFFICE)), .message = "or write sourceRanges: {allow: [\"10.0.0.0/8\"], deny: []} in that rule" },
		{ RULES(ALL("claims: {}")), "or write claims: {} in that rule", "/x: {get: {x-apim-claims: {roles: [admin]}}}" },
	};

	examples_check(examples, ARRAY_LEN(examples), PATHS);
}

static void a_narrower_route_keeps_changes_or_lifts_each_entry(void **state UNUSED)
{
	static const struct example examples[] = {
		{ RULES("") ROUTES(WIDE(ADMIN) NARROW(MFA)), .message =
		  "spec.routes[1]: lacks the claim \"roles\" of the route /a/*, whose calls it takes; "
		  "add claims: {\"roles\":[\"admin\"],\"amr\":[\"mfa\"]} to this route, "
		  "or make it an exception with claims: {}, and restate its other entries in a later rule" },
		{ RULES("") ROUTES(WIDE(ADMIN) NARROW(BOTH)), .message = "" },
		{ RULES(BELOW(MFA)) ROUTES(WIDE(ADMIN) NARROW("claims: {}")), .message = "" },
		{ RULES(BELOW(MFA)) ROUTES(WIDE(ADMIN) NARROW("open: true")), .message = "[\"mfa\"]} to spec.operations[0], or" },
		{ RULES("") ROUTES(WIDE("claims: {a: [x], b: [x]}") NARROW("claims: {a: [y]}")), .message = "lacks the claim \"b\"" },
		{ RULES("") ROUTES(WIDE(ADMIN) NARROW(MFA ", backends: [{url: 'http://web'}]")), .message = "lacks the claim \"roles\"" },
		{ RULES(ALL(ADMIN)) ROUTES(WIDE(MFA)), .message = "to lift it, write claims: {}, and restate the other entries in a rule" },
		{ RULES(ALL(ADMIN) "{match: /a/*, " MFA "}") ROUTES(WIDE("claims: {}")), .message = "" },
		{ RULES("{match: 'DELETE /a/{id}', optional: true, " MFA "}") ROUTES(WIDE(ADMIN)), .message = "\"roles\" would not apply" },
		{ RULES("") ROUTES(WIDE(BANNED) NARROW(OFFICE)), .message =
		  "lacks the denied source ranges of the route /a/*, whose calls it takes; "
		  "add sourceRanges: {\"deny\":[\"10.1.0.0/16\"],\"allow\":[\"10.0.0.0/8\"]} to this route, "
		  "or make it an exception with sourceRanges: {allow: [\"10.0.0.0/8\"], deny: []}" },
		{ RULES("") ROUTES(WIDE(BANNED) NARROW("sourceRanges: {allow: [10.0.0.0/8], deny: []}")), .message = "" },
		{ RULES("") ROUTES(WIDE(BANNED) NARROW(OTHER_BAN)), .message = "add sourceRanges: {\"deny\":[\"10.1.0.0/16\",\"10.2.0.0/16\"]} to this route" },
		{ RULES("") ROUTES(WIDE(BANNED) NARROW(OTHER_BAN ", backends: [{url: 'http://web'}]")), .message = "lacks the denied source ranges" },
		{ RULES(ALL(BANNED)) ROUTES(WIDE(OTHER_BAN)), .message = "\"deny\" would not apply" },
		{ RULES(BELOW(OTHER_BAN)) ROUTES(WIDE(BANNED) NARROW("sourceRanges: {deny: []}")), .message = "" },
		{ RULES("") ROUTES(WIDE(REQUEST("remove: [X-Admin]")) NARROW(REQUEST("remove: [Cookie]"))), .message =
		  "add headers: {request: {\"remove\":[\"X-Admin\",\"Cookie\"]}} to this route" },
		{ RULES(BELOW(REQUEST("remove: [Cookie]"))) ROUTES(WIDE(REQUEST("remove: [X-Admin]")) NARROW(REQUEST(""))), .message = "" },
		{ RULES("") ROUTES(WIDE(REQUEST("remove: [X-Admin]")) NARROW(REQUEST("set: {X-Admin: a}"))), .message = "" },
		{ RULES("") ROUTES(WIDE(REQUEST("fromClaims: {A: sub}")) NARROW(REQUEST("fromClaims: {B: sub}"))), .message = "request header \"A\"" },
		{ RULES("") ROUTES(WIDE(ADMIN) NARROW("hidden: true") "{path: /a/b/c/*, hidden: false}"), .message = "spec.routes[2]: lacks the claim" },
	};

	examples_check(examples, ARRAY_LEN(examples), NULL);
}

static void an_open_route_need_not_repeat_a_header_from_a_claim(void **state)
{
#define FROM_SUB REQUEST("fromClaims: {X-User: sub}")
#define BESIDE_CLAIM(routes) RULES("") ROUTES(WIDE(FROM_SUB) routes)
#define LACKS_USER "lacks the rule for the request header \"X-User\" of the route /a/*"
	static const struct example examples[] = {
		{ BESIDE_CLAIM(NARROW("open: true")), .message = "" },
		{ BESIDE_CLAIM(NARROW("open: true") "{path: /a/b/c/*, open: true}"), .message = "" },
		{ BESIDE_CLAIM(NARROW("open: false")), .message = LACKS_USER },
		{ BESIDE_CLAIM(NARROW("open: true, identifyCallers: true")), .message = LACKS_USER },
		{ BESIDE_CLAIM(NARROW("open: true, backends: [{url: 'http://web'}]")), .message = LACKS_USER },
		{ RULES("") ROUTES(WIDE(REQUEST("remove: [X-User]")) NARROW("open: true")), .message = LACKS_USER },
		/* The open route has not lifted the header for those below it. */
		{ BESIDE_CLAIM(NARROW("open: true") "{path: /a/b/c/*}"), .message = "spec.routes[2]: " LACKS_USER },
		{ BESIDE_CLAIM(NARROW("open: true") "{path: /a/b/c/*, " FROM_SUB "}"), .message = "" },
		{ BESIDE_CLAIM(NARROW("open: true, " REQUEST("")) "{path: /a/b/c/*}"), .message = "" },
	};
	const struct toolkit_inputs closed_by_policy = inputs_of(*state, SCHEMES, NULL,
		BESIDE_CLAIM(NARROW("open: true")) ", apiPolicies: [{name: p, openOperations: [GET /z]}]");

	examples_check(examples, ARRAY_LEN(examples), NULL);
	assert_non_null(toolkit_compile(*state, &closed_by_policy, &(struct toolkit_diagnostics){ 0 }));
}

static void a_backend_path_keeps_or_lifts_scopes_and_claims(void **state UNUSED)
{
#define SCOPED(x) "/x: {get: {" x "}}, /y: {get: {security: [users: [hr]]}}"
#define TO_Y "backendPath: /y"
	static const struct example examples[] = {
		{ RULES(X(TO_Y)), "lacks the scope \"hr\" of GET /y, whose path it has at the backend; add scopes: [\"hr\"]", SCOPED("") },
		{ RULES(X(TO_Y ", scopes: [hr]")), "", SCOPED("") },
		{ RULES(X(TO_Y ", scopes: []")), "", SCOPED("") },
		{ RULES(X(TO_Y) Y("hidden: true")), "", SCOPED("") },
		{ RULES(X(TO_Y)), "lacks the credentials of GET /y", SCOPED("x-wso2-disable-security: true") },
		{ RULES(X(TO_Y ", open: true")), "", SCOPED("") },
		{ RULES(X(TO_Y ", " MFA) Y(ADMIN)), .message = "lacks the claim \"roles\" of GET /y" },
		{ RULES(X(TO_Y ", claims: {}") X(MFA) Y(ADMIN)), .message = "" },
	};

	examples_check(examples, ARRAY_LEN(examples), PATHS);
}

static void a_declared_client_certificate_must_be_verified(void **state UNUSED)
{
#define NEEDS(list) "/x: {get: {security: [" list "]}}"
#define UNVERIFIED "requires a client certificate, but nothing verifies it"
	static const struct example examples[] = {
		{ RULES(""), UNVERIFIED, NEEDS("{users: [], cert: []}") },
		{ "", UNVERIFIED, NEEDS("{users: [], cert: []}") },
		{ RULES(""), UNVERIFIED, NEEDS("cert: []") },
		{ RULES(""), UNVERIFIED, NEEDS("{users: [], cert: []}, partner: []") },
		{ RULES(""), UNVERIFIED, NEEDS("{users: [], cert: []}, users: [admin]") },
		{ RULES(""), "", NEEDS("cert: [], users: []") },
		{ RULES(""), "", NEEDS("{users: [], cert: []}, users: []") },
		{ RULES(X("security: [users]")), "", NEEDS("{users: [], cert: []}") },
		{ RULES(X("hidden: true")), "", NEEDS("cert: []") ", /y: {get: {}}" },
		/* These paths end their map, in order to add a member to the root. */
		{ "", "", NEEDS("{users: [], cert: []}") "}, x-wso2-mutual-ssl: mandatory, x-end: {" },
		{ RULES(""), UNVERIFIED, NEEDS("cert: []") "}, x-wso2-mutual-ssl: optional, x-end: {" },
	};

	examples_check(examples, ARRAY_LEN(examples), NULL);
}
/* clang-format on */

/* Returns paths in which /y has the tags t and u, and each tag has that many further operations. */
static const char *tagged_paths(struct arena *a, int n_of_t, int n_of_u)
{
	const char *paths = "/y: {get: {tags: [t, u]}}, /open: {get: {}}";

	for (int i = 0; i < n_of_t + n_of_u; i++)
		paths = arena_printf(
			a, "%s, /p%d: {get: {tags: [%s]}}", paths, i, i < n_of_t ? "t" : "u");
	return paths;
}

/* Fails unless an edit is refused exactly if an accepted revision refuses GET /y, and no other
 * operation. Returns whether they are refused. */
static bool overlap_is_refused(struct arena *a, const char *paths, const char *rules)
{
	struct toolkit_inputs in =
		inputs_of(a, SCHEMES, paths, arena_printf(a, RULES("%s"), rules));
	const bool is_refused = !toolkit_compile(a, &in, &(struct toolkit_diagnostics){ 0 });

	in.is_accepted_revision = true;
	const struct contract *c = toolkit_compile(a, &in, &(struct toolkit_diagnostics){ 0 });

	assert_non_null(c);
	for (const struct contract_path *p = c->apis->paths; p < c->apis->paths + c->apis->n_paths;
		p++)
		if (p->n_operations > 0)
			assert_int_equal(
				p->operations->is_refused, is_refused && str_eq(p->template, "/y"));
	return is_refused;
}

static void an_overlapping_rule_takes_no_guard_whatever_the_sizes_of_the_tags(void **state)
{
	static const struct {
		const char *first;
		const char *second;
		bool is_refused;
	} pairs[] = {
		{ "scopes: [admin]", "scopes: [users]", true },
		{ "scopes: [admin]", "scopes: []", true },
		{ "scopes: [admin, users]", "scopes: [users]", true },
		{ "hidden: true", "hidden: false", true },
		{ "respond: {status: 410}", "respond: {}", true },
		{ "respond: {status: 410}", "respond: {status: 200}", true },
		{ "scopes: [admin]", "scopes: [admin]", false },
		{ "scopes: [admin]", "scopes: [users, admin]", false },
		{ "scopes: []", "scopes: [users]", false },
		{ "scopes: [admin]", "scopes: [users], hidden: true", false },
		{ "hidden: false", "hidden: true", false },
		{ "respond: {}", "respond: {status: 410}", false },
		{ "respond: {status: 410}", "respond: {status: 410}", false },
	};
	struct arena *a = *state;

	for (size_t i = 0; i < ARRAY_LEN(pairs); i++)
		for (int sizes = 0; sizes < 4; sizes++) {
			const char *paths = tagged_paths(a, 1 + sizes % 2, 1 + sizes / 2);
			const char *first = pairs[i].first, *second = pairs[i].second;
			const char *both = arena_printf(a, T("%s") U("%s"), first, second);

			if (overlap_is_refused(a, paths, both) != pairs[i].is_refused)
				fail_msg("%s with %s", both, paths);
			assert_false(overlap_is_refused(
				a, paths, arena_printf(a, "%s" Y("%s"), both, first)));
			assert_false(overlap_is_refused(
				a, paths, arena_printf(a, "%s" Y("%s"), both, second)));
		}
}

static void a_prefix_can_overlap_a_tag_or_another_prefix(void **state)
{
	static const char *const rules[] = {
		T("scopes: [admin]") "{match: /y/*, scopes: []}",
		"{match: /y/*, hidden: true}, " T("hidden: false"),
		"{match: /y/*, scopes: [admin]}, " T("scopes: [users]") U("scopes: [users]"),
	};
	static const char paths[] = "/y: {get: {tags: [t, u]}}, /y/a: {get: {}}, /y/b: {get: {}}, "
				    "/v: {get: {tags: [t]}}, /w: {get: {tags: [t, u]}}";

	for (size_t i = 0; i < ARRAY_LEN(rules); i++)
		assert_true(overlap_is_refused(*state, paths, rules[i]));
	examples_check(
		&(struct example){
			RULES("{match: /a/*, scopes: [admin]}, {match: '/{p}/b/*', scopes: []}"),
			.message = "\"admin\" would not apply" },
		1, "/a/b/c: {get: {}}, /a/b/d: {get: {}}, /a/z: {get: {}}, /z/b/c: {get: {}}");
}

static void conflicting_values_are_both_named_and_none_is_advised(void **state)
{
	static const char *const cases[][3] = {
		{ RULES(T(USER) U(ADMIN)), "[\"user\"]", "[\"admin\"]" },
		{ RULES(T(ADMIN) U(USER) Y(MFA)), "[\"user\"]", "[\"admin\"]" },
		{ RULES(T("claims: {roles: [user, admin], amr: [mfa]}") U(ADMIN)),
			"[\"user\",\"admin\"]", "[\"admin\"]" },
		{ RULES(T("scopes: [users]") U("scopes: [admin]")), "[\"users\"]", "[\"admin\"]" },
		{ RULES(T(OFFICE) U("sourceRanges: {allow: [192.0.2.0/24]}")), "10.0.0.0/8",
			"192.0.2.0/24" },
		{ RULES(T("hidden: true") U("hidden: false")), "true", "false" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct toolkit_inputs in = inputs_of(*state, SCHEMES, PATHS, cases[i][0]);
		struct toolkit_diagnostics found = { 0 };

		assert_null(toolkit_compile(*state, &in, &found));
		vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
			if (!strstr(d->message, cases[i][1]) || !strstr(d->message, cases[i][2]) ||
				!str_ends(d->message, "a last rule that has match: \"GET /y\""))
				fail_msg("%s: %s", cases[i][0], d->message);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_narrower_rule_keeps_changes_or_lifts_each_entry),
		cmocka_unit_test(a_wider_or_overlapping_rule_neither_changes_nor_lifts_an_entry),
		cmocka_unit_test(a_narrower_route_keeps_changes_or_lifts_each_entry),
		WITH_ARENA(an_overlapping_rule_takes_no_guard_whatever_the_sizes_of_the_tags),
		WITH_ARENA(a_prefix_can_overlap_a_tag_or_another_prefix),
		WITH_ARENA(conflicting_values_are_both_named_and_none_is_advised),
		WITH_ARENA(an_open_route_need_not_repeat_a_header_from_a_claim),
		cmocka_unit_test(a_backend_path_keeps_or_lifts_scopes_and_claims),
		cmocka_unit_test(a_declared_client_certificate_must_be_verified),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
