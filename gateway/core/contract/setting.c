#include "gateway/core/contract/setting.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "gateway/core/auth/jwks.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define DIGITS "0123456789"
#define PATH_CHARACTERS LOWER "ABCDEFGHIJKLMNOPQRSTUVWXYZ" DIGITS "/._-"

enum {
	MAX_DIGITS = 9,
};

struct setting {
	const char *variable;
	bool (*is_valid)(const struct setting *s, const char *text);
	const char *expected;
	const char *characters;		     /* of a text */
	unsigned int otherwise, least, most; /* of a number */
	const char *companion;		     /* a variable that has to be set, too */
};

/* The launcher writes these texts into nginx.conf, so none may contain its syntax. */
static bool text_is_valid(const struct setting *s, const char *text)
{
	return *text && text[strspn(text, s->characters)] == '\0';
}

static bool digits_are_valid(const struct setting *s UNUSED, const char *text)
{
	return strlen(text) <= MAX_DIGITS && text[strspn(text, DIGITS)] == '\0';
}

static bool number_is_valid(const struct setting *s, const char *text)
{
	const unsigned long n = strtoul(text, NULL, 10);

	return *text && digits_are_valid(s, text) && n >= s->least && n <= s->most;
}

static bool log_level_is_valid(const struct setting *s UNUSED, const char *text)
{
	static const char *const levels[] = { "debug", "info", "notice", "warn", "error", "crit",
		"alert", "emerg" };

	for (size_t i = 0; i < ARRAY_LEN(levels); i++)
		if (str_eq(text, levels[i]))
			return true;
	return false;
}

static bool address_is_valid(const struct setting *s UNUSED, const char *text)
{
	struct in6_addr ignored;

	return inet_pton(strchr(text, ':') ? AF_INET6 : AF_INET, text, &ignored) == 1;
}

static bool listen_address_is_valid(const struct setting *s, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (!strchr(text, ':'))
		return address_is_valid(s, text);
	return *text == '[' && str_ends(text, "]") &&
	       address_is_valid(s, arena_dupn(a, text + 1, strlen(text) - 2));
}

static bool url_is_valid(const struct setting *s UNUSED, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract_target target;
	const char *path;
	struct err ignored;

	return !*text || jwks_url_parse(a, text, &target, &path, &ignored);
}

/* clang-format off */
#define NUMBER(name, otherwise_, least_, most_) \
	{ (name), number_is_valid, "a number from " #least_ " to " #most_, \
	  .otherwise = (otherwise_), .least = (least_), .most = (most_) }
#define FLAG(name) { (name), number_is_valid, "0 or 1", .most = 1 }
#define PATH(name) \
	{ (name), text_is_valid, "only letters, digits and /._-", .characters = PATH_CHARACTERS }
#define OTHER(name, check, text) { (name), (check), .expected = (text) }

