#include <fcntl.h>
#include <sys/mman.h>

#include "gateway/nginx/apim.h"
#include "gateway/nginx/body/mcp.h"
#include "gateway/nginx/body/override_search.h"
#include "gateway/nginx/body/request_validation.h"
#include "gateway/nginx/body/size_limit.h"
#include "gateway/nginx/features.h"
#include "gateway/nginx/health.h"
#include "gateway/nginx/limit/meter.h"
#include "gateway/nginx/log.h"
#include "gateway/nginx/port80.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/request.h"
#include "gateway/nginx/response.h"
#include "gateway/nginx/revision/follow.h"
#include "gateway/nginx/revision/progress.h"
#include "gateway/nginx/revision/revision.h"
#include "gateway/nginx/telemetry/error_log.h"
#include "gateway/nginx/telemetry/exposition.h"
#include "gateway/nginx/variable.h"

/* ---- configuration ---- */

static void *create_main(ngx_conf_t *cf)
{
	struct apim *m = ngx_pcalloc(cf->pool, sizeof(*m));

	if (m)
		m->memory_mib = m->n_counters = m->proxies = m->checks_peer = m->requires_https =
			m->budget_percent = m->revision_everywhere = NGX_CONF_UNSET_UINT;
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
	l->port80 = l->port80 ? l->port80 : outer->port80;
	return NGX_CONF_OK;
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
	return set_handler(cf, health_handler);
}

static char *stage_directive(ngx_conf_t *cf, ngx_command_t *cmd UNUSED, void *conf UNUSED)
{
	return set_handler(cf, follow_report_handler);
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
	/* http: the revisions that replace that contract; the file may be missing */
	MAIN_FILE("apim_offer", offer_file),
	/* http, may stand several times: path and hash of a certificate, for the report */
	{ ngx_string("apim_mounted"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE2, ngx_conf_set_keyval_slot,
		NGX_HTTP_MAIN_CONF_OFFSET, offsetof(struct apim, mounted_files), NULL },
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
	{ ngx_string("apim_memory_mib"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1, ngx_conf_set_num_slot,
		NGX_HTTP_MAIN_CONF_OFFSET, offsetof(struct apim, memory_mib), NULL },
	MAIN_FILE("apim_memory_limit_file", memory_limit_file),
	MAIN_FILE("apim_memory_stat_file", memory_stat_file),
	{ ngx_string("apim_trusted_proxies"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1,
		ngx_conf_set_num_slot, NGX_HTTP_MAIN_CONF_OFFSET, offsetof(struct apim, proxies),
		NULL },
	{ ngx_string("apim_check_peer"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1, ngx_conf_set_num_slot,
		NGX_HTTP_MAIN_CONF_OFFSET, offsetof(struct apim, checks_peer), NULL },
	{ ngx_string("apim_require_https"), NGX_HTTP_MAIN_CONF | NGX_CONF_TAKE1,
		ngx_conf_set_num_slot, NGX_HTTP_MAIN_CONF_OFFSET,
		offsetof(struct apim, requires_https), NULL },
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
	/* server: redirects to this HTTPS port, and serves no API */
	{ ngx_string("apim_redirect"), NGX_HTTP_SRV_CONF | NGX_CONF_TAKE1, port80_directive,
		NGX_HTTP_LOC_CONF_OFFSET, 0, NULL },
	{ ngx_string("apim_metrics"), NGX_HTTP_LOC_CONF | NGX_CONF_NOARGS, metrics_directive, 0, 0,
		NULL },
	{ ngx_string("apim_health"), NGX_HTTP_LOC_CONF | NGX_CONF_NOARGS, health_directive, 0, 0,
		NULL },
	{ ngx_string("apim_stage"), NGX_HTTP_LOC_CONF | NGX_CONF_NOARGS, stage_directive, 0, 0,
		NULL },
	/* upstream: the verdict's backend */
	{ ngx_string("apim_balancer"), NGX_HTTP_UPS_CONF | NGX_CONF_NOARGS, upstream_directive, 0,
		0, NULL },
	ngx_null_command,
};

/* ---- the root ---- */

static void free_arena(void *a)
{
	arena_free(a);
}

static void unmap(void *page)
{
	(void)munmap(page, 1);
}

static bool map_state(ngx_conf_t *cf, struct apim *m)
{
	const char *path = apim_text(m, &m->state_file, NULL);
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
	struct err err;

	if (!revision_root_load(m, &err)) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0, "%s", err.msg);
		return false;
	}
	return map_state(cf, m) && features_configure(cf, m) && progress_configure(cf, m);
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
	ngx_conf_init_uint_value(m->checks_peer, 0);
	ngx_conf_init_uint_value(m->requires_https, 0);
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
	if (!add_handler(cf, NGX_HTTP_POST_READ_PHASE, error_log_on_request) ||
		!add_handler(cf, NGX_HTTP_ACCESS_PHASE, request_access) ||
		!add_handler(cf, NGX_HTTP_LOG_PHASE, log_request))
		return NGX_ERROR;
	mcp_init();
	response_init();
	request_validation_init();
	meter_init();
	override_search_init();
	size_limit_init();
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

	if (!m || !m->contract)
		return NGX_OK; /* no http {} */
	return features_start(m, cycle) && follow_start(m) ? NGX_OK : NGX_ERROR;
}

static void exit_process(ngx_cycle_t *cycle)
{
	struct apim *m = apim_of_cycle(cycle);

	if (!m || !m->member || !m->member->current)
		return;
	log_open_requests(m);
	follow_stop(m);
	features_stop(m);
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
