#include <fcntl.h>
#include <sys/mman.h>

#include "gateway/core/contract/endpoint.h"
#include "gateway/nginx/apim.h"
#include "gateway/nginx/auth/credential_files.h"
#include "gateway/nginx/auth/introspect.h"
#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/auth/revocation_files.h"
#include "gateway/nginx/auth/revocation_poll.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/body/validation.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/fetch/resolv.h"
#include "gateway/nginx/fetch/trust.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/limit/replicas.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/request.h"
#include "gateway/nginx/response.h"
#include "gateway/nginx/telemetry/log.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/nginx/telemetry/spans.h"
#include "gateway/nginx/telemetry/usage.h"
#include "gateway/nginx/variable.h"
#include "lib/json/json.h"

struct apim *apim_of(ngx_http_request_t *r)
{
	return ngx_http_get_module_main_conf(r, ngx_http_apim_module);
}

struct apim *apim_of_cycle(ngx_cycle_t *cycle)
{
	return ngx_http_cycle_get_module_main_conf(cycle, ngx_http_apim_module);
}

bool apim_is_draining(const struct apim *m)
{
	return m->state && *m->state != 0;
}

bool apim_is_ending(const struct apim *m)
{
	return m->state && *m->state == 1;
}

static bool apim_is_started(const struct apim *m)
{
	return jwks_are_tried(m) && replicas_are_known(m) && revocations_are_known(m);
}

/* ---- configuration ---- */

static void *create_main(ngx_conf_t *cf)
{
	struct apim *m = ngx_pcalloc(cf->pool, sizeof(*m));

	if (m)
		m->n_counters = m->proxies = m->budget_percent = m->revision_everywhere =
			NGX_CONF_UNSET_UINT;
	if (m)
		m->trust_files = ngx_array_create(cf->pool, 2, sizeof(ngx_str_t));
	return m && m->trust_files ? m : NULL;
}

static void *create_location(ngx_conf_t *cf)
{
	struct apim_location *l = ngx_pcalloc(cf->pool, sizeof(*l));

	if (l)
		l->gateway = l->tokens = NGX_CONF_UNSET;
	return l;
}

static char *merge_location(ngx_conf_t *cf, void *parent, void *child)
{
	struct apim_location *outer = parent;
	struct apim_location *l = child;

	(void)cf;
	ngx_conf_merge_value(l->gateway, outer->gateway, 0);
	ngx_conf_merge_value(l->tokens, outer->tokens, 0);
	return NGX_CONF_OK;
}

ngx_int_t apim_health(ngx_http_request_t *r)
{
	static const struct span type = { "application/json", 16 };
	static const struct span body = { "{\"status\":\"healthy\"}", 20 };
	struct ctx *ctx = ctx_ensure(r);

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	ctx->is_quiet = true;
	if (!apim_is_started(apim_of(r)))
		return response_send(r, NGX_HTTP_SERVICE_UNAVAILABLE, type,
			span_of("{\"status\":\"starting\"}"));
	return response_send(r, NGX_HTTP_OK, type, body);
}

static char *set_handler(ngx_conf_t *cf, ngx_http_handler_pt handler)
{
	ngx_http_core_loc_conf_t *location =
		ngx_http_conf_get_module_loc_conf(cf, ngx_http_core_module);

	location->handler = handler;
	return NGX_CONF_OK;
}

static char *metrics_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *conf)
{
	(void)cmd;
	(void)conf;
	return set_handler(cf, metrics_handler);
}

static char *health_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *conf)
{
	(void)cmd;
	(void)conf;
	return set_handler(cf, apim_health);
}

static char *replicas_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *conf)
{
	struct apim *m = conf;
	ngx_str_t *args = cf->args->elts;

	(void)cmd;
	m->replicas_args = ngx_palloc(cf->pool, 4 * sizeof(*args));
	if (!m->replicas_args)
		return NGX_CONF_ERROR;
	ngx_memcpy(m->replicas_args, &args[1], 4 * sizeof(*args));
	return NGX_CONF_OK;
}

