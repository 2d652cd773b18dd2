/* The NATS users of gateways. Each namespace has one, which may publish only that namespace's
 * usage. */
#include "bus-access/access.h"
#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/svc/options.h"

const char *gateways_key(const struct access *x)
{
	return bus_derive(x->arena, x->options->nats_password, BUS_GATEWAY_KEY);
}

const char *gateways_text(const struct access *x)
{
	struct arena *a = x->arena;
	const char *key = gateways_key(x);
	struct json *users = json_array(a);

	vec_foreach (const char *, ns, &x->namespaces) {
		const char *user = bus_gateway_user(a, ns);

		json_add(users, json_format(a,
					"{'user':%s,'password':%s,'permissions':"
					"{'publish':[%s],'subscribe':['_INBOX.gateway.>']}}",
					user, bus_derive(a, key, user),
					arena_printf(a, "evt.usage.%s.*", ns)));
	}
	return arena_printf(a, "users: %s\n", json_text(a, users));
}
