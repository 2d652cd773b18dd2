/* The JSON format of backends, their paths, and rate limits. */
#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/format.h"
#include "gateway/core/contract/format_rows.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header.h"

enum {
	YEAR_S = 365 * DAY_S,
};

static const char *const limit_pers[] = { NULL, "claim", "header", "address" };

static bool limit_has_addresses(const void *limit)
{
	return ((const struct limit *)limit)->address_first != NULL;
}

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression): arguments name members */
#define OF struct contract_breaker
static const struct row breaker_rows[] = {
	{ "windowMs", ROW_NUMBER, ONE(window_ms), REQUIRED, RANGE(1, DAY_MS) },
	{ "bucketMs", ROW_NUMBER, ONE(bucket_ms), REQUIRED, RANGE(1, DAY_MS) },
	{ "volume", ROW_NUMBER, ONE(volume), REQUIRED, RANGE(1, 1000000) },
	{ "percent", ROW_NUMBER, ONE(percent), REQUIRED, RANGE(0, 100) },
	{ "resetMs", ROW_NUMBER, ONE(reset_ms), REQUIRED, RANGE(1, DAY_MS) },
	{ "codes", ROW_NUMBER, ALL(codes, CONTRACT_MAX_CODES), RANGE(100, 599) },
	{ 0 } };
static const struct form breaker_form = { breaker_rows, sizeof(OF), breaker_finish };
#undef OF

#define OF struct contract_ejection
static const struct row ejection_rows[] = {
	{ "failures", ROW_NUMBER, ONE(failures), REQUIRED, RANGE(1, CONTRACT_MAX_FAILURES) },
	{ "seconds", ROW_NUMBER, ONE(seconds), REQUIRED, RANGE(1, CONTRACT_MAX_EJECTION_S) },
	{ 0 } };
static const struct form ejection_form = { ejection_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_affinity
static const struct row affinity_rows[] = {
	{ "per", ROW_WORD, ONE(per), WORDS(limit_pers, "claim, header or address") },
	{ "name", ROW_TEXT, ONE(name) },
	{ "list", ROW_TEXT, ONE(list), REQUIRED },
	{ "alias", ROW_TEXT, ONE(alias) },
	{ 0 } };
static const struct form affinity_form = { affinity_rows, sizeof(OF), affinity_finish };
#undef OF

#define OF struct contract_when
static const struct row when_rows[] = {
	{ "url", ROW_NUMBER, ONE(url), REQUIRED, RANGE(0, CONTRACT_MAX_TARGETS - 1) },
	{ "header", ROW_TEXT, ONE(header), REQUIRED, A_HEADER },
	{ "value", ROW_TEXT, ONE(value) },
	{ 0 } };
static const struct form when_form = { when_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_endpoint
static const struct row endpoint_rows[] = {
	{ "name", ROW_TEXT, ONE(name) },
	{ "url", ROW_TEXT, ONE(first_url), REQUIRED },
	{ "further", ROW_TEXT, ALL(further_urls, CONTRACT_MAX_TARGETS - 1) },
	{ "weights", ROW_NUMBER, LIST(weights, n_weights, CONTRACT_MAX_TARGETS),
		RANGE(0, CONTRACT_MAX_WEIGHT) },
	{ "when", ROW_OBJECT, LIST(whens, n_whens, CONTRACT_MAX_TARGETS), .form = &when_form },
	{ "failover", ROW_FLAG, ONE(failover) },
	{ "timeoutMs", ROW_NUMBER, ONE(timeout_ms), RANGE(1, DAY_MS) },
	{ "retries", ROW_NUMBER, ONE(retries), RANGE(0, CONTRACT_MAX_RETRIES) },
	{ "retryCodes", ROW_NUMBER, ALL(retry_codes, CONTRACT_MAX_CODES), RANGE(100, 599) },
	{ "breaker", ROW_POINTER, ONE(breaker), .form = &breaker_form },
	{ "ejection", ROW_POINTER, ONE(ejection), .form = &ejection_form },
	{ "affinity", ROW_POINTER, ONE(affinity), .form = &affinity_form },
	{ "username", ROW_TEXT, ONE(username) },
	{ "password", ROW_TEXT, ONE(password) },
	{ "scheme", ROW_REFERENCE, ONE(key_manager), INTO(schemes, n_schemes, "scheme") },
	{ 0 } };
const struct form endpoint_form = { endpoint_rows, sizeof(OF), endpoint_finish };
#undef OF

#define OF struct limit_override
static const struct row override_rows[] = {
	{ "value", ROW_TEXT, ONE(value), REQUIRED },
	{ "count", ROW_NUMBER, ONE(count), REQUIRED, RANGE(1, INT64_MAX) },
	{ "cost", ROW_NUMBER, ONE(cost), RANGE(1, INT64_MAX) },
	{ 0 } };
static const struct form override_form = { override_rows, sizeof(OF), NULL };
#undef OF

#define OF struct limit
static const struct row burst_rows[] = {
	{ "count", ROW_NUMBER, ONE(count), REQUIRED, RANGE(1, INT64_MAX) },
	{ "unitSeconds", ROW_NUMBER, ONE(unit_s), REQUIRED, RANGE(1, 60) },
	{ "units", ROW_NUMBER, ONE(units), REQUIRED, RANGE(1, INT32_MAX) },
	{ 0 } };
static const struct form burst_form = { burst_rows, sizeof(OF), NULL };

static const struct row limit_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "count", ROW_NUMBER, ONE(count), REQUIRED, RANGE(1, INT64_MAX) },
	{ "unitSeconds", ROW_NUMBER, ONE(unit_s), REQUIRED, RANGE(1, YEAR_S) },
	{ "units", ROW_NUMBER, ONE(units), REQUIRED, RANGE(1, INT32_MAX) },
	{ "overQuota", ROW_FLAG, ONE(over_quota), REQUIRED },
	{ "bytes", ROW_NUMBER, ONE(bytes), RANGE(1, INT64_MAX) },
	{ "countsCost", ROW_FLAG, ONE(counts_cost) },
	{ "countsTogether", ROW_FLAG, ONE(counts_together) },
	{ "burst", ROW_POINTER, ONE(burst), .form = &burst_form },
	{ "header", ROW_TEXT, ONE(header), A_HEADER },
	{ "headerValue", ROW_TEXT, ONE(header_value) },
	{ "addressFirst", ROW_TEXT, ONE(address_first) },
	{ "addressLast", ROW_TEXT, ONE(address_last) },
	{ "addressNot", ROW_FLAG, ONE(address_not), .is_written = limit_has_addresses },
	{ "claim", ROW_TEXT, ONE(claim) },
	{ "claimValue", ROW_TEXT, ONE(claim_value) },
	{ "per", ROW_WORD, ONE(per), WORDS(limit_pers, "claim, header or address") },
	{ "perName", ROW_TEXT, ONE(per_name) },
	{ "overrides", ROW_OBJECT, LIST(overrides, n_overrides, LIMIT_MAX_OVERRIDES),
		.form = &override_form },
	{ 0 } };