#define MAIN_FILE(directive, member)                                                               \
	{                                                                                          \
		ngx_string(directive), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1, ngx_conf_set_str_slot, \
			NGX_HTTP_MAIN_CONF_OFFSET, offsetof(struct apim, member), NULL             \
	}

static ngx_command_t commands[] = {
	/* http: what the gateway serves. Loaded by `nginx -t` too; a contract that is refused never
	   starts. */
	MAIN_FILE("apim_contract", contract_file),
	/* http: default /etc/resolv.conf and /etc/hosts */
	MAIN_FILE("apim_resolv_conf", resolv_file),
	MAIN_FILE("apim_hosts", hosts_file),
	/* http: its first byte is 1 while the gateway drains, 2 around a reload; written by the
	   launcher */
	MAIN_FILE("apim_state", state_file),
	/* http: the folder with <security>.json of every scheme of the contract */
	MAIN_FILE("apim_credentials", credentials_dir),
	/* http: one jti per line, read again when it changes */
	MAIN_FILE("apim_revoked", revoked_file),
	/* http: where the portal's last list is kept; not used without PORTAL_LIVE_URL */
	MAIN_FILE("apim_live", live_file),
	/* http: the folder where gateway-usage listens, and counts */
	MAIN_FILE("apim_usage", usage_dir),
	/* http, may stand several times: certificates that backends' certificates have to lead to
	 */
	{ ngx_string("apim_trust"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1,
		ngx_conf_set_str_array_slot, NGX_HTTP_MAIN_CONF_OFFSET,
		offsetof(struct apim, trust_files), NULL },
	/* http: how many counters of rate limits there is room for */
	{ ngx_string("apim_counters"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1, ngx_conf_set_num_slot,
		NGX_HTTP_MAIN_CONF_OFFSET, offsetof(struct apim, n_counters), NULL },
	{ ngx_string("apim_trusted_proxies"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1,
		ngx_conf_set_num_slot, NGX_HTTP_MAIN_CONF_OFFSET, offsetof(struct apim, proxies),
		NULL },
	{ ngx_string("apim_client_budget"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1,
		ngx_conf_set_num_slot, NGX_HTTP_MAIN_CONF_OFFSET,
		offsetof(struct apim, budget_percent), NULL },
	/* http: the value of X-Apim-Revision, and whether all responses have it */
	MAIN_FILE("apim_revision", revision),
	{ ngx_string("apim_revision_everywhere"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1,
		ngx_conf_set_num_slot, NGX_HTTP_MAIN_CONF_OFFSET,
		offsetof(struct apim, revision_everywhere), NULL },
	/* http: name of all replicas, own address, UDP port of all, file with their common key */
	{ ngx_string("apim_replicas"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE4, replicas_directive,
		NGX_HTTP_MAIN_CONF_OFFSET, 0, NULL },
	/* location: requests are judged by the contract */
	{ ngx_string("apim_gateway"), NGX_HTTP_LOC_CONF | NGX_CONF_FLAG, ngx_conf_set_flag_slot,
		NGX_HTTP_LOC_CONF_OFFSET, offsetof(struct apim_location, gateway), NULL },
	/* location: of the contract, only the key manager's endpoints are there */
	{ ngx_string("apim_tokens"), NGX_HTTP_LOC_CONF | NGX_CONF_FLAG, ngx_conf_set_flag_slot,
		NGX_HTTP_LOC_CONF_OFFSET, offsetof(struct apim_location, tokens), NULL },
	{ ngx_string("apim_metrics"), NGX_HTTP_LOC_CONF | NGX_CONF_NOARGS, metrics_directive, 0, 0,
		NULL },
	{ ngx_string("apim_health"), NGX_HTTP_LOC_CONF | NGX_CONF_NOARGS, health_directive, 0, 0,
		NULL },
	/* upstream: the verdict's backend */
	{ ngx_string("apim_balancer"), NGX_HTTP_UPS_CONF | NGX_CONF_NOARGS, upstream_directive, 0,
		0, NULL },
	ngx_null_command,
};

/* ---- what is derived from the contract ---- */

static void free_arena(void *a)
{
	arena_free(a);
}

static const char *text_of(struct arena *a, const ngx_str_t *s, const char *otherwise)
{
	return s->len > 0 ? arena_dupn(a, s->data, s->len) : otherwise;
}

/* A function of its own: getenv returns what may be changed. */
static const char *from_environment(const void *self, const char *name)
{
	(void)self;
	return getenv(name);
}

static bool load_contract(struct apim *m, struct err *err)
{
	const char *path = text_of(m->arena, &m->contract_file, "");
	AUTO(arena_auto) struct arena *tmp = arena_new();

	m->contract = contract_load_file(m->arena, path, err);
	if (!m->contract)
		return false;
	m->fingerprint =
		arena_dupn(m->arena, json_sha256(tmp, contract_json(tmp, m->contract)), 12);
	return contract_override(
		m->arena, m->contract, &(struct environment){ from_environment, NULL }, err);
}

static void gather_auth_headers(struct apim *m)
{
	const struct contract *c = m->contract;
	size_t n = 0;

	m->auth_headers = arena_alloc(m->arena, (c->n_apis + 1) * sizeof(*m->auth_headers));
	for (size_t i = 0; i < c->n_apis; i++) {
		size_t k = 0;

		while (k < n && strcmp(m->auth_headers[k], c->apis[i].auth_header) != 0)
			k++;
		if (k == n)
			m->auth_headers[n++] = c->apis[i].auth_header;
	}
}

/* Asking for IPv6 addresses that cannot be reached only costs time. */
static bool has_ipv6(void)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *interfaces = resolv_read(a, "/proc/net/if_inet6");
	size_t n = 0;

	for (const char *p = interfaces; (p = strchr(p, '\n')); p++)
		n++;
	return n > 1; /* the loop-back interface has one */
}

static bool make_resolver(ngx_conf_t *cf, struct apim *m, const struct resolv *resolv)
{
	static u_char without_ipv6[] = "ipv6=off";
	ngx_str_t names[RESOLV_MAX_SERVERS + 1];
	ngx_uint_t n = 0;

	for (size_t i = 0; i < resolv->n_servers; i++) {
		const char *server = resolv->servers[i];
		bool is_ipv6 = strchr(server, ':') != strrchr(server, ':') && server[0] != '[';

		server = arena_printf(m->arena, is_ipv6 ? "[%s]" : "%s", server);
		names[n++] = (ngx_str_t){ strlen(server), (u_char *)(uintptr_t)server };
	}
	if (n == 0)
		return true;
	if (!has_ipv6())
		names[n++] = (ngx_str_t){ sizeof(without_ipv6) - 1, without_ipv6 };
	m->resolver = ngx_resolver_create(cf, names, n);
	return m->resolver != NULL;
}

static void unmap(void *page)
{
	(void)munmap(page, 1);
}

static bool map_state(ngx_conf_t *cf, struct apim *m)
{
	const char *path = text_of(m->arena, &m->state_file, NULL);
	int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, 0);
	void *page;

	if (fd < 0)
		return true;
	page = mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0);
	(void)close(fd);
	if (page == MAP_FAILED || !cleanup)
		return false;
	cleanup->handler = unmap;
	cleanup->data = page;
	m->state = page;
	return true;
}

static bool prepare(ngx_conf_t *cf, struct apim *m)
{
	struct resolv *resolv = arena_alloc(m->arena, sizeof(*resolv));
	struct err err;

	if (!load_contract(m, &err) || !hook_test(m, &err)) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0, "%s", err.msg);
		return false;
	}
	gather_auth_headers(m);
	resolv_parse(m->arena,
		resolv_read(m->arena, text_of(m->arena, &m->resolv_file, "/etc/resolv.conf")),
		resolv);
	m->resolv = resolv;
	m->hosts_text = resolv_read(m->arena, text_of(m->arena, &m->hosts_file, "/etc/hosts"));
	spans_setup(cf, m);
	jwks_setup(m);
	usage_setup(cf, m);
	return live_setup(cf, m) && map_state(cf, m) && make_resolver(cf, m, resolv) &&
	       trust_setup(cf, m) && validation_setup(cf, m) && replicas_prepare(cf, m) &&
	       metrics_zone(cf, m) == NGX_OK && counters_zone(cf, m) == NGX_OK && cache_zone(cf, m);
}

static char *init_main(ngx_conf_t *cf, void *conf)
{
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, 0);
	struct apim *m = conf;

	if (!cleanup)
		return NGX_CONF_ERROR;
	if (m->contract_file.len == 0) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0, "apim_contract: expected in http {}");
		return NGX_CONF_ERROR;
	}
	ngx_conf_init_uint_value(m->proxies, 0);
	ngx_conf_init_uint_value(m->budget_percent, 100);
	m->arena = arena_new();
	cleanup->handler = free_arena;
	cleanup->data = m->arena;
	return prepare(cf, m) ? NGX_CONF_OK : NGX_CONF_ERROR;
}

