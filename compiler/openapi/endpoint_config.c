#include "compiler/openapi/endpoint_config.h"

#include <math.h>

#include "compiler/openapi/reader.h"
#include "compiler/openapi/spelling.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_MS = 24 * 3600 * 1000,
	DEFAULT_WINDOW_MS = 10000,
	DEFAULT_BUCKET_MS = 1000,
	DEFAULT_VOLUME = 10,
	DEFAULT_PERCENT = 50,
	DEFAULT_RESET_MS = 10000,
};

/* The member as an object; absent: false; anything else is told. */
static bool object_in(struct reader *r, struct place p, const char *key, struct place *ret)
{
	*ret = place_get(r, p, key);
	if (!ret->at)
		return false;
	return json_is_object(ret->at) ||
	       reader_refuse(r, "InvalidEndpoint", *ret, "%s, expected an object",
		       json_type_name(ret->at));
}

static void number_in(
	struct reader *r, struct place p, const char *key, int64_t min, int64_t max, uint32_t *ret)
{
	struct place at = place_get(r, p, key);
	int64_t n;

	if (!at.at)
		return;
	if (json_int(at.at, &n) && n >= min && n <= max)
		*ret = (uint32_t)n;
	else
		reader_refuse(r, "InvalidEndpoint", at, "expected an integer from %lld to %lld",
			(long long)min, (long long)max);
}

static int by_number(const void *x, const void *y)
{
	return *(const uint16_t *)x - *(const uint16_t *)y;
}

/* Sorted, each once. */
static void codes_in(struct reader *r, struct place p, const char *key, struct contract_codes *ret)
{
	struct place list = place_get(r, p, key);
	size_t n = 0;
	size_t i = 0;

	if (!list.at)
		return;
	if (!json_is_array(list.at) || json_len(list.at) > CONTRACT_MAX_CODES) {
		reader_refuse(r, "InvalidEndpoint", list, "expected a list of up to %d statuses",
			CONTRACT_MAX_CODES);
		return;
	}
	ret->at = arena_alloc(r->a, (json_len(list.at) + 1) * sizeof(*ret->at));
	json_foreach (v, list.at) {
		int64_t status;

		if (json_int(v, &status) && status >= 100 && status <= 599)
			ret->at[n++] = (uint16_t)status;
		else
			reader_refuse(r, "InvalidEndpoint", place_element(r, list, i, v),
				"expected an HTTP status code, 100 to 599");
		i++;
	}
	if (n > 1)
		qsort(ret->at, n, sizeof(*ret->at), by_number);
	for (i = 0; i < n; i++)
		if (ret->n == 0 || ret->at[ret->n - 1] != ret->at[i])
			ret->at[ret->n++] = ret->at[i];
}

/* ---- credentials for the backend ---- */

static const char *login_text(
	struct reader *r, struct place p, const char *key, const char *refused)
{
	struct place at = place_get(r, p, key);
	const char *text = reader_text(r, at.at);

	if (!at.at || json_is_null(at.at))
		return NULL;
	if (!text || strlen(text) > 256) {
		reader_refuse(r, "InvalidEndpoint", at, "expected a string of at most 256 bytes");
		return NULL;
	}
	for (const char *c = text; *c; c++) {
		if ((unsigned char)*c >= ' ' && *c != 0x7f && !strchr(refused, *c))
			continue;
		reader_refuse(r, "InvalidEndpoint", at,
			"contains a control character, or a colon in the user name; remove it");
		return NULL;
	}
	return text;
}

void endpoint_config_read_login(struct reader *r, struct place p, struct contract_endpoint *ret)
{
	static const char *const known[] = { "type", "username", "password" };
	struct place config;

	if (!object_in(r, p, "securityConfig", &config))
		return;
	fields_check(r, config, known, ARRAY_LEN(known));
	if (!json_get_str(config.at, "type") ||
		!str_eq_nocase(json_get_str(config.at, "type"), "basic")) {
		reader_refuse(r, "EndpointSecurityNotSupported", place_get(r, config, "type"),
			"expected basic: no other credentials for backends are supported");
		return;
	}
	ret->username = login_text(r, config, "username", ":");
	ret->password = login_text(r, config, "password", "");
	if (str_empty(ret->username))
		reader_refuse(r, "InvalidEndpoint", place_get(r, config, "username"),
			"expected a string");
	if (ret->password)
		reader_warn(r, "PasswordInDocument", place_get(r, config, "password"),
			"becomes part of the image; remove it and use spec.backendSecrets of the API "
			"(without Kubernetes: the gateway's variable <name>_basic_password)");
}

