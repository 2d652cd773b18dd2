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
} texts[] = {
	{ "GATEWAY_CONTRACT", offsetof(struct settings, contract) },
	{ "GATEWAY_BUNDLE", offsetof(struct settings, bundle) },
	{ "GATEWAY_STAGE_DIR", offsetof(struct settings, stage_dir) },
	{ "GATEWAY_MEMBERS_DIR", offsetof(struct settings, members_dir) },
	{ "GATEWAY_ROLLOUT", offsetof(struct settings, rollout) },
	{ "GATEWAY_REVISION", offsetof(struct settings, revision) },
	{ "GATEWAY_RUN_DIR", offsetof(struct settings, run_dir) },
	{ "GATEWAY_TLS_DIR", offsetof(struct settings, tls_dir) },
	{ "GATEWAY_TRUST_DIR", offsetof(struct settings, trust_dir) },
	{ "GATEWAY_CREDENTIALS_DIR", offsetof(struct settings, credentials_dir) },
	{ "GATEWAY_REVOKED", offsetof(struct settings, revoked) },
	{ "GATEWAY_REPLICAS", offsetof(struct settings, replicas) },
	{ "GATEWAY_REPLICAS_ADDRESS", offsetof(struct settings, replicas_address) },
	{ "GATEWAY_REPLICAS_KEY", offsetof(struct settings, replicas_key) },
	{ "GATEWAY_CLIENT_TRUST_DIR", offsetof(struct settings, client_trust_dir) },
	{ "GATEWAY_LOG_LEVEL", offsetof(struct settings, log_level) },
	{ "GATEWAY_BIND", offsetof(struct settings, bind) },
	{ "GATEWAY_NGINX", offsetof(struct settings, nginx) },
	{ "GATEWAY_MODULE", offsetof(struct settings, module) },
	{ "GATEWAY_TOOLKIT", offsetof(struct settings, toolkit) },
	{ "GATEWAY_CA_BUNDLE", offsetof(struct settings, ca_bundle) },
	{ "GATEWAY_RESOLV_CONF", offsetof(struct settings, resolv_conf) },
	{ "GATEWAY_HOSTS", offsetof(struct settings, hosts) },
	{ "GATEWAY_QUOTAS_URL", offsetof(struct settings, quotas_url) },
	{ "GATEWAY_USAGE_URL", offsetof(struct settings, usage_url) },
	{ "GATEWAY_USAGE_PROGRAM", offsetof(struct settings, usage_program) },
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
	{ "GATEWAY_CHECK_PEER", offsetof(struct settings, checks_peer) },
	{ "GATEWAY_CLIENT_BUDGET", offsetof(struct settings, client_budget) },
	{ "GATEWAY_REPLICAS_PORT", offsetof(struct settings, replicas_port) },
	{ "GATEWAY_REQUIRE_HTTPS", offsetof(struct settings, requires_https) },
	{ "GATEWAY_HTTPS_ONLY", offsetof(struct settings, https_only) },
	{ "GATEWAY_HTTP_PORT", offsetof(struct settings, http_port) },
	{ "GATEWAY_HTTPS_PORT", offsetof(struct settings, https_port) },
	{ "GATEWAY_METRICS_PORT", offsetof(struct settings, metrics_port) },
	{ "GATEWAY_TOKEN_PORT", offsetof(struct settings, token_port) },
	{ "GATEWAY_REDIRECT_PORT", offsetof(struct settings, redirect_port) },
	{ "GATEWAY_REDIRECT_TO", offsetof(struct settings, redirect_to) },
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
