#include "gateway/core/contract/setting.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/http/origin.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define DIGITS "0123456789"
#define PATH_CHARACTERS LOWER "ABCDEFGHIJKLMNOPQRSTUVWXYZ" DIGITS "/._-"

enum {
	MAX_DIGITS = 9,
};

/* Accepts only the variable's allowed characters. The launcher writes these texts into nginx.conf,
 * so none may contain its syntax. */
static bool text_is_valid(const struct setting_variable *s, const char *text)
{
	return *text && text[strspn(text, s->characters)] == '\0';
}

static bool digits_are_valid(const struct setting_variable *s UNUSED, const char *text)
{
	return strlen(text) <= MAX_DIGITS && text[strspn(text, DIGITS)] == '\0';
}

static bool number_is_valid(const struct setting_variable *s, const char *text)
{
	int64_t n = 0;

	return integer_parse(span_of(text), s->min, s->max, &n);
}

static bool log_level_is_valid(const struct setting_variable *s UNUSED, const char *text)
{
	static const char *const levels[] = { "debug", "info", "notice", "warn", "error", "crit",
		"alert", "emerg" };

	return str_is_among(text, levels, ARRAY_LEN(levels));
}

static bool address_is_valid(const struct setting_variable *s UNUSED, const char *text)
{
	struct in6_addr ignored;

	return inet_pton(strchr(text, ':') ? AF_INET6 : AF_INET, text, &ignored) == 1;
}

static bool listen_address_is_valid(const struct setting_variable *s, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (!strchr(text, ':'))
		return address_is_valid(s, text);
	return *text == '[' && str_ends(text, "]") &&
	       address_is_valid(s, arena_dupn(a, text + 1, strlen(text) - 2));
}

static bool url_is_valid(const struct setting_variable *s UNUSED, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract_target target;
	const char *path;
	struct err ignored;

	return !*text || jwks_url_parse(a, text, &target, &path, &ignored);
}

bool setting_solver_next(struct span *list, struct span *ret_host, struct origin *ret_solver)
{
	const struct span entry = span_before(*list, ',');

	*ret_host = span_before(entry, '=');
	if (ret_host->n == 0 ||
		!origin_parse_authority(span_from(entry, ret_host->n + 1), ret_solver) ||
		ret_solver->port == 0)
		return false;
	*list = span_from(*list, entry.n + 1);
	return true;
}

static bool solvers_are_valid(const struct setting_variable *s UNUSED, const char *text)
{
	struct span rest = span_of(text);
	struct origin solver;
	struct span host;

	while (rest.n > 0)
		if (!setting_solver_next(&rest, &host, &solver))
			return false;
	return true;
}

static bool hosts_are_valid(const struct setting_variable *s UNUSED, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct vec ignored;

	return host_list_read(a, text, &ignored);
}

