#include "gateway/launcher/render.h"

#include <sys/param.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/setting.h"
#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/span.h"
#include "lib/base/str.h"

enum {
	MAX_CONF = 256 * 1024,
	CONNECTIONS_PER_MIB = 40,
	MIN_CONNECTIONS = 5120,
	MAX_CONNECTIONS = 32768,
	LEAST_BUFFER_KB = 34, /* a token of 16 KiB, and the headers that follow it */
};

/* Many clients read a refusal only after they have sent their body, which may pause as long as an
 * accepted one. Set for a whole server, this would also delay the end of HTTP/2 connections. */
#define LINGERING "\t\t\tlingering_timeout 60s;\n\t\t\tlingering_time 1h;\n"

/* One for each port: directive "http2" is for a whole server, and the plain port has no HTTP/2. The
 * request's target replaces the scheme and host of proxy_pass: see upstream.c. */
#define API_SERVER                                                                                 \
	"server {\n\t\t%s\n\n\t\tlocation / {\n\t\t\tapim_gateway on;\n" LINGERING                 \
	"\t\t\tproxy_pass https://backend;\n\t\t}\n\n\t\t%s\n\n\t\tlocation @grpc {\n"             \
	"\t\t\tapim_gateway on;\n\t\t\tgrpc_pass $apim_grpc_scheme://backend;\n\t\t}\n\t}"

/* No cache and no gRPC: what goes to the key manager is passed on as it is. */
#define TOKEN_SERVER                                                                               \
	"server {\n\t\t%s\n\n\t\tlocation / {\n\t\t\tapim_gateway on;\n\t\t\tapim_tokens on;\n"    \
	"\t\t\tproxy_pass https://backend;\n\t\t}\n\t}"

/* This server has no proxy_pass, so it cannot reach a backend. The directive is outside the
 * location, so that it also applies to the requests that nginx itself refuses. */
#define REDIRECT_SERVER                                                                            \
	"server {\n\t\t%s\n\t\tapim_redirect %u;\n\n\t\tlocation / {\n\t\t\tapim_gateway on;\n"    \
	"\t\t}\n\t}"

/* Only what says itself how long it is good is kept: there is no proxy_cache_valid. */
static const char cached_location[] = "location @cached {\n"
				      "\t\t\tapim_gateway on;\n"
				      "\t\t\tproxy_pass https://backend;\n"
				      "\t\t\tproxy_buffering on;\n"
				      /* X-Accel-Buffering counts here: streams pass at once. */
				      "\t\t\tproxy_ignore_headers X-Accel-Redirect X-Accel-Expires "
				      "X-Accel-Limit-Rate X-Accel-Charset;\n"
				      "\t\t\tproxy_cache answers;\n"
				      "\t\t\tproxy_cache_key $apim_cache_key;\n"
				      "\t\t\tproxy_cache_convert_head off;\n"
				      "\t\t\tif_modified_since before;\n"
				      "\t\t\tproxy_cache_bypass $apim_cache_bypass;\n"
				      "\t\t\tproxy_no_cache $apim_cache_no_store;\n"
				      "\t\t}";

struct place {
	const char *name;
	const char *text;
};

static const char *listen_text(struct arena *a, const struct settings *s, bool ipv6,
	unsigned int port, unsigned int otherwise, const char *options)
{
	const char *rest = arena_printf(a, "%u%s", port ? port : otherwise, options);

	if (s->bind)
		return arena_printf(a, "listen %s:%s backlog=1024;", s->bind, rest);
	return arena_printf(a, "listen %s backlog=1024;%s", rest,
		ipv6 ? arena_printf(a, "\n\t\tlisten [::]:%s ipv6only=on backlog=1024;", rest)
		     : "");
}

static const char *tls_listen_text(struct arena *a, const struct settings *s,
	const struct surroundings *around, bool has_http2, unsigned int port,
	unsigned int otherwise)
{
	const bool is_directive = has_http2 && around->has_http2_directive;

	return arena_printf(a, "%s%s",
		listen_text(a, s, around->ipv6, port, otherwise,
			has_http2 && !is_directive ? " ssl http2" : " ssl"),
		is_directive ? "\n\t\thttp2 on;" : "");
}

static const char *redirect_server_text(struct arena *a, const struct settings *s, bool ipv6)
{
	if (s->redirect_to == 0)
		return "";
	return arena_printf(a, REDIRECT_SERVER,
		listen_text(a, s, ipv6, s->redirect_port, SETTING_REDIRECT_PORT, ""),
		s->redirect_to);
}

static const char *number_text(struct arena *a, int64_t n)
{
	return arena_printf(a, "%lld", (long long)n);
}

/* Quotes a path, which may be NULL. The name of a cgroup can contain any character. */
static const char *path_text(struct arena *a, const char *path)
{
	struct str s;

	str_init(&s, a, MAX_CONF);
	str_add(&s, "\"");
	for (const char *c = path; c && *c; c++)
		str_addf(&s, "%s%c", *c == '"' || *c == '\\' ? "\\" : "", *c);
	str_add(&s, "\"");
	return s.ptr;
}

static const char *trust_text(struct arena *a, const char *const *files)
{
	struct str s;

	str_init(&s, a, MAX_CONF);
	for (; *files; files++)
		str_addf(&s, "%sapim_trust %s;", s.len > 0 ? "\n\t" : "", *files);
	return s.ptr;
}

