/* The JSON format of issuers, schemes and the other checks of a caller. */
#include <string.h>

#include "gateway/core/auth/backend_jwt.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/format.h"
#include "gateway/core/contract/format_rows.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/source_ranges.h"

enum {
	MAX_PEM = 16 * 1024,
};
#define YEAR_9999 INT64_C(253402300799)

static const char *const scheme_types[] = { "basic", "oauth", "apikey" };
static const char *const key_places[] = { NULL, "header", "query", "cookie" };
static const char *const authorization_protocols[] = { NULL, "forward" };

const char *scheme_type_name(enum scheme_type t)
{
	return scheme_types[t];
}

static bool text_is_file_name(const char *name)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._";

	return *name && *name != '.' && name[strspn(name, letters)] == '\0';
}

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression): arguments name members */
#define OF struct contract_key
static const struct row key_rows[] = {
	{ "id", ROW_TEXT, ONE(id), REQUIRED },
	{ "pem", ROW_TEXT, ONE(pem), REQUIRED, .max = MAX_PEM },
	{ "notBefore", ROW_NUMBER, ONE(not_before), REQUIRED, RANGE(-YEAR_9999, YEAR_9999) },
	{ "notAfter", ROW_NUMBER, ONE(not_after), REQUIRED, RANGE(-YEAR_9999, YEAR_9999) },
	{ 0 } };
static const struct form key_form = { key_rows, sizeof(OF), key_finish };
#undef OF

#define OF struct contract_issuer
static const struct row issuer_rows[] = {
	{ "keys", ROW_OBJECT, LIST(keys, n_keys, CONTRACT_MAX_KEYS), REQUIRED, .form = &key_form },
	{ "security", ROW_TEXT, ONE(security), REQUIRED },
	{ "issuer", ROW_TEXT, ONE(issuer), REQUIRED },
	{ "audience", ROW_TEXT, ONE(audience) },
	{ "validateSubscription", ROW_FLAG, ONE(validate_subscription), REQUIRED },
	{ "proxyVerifiesBinding", ROW_FLAG, ONE(proxy_verifies_binding) },
	{ "jwksUrl", ROW_TEXT, ONE(jwks_url) },
	{ "discovery", ROW_FLAG, ONE(uses_discovery) },
	{ "jwksCa", ROW_TEXT, ONE(jwks_ca), .max = MAX_PEM },
	{ "sharedKey", ROW_TEXT, ONE(shared_key) },
	{ "ignoreIss", ROW_FLAG, ONE(ignores_iss) },
	{ "claims", ROW_OBJECT, CLAIMS },
	{ "scopePrefix", ROW_TEXT, ONE(scope_prefix), VALID(text_is_scope, "a word") },
	{ "deny", ROW_FLAG, ONE(needs_deny_list) },
	{ "onlyInRules", ROW_FLAG, ONE(is_only_in_rules) },
	{ 0 } };
const struct form issuer_form = { issuer_rows, sizeof(OF), issuer_finish };
#undef OF

#define OF struct contract_scheme
static const struct row scheme_rows[] = {
	{ "type", ROW_WORD, ONE(type), REQUIRED, WORDS(scheme_types, "basic, oauth or apikey") },
	{ "security", ROW_TEXT, ONE(security), REQUIRED, .max = 253,
		VALID(text_is_file_name, "a name of letters, digits, \"-\", \"_\" and \".\"") },
	{ "url", ROW_TEXT, ONE(key_manager.url) },
	{ "exactUrl", ROW_FLAG, ONE(has_exact_url) },
	{ "soap", ROW_FLAG, ONE(is_soap) },
	{ "audience", ROW_TEXT, ONE(audience) },
	{ "proxyVerifiesBinding", ROW_FLAG, ONE(proxy_verifies_binding) },
	{ "endpoint", ROW_TEXT, ONE(endpoint) },
	{ "in", ROW_WORD, ONE(in), WORDS(key_places, "header, query or cookie") },
	{ "name", ROW_TEXT, ONE(name), .max = 128 },
	{ "cookie", ROW_TEXT, ONE(cookie), .max = 128 },
	{ "consumers", ROW_FLAG, ONE(has_consumers) },
	{ "onlyInRules", ROW_FLAG, ONE(is_only_in_rules) },
	{ 0 } };
const struct form scheme_form = { scheme_rows, sizeof(OF), scheme_finish };
#undef OF

#define OF struct key_location
static const struct row key_location_rows[] = {
	{ "in", ROW_WORD, ONE(in), REQUIRED, WORDS(key_places, "header, query or cookie") },
	{ "name", ROW_TEXT, ONE(name), REQUIRED, .max = 128 },
	{ "cookie", ROW_TEXT, ONE(cookie), .max = 128 },
	{ 0 } };
const struct form key_location_form = { key_location_rows, sizeof(OF), key_location_finish };
#undef OF

#define OF struct contract_assertion
static const struct row assertion_rows[] = {
	{ "issuer", ROW_TEXT, ONE(issuer), REQUIRED },
	{ "audience", ROW_TEXT, ALL(audience, ASSERTION_MAX_WORDS), REQUIRED },
	{ "dialect", ROW_TEXT, ONE(dialect), REQUIRED },
	{ "restricted", ROW_TEXT, ALL(restricted, ASSERTION_MAX_WORDS), REQUIRED },
	{ "seconds", ROW_NUMBER, ONE(lifetime_s), REQUIRED,
		RANGE(ASSERTION_MIN_S, ASSERTION_MAX_S) },
	{ 0 } };
const struct form assertion_form = { assertion_rows, sizeof(OF), NULL };
#undef OF

#define OF struct source_ranges
static const struct row source_ranges_rows[] = {
	{ "allow", ROW_TEXT, ALL(allow.texts, SOURCE_RANGES_MAX) },
	{ "deny", ROW_TEXT, ALL(deny.texts, SOURCE_RANGES_MAX) },
	{ 0 } };
const struct form source_ranges_form = { source_ranges_rows, sizeof(OF),
	source_ranges_finish };
#undef OF

#define OF struct contract_requirement
static const struct row requirement_rows[] = {
	{ "entry", ROW_NUMBER, ONE(entry), REQUIRED, RANGE(0, INT32_MAX) },
	{ "issuers", ROW_INDEX, ISSUERS },
	{ "schemes", ROW_INDEX, SCHEMES },
	{ "scopes", ROW_TEXT, ALL(scopes, CONTRACT_MAX_SCOPES), VALID(text_is_scope, "words") },
	{ 0 } };
const struct form requirement_form = { requirement_rows, sizeof(OF), requirement_finish };
#undef OF

#define OF struct contract_authorization
static const struct row authorization_rows[] = {
	{ "url", ROW_TEXT, ONE(url), REQUIRED },
	{ "timeoutMs", ROW_NUMBER, ONE(timeout_ms), REQUIRED, RANGE(1, AUTHORIZATION_MAX_MS) },
	{ "headers", ROW_TEXT, ALL(headers, AUTHORIZATION_MAX_HEADERS), A_HEADER },
	{ "protocol", ROW_WORD, ONE(protocol), WORDS(authorization_protocols, "forward") },
	{ "responseHeaders", ROW_TEXT, ALL(response_headers, AUTHORIZATION_MAX_HEADERS), A_HEADER },
	{ "signInUrl", ROW_TEXT, ONE(sign_in_url) },
	{ 0 } };
const struct form authorization_form = { authorization_rows, sizeof(OF),
	authorization_finish };
#undef OF

/* NOLINTEND(bugprone-macro-parentheses,bugprone-sizeof-expression) */
/* clang-format on */
