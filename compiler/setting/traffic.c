#include "compiler/setting/traffic.h"

#include <stdlib.h>

#include "compiler/openapi/cors.h"
#include "compiler/openapi/spelling.h"
#include "compiler/setting/value.h"
#include "gateway/core/cors.h"
#include "gateway/core/error_body.h"
#include "gateway/core/http/source_ranges.h"
#include "gateway/core/validate/content.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_TIMEOUT_S = 24 * 3600,
	DEFAULT_CACHE_S = 900,
	MAX_SIZE_DIGITS = 16,
};
#define MAX_BODY_BYTES (INT64_C(1) << 50)

/* ---- for the whole API ---- */

/* Reads a list of ranges. An empty list is refused, so that a template that yields no ranges cannot
 * open the API. */
static void range_list_read(
	struct reader *r, struct place p, size_t max, struct contract_words *ret)
{
	size_t i = 0;

	if (!value_is_list(r, p, max, "[10.0.0.0/8]"))
		return;
	ret->at = arena_alloc(r->a, json_len(p.at) * sizeof(*ret->at));
	json_foreach (v, p.at) {
		const struct place at = place_element(r, p, i++, v);
		struct err err;

		if (!json_is_str(v))
			value_refuse(r, at, "an address range such as 10.0.0.0/8");
		else if (!source_range_check(json_str(v), &err))
			reader_refuse(r, "InvalidSetting", at, "%s", err.msg);
		else
			ret->at[ret->n++] = json_str(v);
	}
}

static struct source_ranges *ranges_read(const struct setting *s, size_t max)
{
	static const char *const known[] = { "allow", "deny", NULL };
	struct source_ranges *ranges = arena_alloc(s->r->a, sizeof(*ranges));
	const struct place deny = place_get(s->r, s->p, "deny");
	struct err err;

	if (!value_is_object(s->r, s->p, known))
		return ranges;
	/* The API server drops `allow: null`, which leaves an empty object. */
	if (json_len(s->p.at) == 0)
		reader_refuse(s->r, "InvalidSetting", s->p,
			"has neither allow nor deny; add one of them, or remove it");
	range_list_read(s->r, place_get(s->r, s->p, "allow"), max, &ranges->allow.texts);
	/* Unlike `allow`, `deny` may be an empty list. */
	if (!json_is_array(deny.at) || json_len(deny.at) > 0)
		range_list_read(s->r, deny, max, &ranges->deny.texts);
	if (!source_ranges_index(s->r->a, ranges, &err))
		reader_refuse(s->r, "InvalidSetting", s->p, "%s", err.msg);
	return ranges;
}

void traffic_read_source_ranges(const struct setting *s)
{
	const uintptr_t key = (uintptr_t)s->p.at;
	struct source_ranges *ranges = map_get(&s->m->shared_values, MAP_KEY(key));

	if (!ranges) {
		ranges = ranges_read(s, s->op ? SOURCE_RANGES_MAX_OF_OPERATION : SOURCE_RANGES_MAX);
		map_set(s->r->a, &s->m->shared_values, MAP_KEY(key), ranges);
	}
	if (ranges->allow.texts.n + ranges->deny.texts.n == 0)
		return;
	if (s->op)
		s->op->contract.source_ranges = ranges;
	else
		s->m->contract.source_ranges = ranges;
}

void traffic_read_cors(const struct setting *s)
{
	const bool is_left_to_backend = s->op && json_is_object(s->p.at) && !json_first(s->p.at);
	struct contract_traffic *to = setting_traffic(s);

	to->replaces_cors = s->op != NULL;
	to->cors = is_left_to_backend ? NULL : cors_of(s->r, s->p);
}

void traffic_read_errors(const struct setting *s)
{
	if (str_eq(json_str(s->p.at), "problem"))
		s->m->contract.errors = ERRORS_PROBLEM;
	else if (str_eq(json_str(s->p.at), "wso2"))
		s->m->contract.errors = ERRORS_WSO2;
	else
		value_refuse(s->r, s->p, "problem or wso2");
}

void traffic_read_error_body(const struct setting *s)
{
	const char *text = json_str(s->p.at);
	struct err err;

	s->m->contract.error_body = NULL;
	if (!s->p.at)
		return; /* a policy's override of `errors` has dropped the template */
	if (!text)
		value_refuse(s->r, s->p, "JSON in a string, such as '{\"error\": \"$detail\"}'");
	else if (!error_body_parse(s->r->a, text, &err))
		reader_refuse(s->r, "InvalidSetting", s->p, "%s", err.msg);
	else
		s->m->contract.error_body = text;
}

/* ---- for each operation ---- */

/* Returns where a setting is stored: in its operation or, for the root, in the values that all
 * operations inherit. */
static struct contract_operation *operation_of(const struct setting *s)
{
	return s->op ? &s->op->contract : &s->m->inherited;
}

void traffic_read_timeout(const struct setting *s)
{
	operation_of(s)->timeout_ms = 1000 * value_integer(s->r, s->p, 1, MAX_TIMEOUT_S);
}

void traffic_read_retries(const struct setting *s)
{
	operation_of(s)->attempts = 1 + value_integer(s->r, s->p, 0, CONTRACT_MAX_RETRIES);
}