static bool add_handler(ngx_conf_t *cf, ngx_http_phases phase, ngx_http_handler_pt handler)
{
	ngx_http_core_main_conf_t *core =
		ngx_http_conf_get_module_main_conf(cf, ngx_http_core_module);
	ngx_http_handler_pt *h = ngx_array_push(&core->phases[phase].handlers);

	if (h)
		*h = handler;
	return h != NULL;
}

static ngx_int_t postconfiguration(ngx_conf_t *cf)
{
	if (!add_handler(cf, NGX_HTTP_ACCESS_PHASE, request_access) ||
		!add_handler(cf, NGX_HTTP_LOG_PHASE, log_request))
		return NGX_ERROR;
	response_init();
	return NGX_OK;
}

/* ---- workers ---- */

static ngx_int_t init_module(ngx_cycle_t *cycle)
{
	(void)cycle;
	log_open();
	return NGX_OK;
}

static ngx_int_t init_process(ngx_cycle_t *cycle)
{
	struct apim *m = apim_of_cycle(cycle);
	struct core_counters counters;

	if (!m || !m->contract || ngx_process == NGX_PROCESS_HELPER)
		return NGX_OK; /* no http {}, or what keeps the cache in order */
	client_start(m, cycle);
	counters = counters_of(m);
	m->core = core_new(m->contract, &(struct core_options){ .counters = &counters });
	upstream_start(m);
	live_start(m, cycle);
	return hook_start(m, cycle->log) && watch_start(m, cycle) && jwks_start(m, cycle) &&
			       revocations_start(m, cycle) && replicas_start(m, cycle)
		       ? NGX_OK
		       : NGX_ERROR;
}

static void exit_process(ngx_cycle_t *cycle)
{
	struct apim *m = apim_of_cycle(cycle);

	log_flush();
	usage_flush();
	if (!m || !m->core)
		return;
	upstream_stop(m);
	introspect_stop_all();
	watch_stop(m);
	jwks_stop(m);
	spans_stop(m);
	live_stop(m);
	revocations_stop(m);
	hook_stop(m);
	replicas_stop(m);
	core_free(m->core);
	m->core = NULL;
	request_worker_exit();
}

static ngx_http_module_t http = {
	.preconfiguration = variable_init,
	.postconfiguration = postconfiguration,
	.create_main_conf = create_main,
	.init_main_conf = init_main,
	.create_loc_conf = create_location,
	.merge_loc_conf = merge_location,
};

ngx_module_t ngx_http_apim_module = {
	NGX_MODULE_V1,
	.ctx = &http,
	.commands = commands,
	.type = NGX_HTTP_MODULE,
	.init_module = init_module,
	.init_process = init_process,
	.exit_process = exit_process,
	NGX_MODULE_V1_PADDING,
};
