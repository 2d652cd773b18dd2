/* The stored quotas of gateways. Each namespace has an account: NATS does not check a reply subject
 * against the sender's permissions, so permissions alone would not separate them. */
#include "bus-access/access.h"
#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/bus/admin.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "lib/svc/options.h"

static const char *admin_name(const struct access *x, const char *ns)
{
	return arena_printf(x->arena, "admin-%s", bus_quota_user(x->arena, ns));
}

static const char *admin_password(const struct access *x, const char *ns)
{
	return bus_derive(x->arena, x->options->nats_password, admin_name(x, ns));
}

const char *quotas_text(const struct access *x)
{
	struct arena *a = x->arena;
	struct str text;

	str_init(&text, a, JSON_MAX_TEXT);
	vec_foreach (const char *, ns, &x->namespaces) {
		const char *user = bus_quota_user(a, ns);
		const struct json *account = json_format(a,
			"{'jetstream':{'max_streams':1},'users':[{'user':%s,'password':%s},"
			"{'user':%s,'password':%s,'permissions':{'subscribe':['_INBOX.gateway.>'],"
			"'publish':['" BUS_QUOTA_PREFIX ">','$JS.API.DIRECT.GET." BUS_STREAM_QUOTAS
			"']}}]}",
			admin_name(x, ns), admin_password(x, ns), user,
			bus_derive(a, gateways_key(x), user));

		str_addf(&text, "\"%s\": %s\n", user, json_text(a, account));
	}
	return text.ptr;
}

bool quotas_reconcile(const struct access *x, const char *ns, bool *ret_exists, struct err *err)
{
	AUTO(bus_auto)
	struct bus *b = admin_connect(x, admin_name(x, ns), admin_password(x, ns), err);
	const struct kube_query query = { .kind = KIND_API, .ns = ns, .limit = 1 };
	struct vec apis = { 0 };

	if (!b || !x->kube.list(x->kube.self, x->arena, &query, &apis, err))
		return false;
	*ret_exists = apis.n > 0;
	return *ret_exists ? bus_ensure_quotas(b, x->replicas, err)
			   : bus_delete_stream(b, BUS_STREAM_QUOTAS, err);
}
