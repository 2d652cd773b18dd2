#include "gateway/launcher/settings.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"

static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-";

static const struct {
	const char *variable;
	size_t offset;
	const char *otherwise;
} texts[] = {
#define TEXT(variable, member, otherwise)                                                          \
	{                                                                                          \
		variable, offsetof(struct settings, member), otherwise                             \
	}
	TEXT("GATEWAY_CONTRACT", contract, "/etc/gateway/contract.json"),
	TEXT("GATEWAY_BUNDLE", bundle, "/etc/gateway/documents.jsonl"),
	TEXT("GATEWAY_STAGE_DIR", stage_dir, "/etc/gateway/stage"),
	TEXT("GATEWAY_REVISION", revision, NULL),
	TEXT("GATEWAY_RUN_DIR", run_dir, "/tmp/gateway"),
	TEXT("GATEWAY_TLS_DIR", tls_dir, "/etc/gateway/tls"),
	TEXT("GATEWAY_TRUST_DIR", trust_dir, "/etc/gateway/trust"),
	TEXT("GATEWAY_CREDENTIALS_DIR", credentials_dir, "/etc/gateway/credentials"),
	TEXT("GATEWAY_REVOKED", revoked, "/etc/gateway/revoked/list"),
	TEXT("GATEWAY_REPLICAS", replicas, NULL),
	TEXT("GATEWAY_REPLICAS_ADDRESS", replicas_address, NULL),
	TEXT("GATEWAY_REPLICAS_KEY", replicas_key, "/etc/gateway/replicas/key"),
	TEXT("GATEWAY_CLIENT_TRUST_DIR", client_trust_dir, "/etc/gateway/clients"),
	TEXT("GATEWAY_LOG_LEVEL", log_level, "warn"),
	TEXT("GATEWAY_BIND", bind, NULL),
	TEXT("GATEWAY_NGINX", nginx, "/usr/sbin/nginx"),
	TEXT("GATEWAY_MODULE", module, "/usr/lib/nginx/modules/ngx_http_apim_module.so"),
	TEXT("GATEWAY_TOOLKIT", toolkit, "/usr/bin/toolkit"),
	TEXT("GATEWAY_CA_BUNDLE", ca_bundle, "/etc/ssl/certs/ca-certificates.crt"),
	TEXT("GATEWAY_RESOLV_CONF", resolv_conf, "/etc/resolv.conf"),
	TEXT("GATEWAY_HOSTS", hosts, "/etc/hosts"),
	TEXT("GATEWAY_QUOTAS_URL", quotas_url, NULL),
	TEXT("GATEWAY_USAGE_URL", usage_url, NULL),
	TEXT("GATEWAY_USAGE_PROGRAM", usage_program, "/usr/bin/gateway-usage"),
};

static const struct {
	const char *variable;
	size_t offset;
} numbers[] = {
	{ "GATEWAY_WORKERS", offsetof(struct settings, workers) },
	{ "GATEWAY_MEMORY_MIB", offsetof(struct settings, memory_mib) },
	{ "GATEWAY_REVISION_HEADER", offsetof(struct settings, revision_header) },
	{ "GATEWAY_PRE_STOP_SECONDS", offsetof(struct settings, pre_stop_s) },
	{ "GATEWAY_DRAIN_SECONDS", offsetof(struct settings, drain_s) },
	{ "GATEWAY_LIMIT_COUNTERS", offsetof(struct settings, limit_counters) },
	{ "GATEWAY_TRUSTED_PROXIES", offsetof(struct settings, trusted_proxies) },
	{ "GATEWAY_CLIENT_BUDGET", offsetof(struct settings, client_budget) },
	{ "GATEWAY_REPLICAS_PORT", offsetof(struct settings, replicas_port) },
	{ "GATEWAY_HTTPS_ONLY", offsetof(struct settings, https_only) },
	{ "GATEWAY_HTTP_PORT", offsetof(struct settings, http_port) },
	{ "GATEWAY_HTTPS_PORT", offsetof(struct settings, https_port) },
	{ "GATEWAY_METRICS_PORT", offsetof(struct settings, metrics_port) },
	{ "GATEWAY_TOKEN_PORT", offsetof(struct settings, token_port) },
};

static bool text_ok(const char *text, const char *allowed)
{
	return *text && strspn(text, allowed) == strlen(text);
}

char *settings_sibling(struct arena *a, const char *name)
{
	char program[PATH_MAX];

	return arena_printf(a, "%s/%s",
		realpath("/proc/self/exe", program) ? dirname(program) : "/usr/bin", name);
}

/* A checkout's build has the module and the other programs near this program. */
static void siblings_find(struct settings *s)
{
	const struct {
		const char *variable;
		const char *relative;
		const char **path;
	} files[] = {
		{ "GATEWAY_MODULE", "../gateway/ngx_http_apim_module.so", &s->module },
		{ "GATEWAY_TOOLKIT", "toolkit", &s->toolkit },
		{ "GATEWAY_USAGE_PROGRAM", "gateway-usage", &s->usage_program },
	};
	static char found[ARRAY_LEN(files)][PATH_MAX + 64];
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(files); i++) {
		(void)snprintf(
			found[i], sizeof(found[i]), "%s", settings_sibling(a, files[i].relative));
		if (!getenv(files[i].variable) && access(found[i], R_OK) == 0 &&
			text_ok(found[i], letters))
			*files[i].path = found[i];
	}
}

static bool variable_is_set(const void *self UNUSED, const char *variable)
{
	return getenv(variable) != NULL;
}

bool settings_read(struct settings *ret, struct err *err)
{
	*ret = (struct settings){ 0 };
	for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
		const char **to = (const char **)((char *)ret + texts[i].offset);

		*to = texts[i].otherwise;
		if (!setting_read_text(texts[i].variable, getenv(texts[i].variable), to, err))
			return false;
	}
	for (size_t i = 0; i < ARRAY_LEN(numbers); i++) {
		unsigned int *to = (unsigned int *)((char *)ret + numbers[i].offset);

		if (!setting_read_number(numbers[i].variable, getenv(numbers[i].variable), to, err))
			return false;
	}
	siblings_find(ret);
	return setting_check_companions(variable_is_set, NULL, err);
}

bool settings_of_directory(struct settings *s, const char *dir, struct err *err)
{
	static char contract[PATH_MAX + 16];
	static char run[PATH_MAX + 16];
	char at[PATH_MAX];

	if (!realpath(dir, at))
		return err_set(err, ERR_NOT_FOUND, "%.200s: %s", dir, strerrordesc_np(errno));
	if (!text_ok(at, letters))
		return err_set(err, ERR_INVALID, "%.200s: expected a path of %s", at, letters);
	(void)snprintf(contract, sizeof(contract), "%s/contract.json", at);
	(void)snprintf(run, sizeof(run), "%s/run", at);
	s->contract = contract;
	s->run_dir = run;
	return true;
}