/* ---- advanceEndpointConfig ---- */

static void read_retry(struct reader *r, struct place p, struct contract_endpoint *ret)
{
	static const char *const known[] = { "count", "statusCodes", "intervalInMillis",
		"backOffFactor", "maxWaitIntervalInMillis" };
	struct place retry;

	if (!object_in(r, p, "retryConfig", &retry))
		return;
	fields_check(r, retry, known, ARRAY_LEN(known));
	number_in(r, retry, "count", 0, CONTRACT_MAX_RETRIES, &ret->retries);
	codes_in(r, retry, "statusCodes", &ret->retry_codes);
	for (size_t i = 2; i < ARRAY_LEN(known); i++)
		if (json_get(retry.at, known[i]))
			reader_warn(r, "NotSupported", place_get(r, retry, known[i]),
				"has no effect: the gateway retries without a delay");
}

/* failureThreshold is a part of one. */
static void read_threshold(struct reader *r, struct place p, struct contract_breaker *b)
{
	struct place at = place_get(r, p, "failureThreshold");
	double part;

	if (!at.at)
		return;
	if (json_num(at.at, &part) && part >= 0 && part <= 1)
		b->percent = (uint32_t)lround(part * 100);
	else
		reader_refuse(r, "InvalidEndpoint", at, "expected a number from 0 to 1");
}

static void read_window(struct reader *r, struct place p, struct contract_breaker *b)
{
	static const char *const known[] = { "requestVolumeThreshold", "timeWindowInMillis",
		"bucketSizeInMillis" };
	struct place window;

	if (!object_in(r, p, "rollingWindow", &window))
		return;
	fields_check(r, window, known, ARRAY_LEN(known));
	number_in(r, window, "requestVolumeThreshold", 1, 1000000, &b->volume);
	number_in(r, window, "timeWindowInMillis", 1, MAX_MS, &b->window_ms);
	b->bucket_ms = b->window_ms / 10 + (b->window_ms < 10);
	number_in(r, window, "bucketSizeInMillis", 1, MAX_MS, &b->bucket_ms);
	if (b->bucket_ms > b->window_ms || b->window_ms / b->bucket_ms > CONTRACT_MAX_BUCKETS)
		reader_refuse(r, "InvalidEndpoint", place_get(r, window, "bucketSizeInMillis"),
			"expected 1 to %d buckets in timeWindowInMillis", CONTRACT_MAX_BUCKETS);
}

struct contract_breaker endpoint_config_default_breaker(void)
{
	return (struct contract_breaker){ .window_ms = DEFAULT_WINDOW_MS,
		.bucket_ms = DEFAULT_BUCKET_MS,
		.volume = DEFAULT_VOLUME,
		.percent = DEFAULT_PERCENT,
		.reset_ms = DEFAULT_RESET_MS };
}

static void read_breaker(struct reader *r, struct place p, struct contract_endpoint *ret)
{
	static const char *const known[] = { "rollingWindow", "failureThreshold",
		"resetTimeInMillis", "statusCodes" };
	struct contract_breaker *b = arena_alloc(r->a, sizeof(*b));
	struct place breaker;

	if (!object_in(r, p, "circuitBreaker", &breaker))
		return;
	*b = endpoint_config_default_breaker();
	fields_check(r, breaker, known, ARRAY_LEN(known));
	read_window(r, breaker, b);
	read_threshold(r, breaker, b);
	number_in(r, breaker, "resetTimeInMillis", 1, MAX_MS, &b->reset_ms);
	codes_in(r, breaker, "statusCodes", &b->codes);
	ret->breaker = b;
}

void endpoint_config_read_resilience(
	struct reader *r, struct place p, struct contract_endpoint *ret)
{
	static const char *const known[] = { "timeoutInMillis", "retryConfig", "circuitBreaker",
		"poolConfig" };
	struct place config;

	if (!object_in(r, p, "advanceEndpointConfig", &config))
		return;
	fields_check(r, config, known, ARRAY_LEN(known));
	number_in(r, config, "timeoutInMillis", 1, MAX_MS, &ret->timeout_ms);
	read_retry(r, config, ret);
	read_breaker(r, config, ret);
	if (json_get(config.at, "poolConfig"))
		reader_warn(r, "NotSupported", place_get(r, config, "poolConfig"),
			"has no effect: each worker keeps up to 100 idle connections to a backend");
}
