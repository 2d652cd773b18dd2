/* Each namespace has its own NATS account for quotas. In a shared account, a gateway could direct a
 * reply to another namespace's subject, because NATS does not check permissions for reply
 * subjects. */
#include "bus-access/quota/quota.h"
#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "lib/svc/options.h"

#define READ_SUBJECT "$JS.API.DIRECT.GET." BUS_STREAM_QUOTAS

static const char *admin_name(const struct access *x, const char *ns)
{
	return arena_printf(x->arena, "admin-%s", bus_quota_user(x->arena, ns));
}

static const char *admin_password(const struct access *x, const char *ns)
{
	return bus_derive(x->arena, x->options->nats_password, admin_name(x, ns));
}

/* Returns a NATS service import. Requests to the subject `as` are forwarded to QUOTA_ACCOUNT under
 * a subject that contains the namespace, so a gateway cannot choose another namespace. */
static struct json *request_import(
	struct arena *a, const char *ns, const char *request, const char *as)
{
	return json_format(a, "{'service':{'account':%s,'subject':%s},'to':%s}", QUOTA_ACCOUNT,
		arena_printf(a, QUOTA_REQUEST_PREFIX "%s.%s", ns, request), as);
}

/* Returns the account for a namespace's gateways. They may subscribe to each other's writes. */
static struct json *gateway_account(const struct access *x, const char *ns)
{
	struct arena *a = x->arena;
	const char *user = bus_quota_user(a, ns);
	const char *writes = BUS_QUOTA_PREFIX ">";

	return json_format(a,
		"{'imports':[%j,%j],'users':[{'user':%s,'password':%s,'permissions':"
		"{'subscribe':['_INBOX.gateway.>',%s],'publish':[%s,%s]}}]}",
		request_import(a, ns, writes, writes), request_import(a, ns, "read", READ_SUBJECT),
		user, bus_derive(a, gateways_key(x), user), writes, writes, READ_SUBJECT);
}

/* Returns the account that holds an earlier release's stream. It has no user for gateways, so the
 * stream cannot change during its migration. */
static struct json *earlier_account(const struct access *x, const char *ns)
{
	return json_format(x->arena,
		"{'jetstream':{'max_streams':1},'users':[{'user':%s,'password':%s}]}",
		admin_name(x, ns), admin_password(x, ns));
}

const char *quotas_text(const struct access *x)
{
	struct arena *a = x->arena;
	struct str text;

	str_init(&text, a, JSON_MAX_TEXT);
	vec_foreach (const char *, ns, &x->namespaces) {
		str_addf(&text, "\"counts-%s\": %s\n", ns, json_text(a, gateway_account(x, ns)));
		if (store_has_earlier_quotas(x, ns))
			str_addf(&text, "\"%s\": %s\n", bus_quota_user(a, ns),
				json_text(a, earlier_account(x, ns)));
	}
	return text.ptr;
}

struct bus *quotas_connect_earlier(const struct access *x, const char *ns, struct err *err)
{
	return admin_connect(x, admin_name(x, ns), admin_password(x, ns), err);
}
