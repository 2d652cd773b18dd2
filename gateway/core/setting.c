#include "gateway/core/setting.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/err.h"
#include "lib/base/str.h"

static const struct {
	const char *variable;
	unsigned int most;
} numbers[] = {
	{ "GATEWAY_WORKERS", 256 },
	{ "GATEWAY_REVISION_HEADER", 1 },
	{ "GATEWAY_PRE_STOP_SECONDS", 3600 },
	{ "GATEWAY_DRAIN_SECONDS", 3600 },
	{ "GATEWAY_LIMIT_COUNTERS", 16 * 1024 * 1024 },
	{ "GATEWAY_TRUSTED_PROXIES", 16 },
	{ "GATEWAY_CLIENT_BUDGET", 100000 },
	{ "GATEWAY_REPLICAS_PORT", UINT16_MAX },
	{ "GATEWAY_HTTPS_ONLY", 1 },
	{ "GATEWAY_HTTP_PORT", UINT16_MAX },
	{ "GATEWAY_HTTPS_PORT", UINT16_MAX },
	{ "GATEWAY_METRICS_PORT", UINT16_MAX },
	{ "GATEWAY_TOKEN_PORT", UINT16_MAX },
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