static const struct setting settings[] = {
	NUMBER("GATEWAY_WORKERS", 0, 0, 256),
	NUMBER("GATEWAY_MEMORY_MIB", 0, 0, 1048576),
	NUMBER("GATEWAY_PRE_STOP_SECONDS", 4, 0, 3600),
	NUMBER("GATEWAY_DRAIN_SECONDS", 20, 0, 3600),
	NUMBER("GATEWAY_LIMIT_COUNTERS", 65536, 0, 16777216),
	NUMBER("GATEWAY_TRUSTED_PROXIES", 0, 0, 16),
	NUMBER("GATEWAY_CLIENT_BUDGET", 100, 0, 100000),
	NUMBER("GATEWAY_REPLICAS_PORT", 9798, 1, 65535),
	NUMBER("GATEWAY_HTTP_PORT", 0, 0, 65535),
	NUMBER("GATEWAY_HTTPS_PORT", 0, 0, 65535),
	NUMBER("GATEWAY_METRICS_PORT", 0, 0, 65535),
	NUMBER("GATEWAY_TOKEN_PORT", 0, 0, 65535),
	FLAG("GATEWAY_REVISION_HEADER"),
	FLAG("GATEWAY_HTTPS_ONLY"),
	PATH("GATEWAY_CONTRACT"),
	PATH("GATEWAY_BUNDLE"),
	PATH("GATEWAY_STAGE_DIR"),
	PATH("GATEWAY_REVISION"),
	PATH("GATEWAY_RUN_DIR"),
	PATH("GATEWAY_TLS_DIR"),
	PATH("GATEWAY_TRUST_DIR"),
	PATH("GATEWAY_CREDENTIALS_DIR"),
	PATH("GATEWAY_REVOKED"),
	PATH("GATEWAY_REPLICAS_KEY"),
	PATH("GATEWAY_CLIENT_TRUST_DIR"),
	PATH("GATEWAY_NGINX"),
	PATH("GATEWAY_MODULE"),
	PATH("GATEWAY_TOOLKIT"),
	PATH("GATEWAY_CA_BUNDLE"),
	PATH("GATEWAY_RESOLV_CONF"),
	PATH("GATEWAY_HOSTS"),
	PATH("GATEWAY_USAGE_PROGRAM"),
	{ "GATEWAY_USAGE_URL", text_is_valid, "only letters, digits and /._-:,[]",
	  .characters = PATH_CHARACTERS ":,[]" },
	{ "GATEWAY_QUOTAS_URL", text_is_valid, "only letters, digits and /._-:,[]",
	  .characters = PATH_CHARACTERS ":,[]" },
	{ "GATEWAY_REPLICAS", text_is_valid, "a host name in lower case",
	  .characters = LOWER DIGITS "-.", .companion = "GATEWAY_REPLICAS_ADDRESS" },
	OTHER("GATEWAY_REPLICAS_ADDRESS", address_is_valid, "an IP address"),
	OTHER("GATEWAY_BIND", listen_address_is_valid, "an IPv4 address, or an IPv6 address in brackets"),
	OTHER("GATEWAY_LOG_LEVEL", log_level_is_valid, "debug, info, notice, warn, error, crit, alert or emerg"),
	OTHER("GATEWAY_API_KEY_MAX_SECONDS", digits_are_valid, "a number of seconds"),
	OTHER("PORTAL_LIVE_URL", url_is_valid, "a URL that begins with http:// or https://"),
};
/* clang-format on */

static const struct setting *setting_find(const char *variable)
{
	for (size_t i = 0; i < ARRAY_LEN(settings); i++)
		if (str_eq(variable, settings[i].variable))
			return &settings[i];
	return NULL;
}

const char *setting_expected(const char *variable, const char *text)
{
	const struct setting *s = setting_find(variable);

	return s && !s->is_valid(s, text) ? s->expected : NULL;
}

bool setting_check(const char *variable, const char *text, struct err *err)
{
	const char *expected = setting_expected(variable, text);

	/* A URL may contain a password. */
	if (expected && strchr(text, '@'))
		return err_set(
			err, ERR_INVALID, "%s: expected %s, without \"@\"", variable, expected);
	return !expected ||
	       err_set(err, ERR_INVALID, "%s: \"%.100s\", expected %s", variable, text, expected);
}

bool setting_read_text(const char *variable, const char *text, const char **ret, struct err *err)
{
	if (!setting_find(variable))
		return err_set(err, ERR_INVALID, "%s: is not a setting of the gateway", variable);
	if (text)
		*ret = text;
	return !text || setting_check(variable, text, err);
}

bool setting_read_number(const char *variable, const char *text, unsigned int *ret, struct err *err)
{
	const struct setting *s = setting_find(variable);

	if (!s || s->is_valid != number_is_valid)
		return err_set(err, ERR_INVALID, "%s: is not a number of the gateway", variable);
	*ret = text ? (unsigned int)strtoul(text, NULL, 10) : s->otherwise;
	return !text || setting_check(variable, text, err);
}

bool setting_check_companions(
	bool (*is_set)(const void *self, const char *variable), const void *self, struct err *err)
{
	for (const struct setting *s = settings; s < settings + ARRAY_LEN(settings); s++)
		if (s->companion && is_set(self, s->variable) && !is_set(self, s->companion))
			return err_set(err, ERR_INVALID, "%s: is not valid alone; set %s, too",
				s->variable, s->companion);
	return true;
}

bool setting_looks_like_endpoint(const char *name)
{
	return strstr(name, "_endpoint_") || strcasestr(name, "_prod_endpoint_") ||
	       strcasestr(name, "_sand_endpoint_");
}
