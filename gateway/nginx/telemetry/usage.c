#include "gateway/nginx/telemetry/usage.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/un.h>

#include "gateway/core/contract/method.h"
#include "gateway/core/mcp/exchange.h"
#include "gateway/core/telemetry/usage.h"
#include "gateway/nginx/telemetry/flush.h"

/* The requests of a member that could not be sent. Its next record reports them. */
struct loss {
	struct loss *next;
	uint32_t n;
	char member[];
};

static void usage_flush(void);

static struct loss *losses;
static int sock = -1;
static struct sockaddr_un to;
static char waiting[USAGE_MAX_DATAGRAM];
static size_t n_waiting; /* bytes; 0: nothing */
static struct flush later = { .write = usage_flush, .period_ms = 1000 };

const struct usage_counts *usage_counts_of(const struct apim *m)
{
	return m->features[FEATURE_USAGE];
}

static void unmap(void *page)
{
	(void)munmap(page, sizeof(struct usage_counts));
}

/* Before workers are made, so that all have the socket. A failure of any kind only means that
 * nothing is told. */
bool usage_configure(ngx_conf_t *cf, struct apim *m)
{
	const char *dir = arena_dupn(m->arena, m->usage_dir.data, m->usage_dir.len);
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, 0);
	void *page = MAP_FAILED;
	int fd;

	if (m->usage_dir.len == 0)
		return true;
	to.sun_family = AF_UNIX;
	(void)snprintf(to.sun_path, sizeof(to.sun_path), "%s/" USAGE_SOCKET, dir);
	if (sock < 0)
		sock = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	fd = open(arena_printf(m->arena, "%s/" USAGE_COUNTS, dir), O_RDONLY | O_CLOEXEC);
	if (fd >= 0) {
		page = mmap(NULL, sizeof(struct usage_counts), PROT_READ, MAP_SHARED, fd, 0);
		(void)close(fd);
	}
	if (page == MAP_FAILED || !cleanup) {
		ngx_conf_log_error(NGX_LOG_WARN, cf, ngx_errno,
			"usage is not published: cannot map %s/" USAGE_COUNTS, dir);
		return true;
	}
	cleanup->handler = unmap;
	cleanup->data = page;
	m->features[FEATURE_USAGE] = page;
	return true;
}

/* Returns the link to the member's loss, or the link at the end of the list. */
static struct loss **loss_find(struct span member)
{
	struct loss **link = &losses;

	while (*link && !span_is(member, (*link)->member))
		link = &(*link)->next;
	return link;
}

static void loss_add(struct span member, uint32_t n)
{
	struct loss **link = loss_find(member);

	if (!*link) {
		*link = calloc(1, sizeof(**link) + member.n + 1);
		if (!*link)
			abort();
		memcpy((*link)->member, member.at, member.n);
	}
	(*link)->n += n;
}

static uint32_t loss_take(struct span member)
{
	struct loss **link = loss_find(member);
	struct loss *loss = *link;
	uint32_t n;

	if (!loss)
		return 0;
	n = loss->n;
	*link = loss->next;
	free(loss);
	return n;
}

static void waiting_lose(void)
{
	struct usage_reader reader;
	struct usage u;

	if (!usage_read(&reader, waiting, n_waiting))
		return;
	while (usage_next(&reader, &u))
		loss_add(u.member, 1 + u.lost);
}

static void usage_flush(void)
{
	if (n_waiting == 0)
		return;
	if (sendto(sock, waiting, n_waiting, MSG_DONTWAIT | MSG_NOSIGNAL,
		    (const struct sockaddr *)&to, sizeof(to)) != (ssize_t)n_waiting)
		waiting_lose();
	n_waiting = 0;
}

void usage_stop(struct apim *m UNUSED)
{
	usage_flush();
}

static size_t write_record(struct usage *u)
{
	size_t n;

	if (n_waiting == 0)
		n_waiting = usage_begin(waiting);
	n = usage_write(u, waiting, n_waiting);
	if (n > n_waiting)
		return n;
	usage_flush();
	u->lost += loss_take(u->member);
	n_waiting = usage_begin(waiting);
	return usage_write(u, waiting, n_waiting);
}

static void usage_set_cost(struct usage *u, const struct ctx *ctx)
{
	u->has_cost = true;
	if (ctx->cost.source == COST_ESTIMATED)
		u->cost.estimated = (uint64_t)ctx->cost.amount;
	else
		u->cost.reported = (uint64_t)ctx->cost.amount;
	if (ctx->verdict.cost)
		u->cost.limit = ctx->verdict.cost->metered;
}

/* What no API was asked for is nobody's usage. */
void usage_tell(ngx_http_request_t *r, struct apim *m, const struct ctx *ctx, ngx_uint_t status,
	uint64_t ms)
{
	const struct verdict *v = &ctx->verdict;

	if (!usage_counts_of(m) || !v->api)
		return;
	struct usage u = {
		.application = v->application,
		.application_id = v->application_id,
		.key_id = v->key_id,
		.limit = v->limit,
		.plan_limit = v->plan_limit,
		.began_s = (uint32_t)r->start_sec,
		.fault = (uint32_t)ctx->fault,
		.status = (uint16_t)status,
		.sandbox = v->sandbox,
		.ms = (uint32_t)ngx_min(ms, UINT32_MAX),
	};

	u.member = span_of(m->member->name);
	u.lost = loss_take(u.member);
	u.api = span_of(v->api->title);
	u.plan = span_of(v->plan);
	if (v->key_holder)
		u.consumer = *v->key_holder;
	u.version = span_of(v->api->version);
	u.operation = span_of(v->operation ? v->operation->id : NULL);
	u.method = span_of(v->operation ? api_method_name(v->api, v->operation->method) : NULL);
	u.path = span_of(v->operation ? v->path->template : NULL);
	u.tool = span_of(ctx->mcp && ctx->mcp->tool ? ctx->mcp->tool->name : NULL);
	if (status >= NGX_HTTP_BAD_REQUEST)
		u.request_id = ctx->id;
	if (v->api->cost != COST_NOWHERE)
		usage_set_cost(&u, ctx);
	u.backend_ms = (uint32_t)ngx_min(request_upstream_ms(r), UINT32_MAX);
	n_waiting = write_record(&u);
	flush_later(&later);
}
