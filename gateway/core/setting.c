#include "gateway/core/setting.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/err.h"
#include "lib/base/str.h"

static const struct {
	const char *variable;
	unsigned int otherwise;
	unsigned int most;
} numbers[] = {
	{ "GATEWAY_WORKERS", 0, 256 },
	{ "GATEWAY_REVISION_HEADER", 0, 1 },
	{ "GATEWAY_PRE_STOP_SECONDS", 4, 3600 },
	{ "GATEWAY_DRAIN_SECONDS", 20, 3600 },
	{ "GATEWAY_LIMIT_COUNTERS", 65536, 16 * 1024 * 1024 },
	{ "GATEWAY_TRUSTED_PROXIES", 0, 16 },
	{ "GATEWAY_CLIENT_BUDGET", 100, 100000 },
	{ "GATEWAY_REPLICAS_PORT", 9798, UINT16_MAX },
	{ "GATEWAY_HTTPS_ONLY", 0, 1 },
	{ "GATEWAY_HTTP_PORT", 0, UINT16_MAX },
	{ "GATEWAY_HTTPS_PORT", 0, UINT16_MAX },
	{ "GATEWAY_METRICS_PORT", 0, UINT16_MAX },
	{ "GATEWAY_TOKEN_PORT", 0, UINT16_MAX },
};

static bool number_check(const char *variable, const char *text, unsigned int most, struct err *err)
{
	const size_t n = strspn(text, "0123456789");

	if (n > 0 && n <= 9 && text[n] == '\0' && strtoul(text, NULL, 10) <= most)
		return true;
	if (most == 1)
		return err_set(err, ERR_INVALID, "%s: \"%.100s\", expected 0 or 1", variable, text);
	return err_set(err, ERR_INVALID, "%s: \"%.100s\", expected a number up to %u", variable,
		text, most);
}

static bool log_level_check(const char *variable, const char *text, struct err *err)
{
	static const char *const levels[] = { "debug", "info", "notice", "warn", "error", "crit",
		"alert", "emerg" };

	for (size_t i = 0; i < ARRAY_LEN(levels); i++)
		if (str_eq(text, levels[i]))
			return true;
	return err_set(err, ERR_INVALID,
		"%s: \"%.100s\", expected debug, info, notice, warn, error, crit, alert or emerg",
		variable, text);
}

bool setting_check(const char *variable, const char *text, struct err *err)
{
	for (size_t i = 0; i < ARRAY_LEN(numbers); i++)
		if (str_eq(variable, numbers[i].variable))
			return number_check(variable, text, numbers[i].most, err);
	return !str_eq(variable, "GATEWAY_LOG_LEVEL") || log_level_check(variable, text, err);
}

bool setting_read_number(const char *variable, const char *text, unsigned int *ret, struct err *err)
{
	for (size_t i = 0; i < ARRAY_LEN(numbers); i++) {
		if (!str_eq(variable, numbers[i].variable))
			continue;
		*ret = text ? (unsigned int)strtoul(text, NULL, 10) : numbers[i].otherwise;
		return !text || number_check(variable, text, numbers[i].most, err);
	}
	return err_set(err, ERR_INVALID, "%s: is not a number of the gateway", variable);
}

bool setting_looks_like_endpoint(const char *name)
{
	return strstr(name, "_endpoint_") || strcasestr(name, "_prod_endpoint_") ||
	       strcasestr(name, "_sand_endpoint_");
}