/* Only asked for: what a request without one gets is the contract's business. */
static const char *clients_text(struct arena *a, const struct settings *s, bool has_trust)
{
	return arena_printf(a, "ssl_verify_client optional_no_ca;\n\tssl_verify_depth 5;%s",
		has_trust
			? arena_printf(a, "\n\tssl_client_certificate %s/clients.crt;", s->run_dir)
			: "");
}

/* Returns a worker's connection slots. They grow with the memory limit, so that raising the limit
 * makes room for more calls. A sixteenth of the file descriptors is left for files. */
static int64_t worker_connections(const struct surroundings *around)
{
	const int64_t wanted = (int64_t)around->memory_mib * CONNECTIONS_PER_MIB / around->workers;
	const int64_t n = MIN(MAX(wanted, MIN_CONNECTIONS), MAX_CONNECTIONS);

	return around->max_files > 0 ? MIN(n, around->max_files - around->max_files / 16) : n;
}

static char *template_fill(struct arena *a, const struct place *places, struct err *err)
{
	const char *at = template_text;
	struct str out;

	str_init(&out, a, MAX_CONF);
	for (const char *mark; (mark = strstr(at, "${"));) {
		const struct span name = span_before(span_of(mark + 2), '}');
		const struct place *p = places;

		while (p->name && !span_is(name, p->name))
			p++;
		if (!p->name)
			abort(); /* the template is ours */
		str_addf(&out, "%.*s%s", (int)(mark - at), at, p->text);
		at = name.at + name.n + 1;
	}
	str_add(&out, at);
	return str_ok(&out, "nginx.conf", err) ? out.ptr : NULL;
}

/* What this reads of the contract must be in contract_listener_text. */
char *render(struct arena *a, const struct settings *s, const struct contract *c,
	const struct surroundings *around, struct err *err)
{
	const bool ipv6 = around->ipv6;
	const char *http = listen_text(a, s, ipv6, s->http_port, c->http_port, "");
	const char *https = tls_listen_text(a, s, around, c->http2, s->https_port, c->https_port);
	const char *tokens = tls_listen_text(a, s, around, c->http2, s->token_port, c->token_port);
	const uint32_t header_kb = (c->max_uri_bytes + c->max_header_bytes) / 1024 + 2;
	const struct place places[] = {
		/* nginx' 0 is no limit; a contract's 0 is as good as 1. */
		{ "BODY_BYTES",
			number_text(a, c->max_body_bytes < 0 ? 0 : MAX(c->max_body_bytes, 1)) },
		{ "CLIENT_BUDGET", number_text(a, s->client_budget) },
		{ "CLIENT_CERTIFICATES",
			c->asks_for_certificates ? clients_text(a, s, around->client_trust) : "" },
		{ "CONNECTIONS", number_text(a, worker_connections(around)) },
		{ "CONTRACT", s->contract },
		{ "COUNTERS", number_text(a, s->limit_counters) },
		{ "CREDENTIALS", s->credentials_dir },
		{ "DRAIN_SECONDS", number_text(a, s->drain_s) },
		{ "HEADER_KB", number_text(a, MAX(header_kb, LEAST_BUFFER_KB)) },
		{ "HOSTS", s->hosts },
		{ "HTTPS_SERVER", arena_printf(a, API_SERVER, https, cached_location) },
		{ "HTTP_SERVER",
			s->https_only ? "" : arena_printf(a, API_SERVER, http, cached_location) },
		{ "IDLE_SECONDS", number_text(a, setting_idle_seconds(s->trusted_proxies)) },
		{ "LISTEN_METRICS", listen_text(a, s, ipv6, s->metrics_port, c->metrics_port, "") },
		{ "LOG_LEVEL", s->log_level },
		{ "MEMORY_LIMIT_FILE", path_text(a, around->memory_limit_file) },
		{ "MEMORY_MIB", number_text(a, around->memory_mib) },
		{ "MEMORY_STAT_FILE", path_text(a, around->memory_stat_file) },
		{ "MODULE", s->module },
		{ "MOUNTED", around->mounted ? around->mounted : "" },
		{ "REDIRECT_SERVER", redirect_server_text(a, s, ipv6) },
		{ "REPLICAS", !s->replicas ? ""
					   : arena_printf(a, "apim_replicas %s %s %u %s;",
						     s->replicas, s->replicas_address,
						     s->replicas_port, s->replicas_key) },
		{ "REQUIRE_HTTPS", number_text(a, s->requires_https || s->https_only) },
		{ "RESOLV_CONF", s->resolv_conf },
		{ "REVISION",
			s->revision ? arena_printf(a, "apim_revision %s;", s->revision) : "" },
		{ "REVISION_HEADER", number_text(a, s->revision_header) },
		{ "REVOKED", s->revoked },
		{ "RUN", s->run_dir },
		{ "TLS_DIR", around->user_key ? s->tls_dir : s->run_dir },
		{ "TOKEN_SERVER", c->token_port != 0 ? arena_printf(a, TOKEN_SERVER, tokens) : "" },
		{ "TRUST", trust_text(a, around->trust) },
		{ "CHECK_PEER", number_text(a, s->checks_peer) },
		{ "TRUSTED_PROXIES", number_text(a, s->trusted_proxies) },
		{ "USAGE", s->usage_url ? arena_printf(a, "apim_usage %s;", s->run_dir) : "" },
		{ "USER", around->is_root ? "user root;" : "" },
		{ "WORKERS", number_text(a, around->workers) },
		{ NULL, NULL },
	};

	return template_fill(a, places, err);
}