static const struct form limit_form = { limit_rows, sizeof(OF), limit_finish };
#undef OF

#define POLICIES(which) LIST(lists[which], n[which], LIMITS_MAX), .form = &limit_form
#define OF struct limits
static const struct row limits_rows[] = {
	{ "resource", ROW_OBJECT, POLICIES(LIMIT_RESOURCE), REQUIRED },
	{ "application", ROW_OBJECT, POLICIES(LIMIT_APPLICATION), REQUIRED },
	{ "subscription", ROW_OBJECT, POLICIES(LIMIT_SUBSCRIPTION), REQUIRED },
	{ 0 } };
const struct form limits_form = { limits_rows, sizeof(OF), limits_finish };
#undef OF

#define OF struct backend_path
static const struct row backend_path_rows[] = {
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "lastSlash", ROW_FLAG, ONE(has_last_slash) },
	{ "keepsLastSlash", ROW_FLAG, ONE(keeps_last_slash) },
	{ "sources", ROW_NUMBER, LIST(sources, n_sources, CONTRACT_MAX_SEGMENTS),
		RANGE(1, CONTRACT_MAX_SEGMENTS) },
	{ 0 } };
const struct form backend_path_form = { backend_path_rows, sizeof(OF), backend_path_finish };
#undef OF

#define OF struct contract_path
static const struct row rival_rows[] = {
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "spanning", ROW_NUMBER, ONE(spanning), RANGE(1, CONTRACT_MAX_SEGMENTS) },
	{ 0 } };
static const struct form rival_form = { rival_rows, sizeof(OF), NULL };
#undef OF

#define OF struct backend_rivals
static const struct row rivals_rows[] = {
	{ "prefix", ROW_TEXT, ONE(prefix), REQUIRED },
	{ "paths", ROW_OBJECT, LIST(paths, n_paths, BACKEND_MAX_RIVALS), NOT_EMPTY,
		.form = &rival_form },
	{ 0 } };
const struct form rivals_form = { rivals_rows, sizeof(OF), backend_rivals_finish };
#undef OF

/* NOLINTEND(bugprone-macro-parentheses,bugprone-sizeof-expression) */
/* clang-format on */