/* Returns the seconds of x-wso2-response-cache, or 0 if it turns the cache off. */
static uint32_t cache_extension_read(struct reader *r, struct place p)
{
	static const char *const known[] = { "enabled", "cacheTimeoutInSeconds" };
	const struct place seconds = place_get(r, p, "cacheTimeoutInSeconds");
	const struct json *enabled = json_get(p.at, "enabled");
	int64_t n = DEFAULT_CACHE_S;

	if (!json_is_object(p.at) || (enabled && !json_is_bool(enabled)))
		reader_refuse(r, "InvalidDocument", p,
			"expected {enabled: true, cacheTimeoutInSeconds: 900}");
	else if (!enabled)
		reader_warn(r, "UnknownValue", place_get(r, p, "enabled"),
			"is missing, so nothing is cached; write true or false");
	fields_check(r, p, known, ARRAY_LEN(known));
	if (!json_is_true(enabled))
		return 0;
	if (seconds.at && (!json_int(seconds.at, &n) || n < 1 || n > CONTRACT_MAX_CACHE_SECONDS))
		reader_refuse(r, "InvalidDocument", seconds, "expected seconds from 1 to %d",
			CONTRACT_MAX_CACHE_SECONDS);
	return (uint32_t)n;
}

void traffic_read_cache(const struct setting *s)
{
	static const char *const known[] = { "maxSeconds", NULL };
	struct contract_traffic *to = setting_traffic(s);

	if (!s->p.is_field)
		to->cache_s = cache_extension_read(s->r, s->p);
	else if (value_is_object(s->r, s->p, known))
		to->cache_s = value_integer(
			s->r, place_get(s->r, s->p, "maxSeconds"), 0, CONTRACT_MAX_CACHE_SECONDS);
}

void traffic_read_redirects(const struct setting *s)
{
	setting_traffic(s)->redirects = value_flag(s->r, s->p) ? REDIRECTS_ALL : REDIRECTS_NONE;
}

void traffic_read_preserve_host(const struct setting *s)
{
	setting_traffic(s)->preserve_host = value_flag(s->r, s->p) ? TOGGLE_ON : TOGGLE_OFF;
}

void traffic_read_buffer_requests(const struct setting *s)
{
	setting_traffic(s)->buffer_requests = value_flag(s->r, s->p) ? TOGGLE_ON : TOGGLE_OFF;
}

struct json *traffic_cache_as_field(struct reader *r, struct place p)
{
	return json_format(r->a, "{'maxSeconds':%d}", (int)cache_extension_read(r, p));
}

void traffic_yield_timeout(struct contract_operation *op, const struct contract_endpoint *backend)
{
	if (backend->timeout_ms > 0)
		op->timeout_ms = 0;
}

void traffic_yield_retries(struct contract_operation *op, const struct contract_endpoint *backend)
{
	if (backend->retries > 0)
		op->attempts = 0;
}

/* Parses a whole number with one of Kubernetes' suffixes. Returns 0 for anything else, such as
 * nginx's "10m", which Kubernetes reads as a hundredth of a byte. */
static int64_t size_parse(const char *text)
{
	static const struct {
		const char *suffix;
		int64_t bytes;
	} units[] = { { "", 1 }, { "k", 1000 }, { "M", 1000000 }, { "G", 1000000000 },
		{ "Ki", 1 << 10 }, { "Mi", 1 << 20 }, { "Gi", 1 << 30 } };
	const size_t digits = strspn(text, "0123456789");
	const int64_t n = digits <= MAX_SIZE_DIGITS ? strtoll(text, NULL, 10) : 0;

	for (size_t i = 0; i < ARRAY_LEN(units); i++)
		if (str_eq(text + digits, units[i].suffix) && n <= MAX_BODY_BYTES / units[i].bytes)
			return n * units[i].bytes;
	return 0;
}

void traffic_read_body_size(const struct setting *s)
{
	int64_t bytes = 0;

	if (!json_int(s->p.at, &bytes) && json_is_str(s->p.at))
		bytes = size_parse(json_str(s->p.at));
	if (bytes > 0 && bytes <= MAX_BODY_BYTES)
		operation_of(s)->max_body_bytes = bytes;
	else
		value_refuse(s->r, s->p,
			"a number of bytes above 0, or a whole number with k, M, G, Ki, Mi or Gi, such as 10Mi");
}

static struct place body_size_place(struct model *m, const struct model_operation *op)
{
	return setting_nearest_place(m, op, "x-apim-max-body-size");
}

void traffic_check_body_sizes(struct model *m, int64_t gateway_bytes)
{
	vec_foreach (const struct model_path *, path, &m->paths)
		vec_foreach (const struct model_operation *, op, &path->operations)
			if (gateway_bytes >= 0 && op->contract.max_body_bytes > gateway_bytes)
				reader_warn(&m->reader, "BodySizeCapped", body_size_place(m, op),
					"is above the setting maxBodyBytes of %lld, which still applies; lower it, or raise that setting",
					(long long)gateway_bytes);
}

void traffic_check_validated_size(struct model *m, const struct model_operation *op)
{
	static_assert(BODY_MAX_LARGE_BYTES == 8 << 20, "the message names the limit");
	if (op->contract.max_body_bytes > BODY_MAX_LARGE_BYTES &&
		validation_of(&m->contract, &op->contract).requests != VALIDATION_REPORT)
		reader_warn(&m->reader, "BodySizeCapped", body_size_place(m, op),
			"is above 8Mi, the largest body that is validated, so %s %.200s refuses a larger one; "
			"lower it, or give the operation validation: {requests: report}",
			operation_method(op), op->template);
}