/* clang-format off */
#define NUMBER(name, default_, min_, max_, meaning_) \
	{ (name), number_is_valid, "a number from " #min_ " to " #max_, (meaning_), \
	  #default_, .default_number = (default_), .min = (min_), .max = (max_) }
#define FLAG(name, meaning_) { (name), number_is_valid, "0 or 1", (meaning_), "0", .max = 1 }
#define PATH(name, default_, meaning_) \
	{ (name), text_is_valid, "only letters, digits and /._-", (meaning_), (default_), \
	  .characters = PATH_CHARACTERS }
#define OTHER(name, default_, check, text, meaning_) \
	{ (name), (check), (text), (meaning_), .default_text = (default_) }

const struct setting_variable setting_variables[] = {
	NUMBER("GATEWAY_WORKERS", 0, 0, 256,
		"The number of nginx workers. 0 starts one per CPU of the container's limit, or "
		"up to 4 if there is no limit, but at most one per 16 MiB of memory."),
	NUMBER("GATEWAY_MEMORY_MIB", 0, 0, 1048576,
		"The memory limit in MiB, which sets the budget for bodies and the point at which "
		"calls are shed. 0 uses the cgroup's limit."),
	NUMBER("GATEWAY_PRE_STOP_SECONDS", 4, 0, 3600,
		"How long the gateway keeps accepting connections after SIGTERM."),
	NUMBER("GATEWAY_DRAIN_SECONDS", 20, 0, 3600,
		"How long open calls have to finish once the gateway stops accepting connections."),
	NUMBER("GATEWAY_LIMIT_COUNTERS", 65536, 0, 16777216,
		"The maximum number of rate-limit counters in a pod."),
	NUMBER("GATEWAY_TRUSTED_PROXIES", 0, 0, 16,
		"The number of proxies in front of the gateway that append to X-Forwarded-For."),
	FLAG("GATEWAY_CHECK_PEER",
		"With 1, sourceRanges apply to the connection's address as well as to the client's. "
		"The operator sets it in the mode clusterIP until trustedProxies is set."),
	NUMBER("GATEWAY_CLIENT_BUDGET", 100, 0, 100000,
		"Scales each client address's budgets for failed requests, in percent. 0 disables "
		"the budgets."),
	NUMBER("GATEWAY_REPLICAS_PORT", 9798, 1, 65535,
		"The UDP port on which replicas share rate limits."),
	NUMBER("GATEWAY_HTTP_PORT", 0, 0, 65535,
		"The plain HTTP port. 0 uses the configured port, which defaults to 9090."),
	NUMBER("GATEWAY_HTTPS_PORT", 0, 0, 65535,
		"The HTTPS port. 0 uses the configured port, which defaults to 9095."),
	NUMBER("GATEWAY_METRICS_PORT", 0, 0, 65535,
		"The metrics port. 0 uses the configured port, which defaults to 9797."),
	NUMBER("GATEWAY_TOKEN_PORT", 0, 0, 65535,
		"The port for the key manager's endpoints. 0 uses the configured port, which "
		"defaults to 9096."),
	NUMBER("GATEWAY_REDIRECT_TO", 0, 0, 65535,
		"The HTTPS port to which GATEWAY_REDIRECT_PORT redirects. 0 closes that listener."),
	NUMBER("GATEWAY_REDIRECT_PORT", 9097, 1, 65535,
		"The port behind the Service's port 80, which only redirects and serves ACME "
		"challenges."),
	OTHER("GATEWAY_ACME_SOLVERS", NULL, solvers_are_valid,
		"a list such as shop.example=solver:8089,www.shop.example=solver:8089",
		"The server that gets each host's HTTP-01 challenges."),
	OTHER(HOST_LIST_VARIABLE, NULL, hosts_are_valid,
		"a list such as www.shop.example=www-tls,shop.example=www-tls>www.shop.example",
		"The hosts of a shared gateway, with their Secrets and redirects."),
	FLAG("GATEWAY_REVISION_HEADER", "Set it to 1 to add X-Apim-Revision to every response."),
	FLAG("GATEWAY_REQUIRE_HTTPS",
		"Set it to 1 to redirect or refuse the calls that a trusted proxy reports as plain "
		"HTTP."),
	FLAG("GATEWAY_HTTPS_ONLY",
		"Set it to 1 to close the plain HTTP port. It implies GATEWAY_REQUIRE_HTTPS."),
	{ SETTING_ROUTED_BY_HOST, text_is_valid, "host names with commas between them, or *",
	  .characters = LOWER DIGITS "-._,*",
	  .meaning = "The backends' hosts that get their own name as Host unless preserveHost is set, "
		"with commas between them. * stands for all." },
	PATH("GATEWAY_CONTRACT", "/etc/gateway/contract.json", "A compiled contract to serve."),
	PATH("GATEWAY_BUNDLE", "/etc/gateway/documents.jsonl",
		"The documents, which are compiled if there is no contract."),
	PATH("GATEWAY_STAGE_DIR", "/etc/gateway/stage",
		"The directory of the settings with which the documents are compiled."),
	PATH("GATEWAY_MEMBERS_DIR", NULL,
		"The directory of the members' settings and documents, in a shared gateway."),
	PATH("GATEWAY_ROLLOUT", NULL, "The ID of a shared gateway's pod template."),
	PATH("GATEWAY_REVISION", NULL, "The revision that the gateway starts with."),
	PATH("GATEWAY_RUN_DIR", "/tmp/gateway",
		"The directory in which the gateway writes its runtime files."),
	PATH("GATEWAY_TLS_DIR", "/etc/gateway/tls",
		"The directory that contains the gateway's tls.crt and tls.key."),
	PATH("GATEWAY_HOST_TLS_DIR", HOST_TLS_FOLDER,
		"The directory that has a subdirectory for each Secret of a shared gateway's hosts."),
	PATH("GATEWAY_TRUST_DIR", "/etc/gateway/trust",
		"The directory of CA certificates for verifying backends and issuers."),
	PATH("GATEWAY_CREDENTIALS_DIR", "/etc/gateway/credentials",
		"The directory that contains the users, consumers and keys of Securities."),
	PATH("GATEWAY_REVOKED", "/etc/gateway/revoked/list",
		"A file of revoked token IDs, one per line."),
	PATH("GATEWAY_REPLICAS_KEY", "/etc/gateway/replicas/key",
		"The file with the key that the gateway's replicas share."),
	PATH("GATEWAY_CLIENT_TRUST_DIR", "/etc/gateway/clients",
		"The directory of CA certificates for verifying client certificates."),
	PATH("GATEWAY_NGINX", "/usr/sbin/nginx", "The nginx program."),
	PATH("GATEWAY_MODULE", "/usr/lib/nginx/modules/ngx_http_apim_module.so",
		"The gateway's nginx module."),
	PATH("GATEWAY_TOOLKIT", "/usr/bin/toolkit", "The program that compiles the documents."),
	PATH("GATEWAY_CA_BUNDLE", "/etc/ssl/certs/ca-certificates.crt", "The system's CAs."),
	PATH("GATEWAY_RESOLV_CONF", "/etc/resolv.conf", "The file that lists the DNS servers."),
	PATH("GATEWAY_HOSTS", "/etc/hosts", "The hosts file, which takes precedence over DNS."),
	PATH("GATEWAY_USAGE_PROGRAM", "/usr/bin/gateway-usage",
		"The program that sends usage and quotas to the bus."),
	{ "GATEWAY_USAGE_URL", text_is_valid, "only letters, digits and /._-:,[]",
	  .characters = PATH_CHARACTERS ":,[]", .meaning = "The URL of the bus for usage events." },
	{ "GATEWAY_QUOTAS_URL", text_is_valid, "only letters, digits and /._-:,[]",
	  .characters = PATH_CHARACTERS ":,[]",
	  .meaning = "The URL of the bus that stores quotas." },
	{ "GATEWAY_REPLICAS", text_is_valid, "a host name in lower case",
	  .characters = LOWER DIGITS "-.", .companion = "GATEWAY_REPLICAS_ADDRESS",
	  .meaning = "The DNS name of the replicas that share rate limits." },
	OTHER("GATEWAY_REPLICAS_ADDRESS", NULL, address_is_valid, "an IP address",
		"The address at which the other replicas reach this one."),
	OTHER("GATEWAY_BIND", NULL, listen_address_is_valid,
		"an IPv4 address, or an IPv6 address in brackets",
		"The address to listen on. Defaults to all addresses."),
	OTHER("GATEWAY_LOG_LEVEL", "warn", log_level_is_valid,
		"debug, info, notice, warn, error, crit, alert or emerg",
		"The level of nginx's error log. At debug level, nginx logs passwords and tokens."),
	OTHER("GATEWAY_API_KEY_MAX_SECONDS", NULL, digits_are_valid, "a number of seconds",
		"The maximum lifetime of an API key that the gateway issues."),
	OTHER("PORTAL_LIVE_URL", NULL, url_is_valid, "a URL that begins with http:// or https://",
		"The URL of the portal's revocation list."),
};
/* clang-format on */

const size_t setting_variables_n = ARRAY_LEN(setting_variables);

static const struct setting_variable *setting_find(const char *variable)
{
	for (size_t i = 0; i < ARRAY_LEN(setting_variables); i++)
		if (str_eq(variable, setting_variables[i].variable))
			return &setting_variables[i];
	return NULL;
}

const char *setting_expected(const char *variable, const char *text)
{
	const struct setting_variable *s = setting_find(variable);

	return s && !s->is_valid(s, text) ? s->expected : NULL;
}

bool setting_check(const char *variable, const char *text, struct err *err)
{
	const char *expected = setting_expected(variable, text);

	/* Do not quote the value, which may be a URL with a password. */
	if (expected && strchr(text, '@'))
		return err_set(
			err, ERR_INVALID, "%s: expected %s, without \"@\"", variable, expected);
	return !expected ||
	       err_set(err, ERR_INVALID, "%s: \"%.100s\", expected %s", variable, text, expected);
}

bool setting_read_text(const char *variable, const char *text, const char **ret, struct err *err)
{
	const struct setting_variable *s = setting_find(variable);

	if (!s)
		return err_set(err, ERR_INVALID, "%s: is not a setting of the gateway", variable);
	*ret = text ? text : s->default_text;
	return !text || setting_check(variable, text, err);
}

bool setting_read_number(const char *variable, const char *text, unsigned int *ret, struct err *err)
{
	const struct setting_variable *s = setting_find(variable);

	if (!s || s->is_valid != number_is_valid)
		return err_set(err, ERR_INVALID, "%s: is not a number of the gateway", variable);
	*ret = (unsigned int)integer_or(text, s->min, s->max, s->default_number);
	return !text || setting_check(variable, text, err);
}

bool setting_check_companions(
	bool (*is_set)(const void *self, const char *variable), const void *self, struct err *err)
{
	for (const struct setting_variable *s = setting_variables;
		s < setting_variables + ARRAY_LEN(setting_variables); s++)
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
