/* Generates the NATS configuration for EventSubscribers. Each gets its own account, which isolates
 * its subjects from all others, and imports only the events of the namespaces that it may read. */
#include "bus-access/access.h"
#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/bus/admin.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "lib/svc/options.h"

enum {
	MAX_CONNECTIONS = 100,
	MAX_SUBSCRIPTIONS = 1000, /* per connection */
};

/* Derives a password from the password of bus-access and the account's name, so that nothing has to
 * be stored. The name contains the EventSubscriber's uid, so a recreated subscriber gets a new
 * password. */
static const char *derive_password(const struct access *x, const char *account, const char *role)
{
	return bus_derive(x->arena, x->options->nats_password,
		arena_printf(x->arena, "%s/%s", account, role));
}

static int text_compare(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

/* Lists the subscriber's subjects. They are sorted, so that reordering spec.namespaces does not
 * replace the stream. */
static struct json *list_subjects(struct arena *a, const struct json *subscriber, bool with_usage)
{
	struct vec namespaces = json_texts(a, json_path(subscriber, "spec", "namespaces", NULL));
	struct json *subjects = json_array(a);

	if (namespaces.n > 1)
		qsort(namespaces.at, namespaces.n, sizeof(void *), text_compare);
	vec_foreach (const char *, ns, &namespaces) {
		if (str_eq(ns, "*"))
			return json_format(a, "['evt.>']");
		json_add_str(a, subjects, arena_printf(a, "evt.*.*.%s.*", ns));
		if (with_usage)
			json_add_str(a, subjects, arena_printf(a, "evt.usage.%s.*", ns));
	}
	return subjects;
}

struct account account_of(const struct access *x, const struct json *subscriber)
{
	struct arena *a = x->arena;
	const char *name = arena_printf(a, ACCOUNT_PREFIX "%s", meta_uid(subscriber));

	return (struct account){
		.name = name,
		.user = arena_printf(a, ACCOUNT_PREFIX "%s", ref_of(subscriber).name),
		.password = derive_password(x, name, "user"),
		.admin = arena_printf(a, "admin-%s", meta_uid(subscriber)),
		.admin_password = derive_password(x, name, "admin"),
		.deliver = arena_printf(a, "mirror.%s", name),
		.stored = list_subjects(a, subscriber, false),
		.live = list_subjects(a, subscriber, true),
	};
}

static struct json *import_stream(struct arena *a, const char *account, const char *subject)
{
	return json_format(a, "{'stream':{'account':%s,'subject':%s}}", account, subject);
}

static struct json *import_service(struct arena *a, const char *subject, const char *as)
{
	return json_prune(json_format(a, "{'service':{'account':%s,'subject':%s},'to':%s}",
		OPERATOR_ACCOUNT, subject, as));
}

/* Lists what a subscriber's account imports from other accounts: the JetStream subjects that feed
 * its mirror of the event stream, and the live events of its namespaces. */
static struct json *list_imports(struct arena *a, const struct account *c)
{
#define CREATE ".CONSUMER.CREATE." BUS_STREAM_EVENTS
	struct json *imports = json_array(a);

	json_add(imports, import_service(a, "$JS.API" CREATE, BUS_ORIGIN_API CREATE));
	json_add(imports, import_service(a, "$JS.API" CREATE ".>", BUS_ORIGIN_API CREATE ".>"));
	json_add(imports, import_service(a, "$JS.FC.>", NULL));
	json_add(imports, import_stream(a, OPERATOR_ACCOUNT, arena_printf(a, "%s.>", c->deliver)));
	json_foreach (subject, c->live) {
		const char *text = json_str(subject);

		json_add(imports, import_stream(a, OPERATOR_ACCOUNT, text));
		if (str_eq(text, "evt.>"))
			text = "evt.usage.>";
		if (str_starts(text, "evt.usage."))
			json_add(imports, import_stream(a, GATEWAY_ACCOUNT, text));
	}
	return imports;
}

/* Returns the account's two users: an administrator for bus-access, and the subscriber. The
 * subscriber may read streams and manage consumers. It may not call the JetStream API that is
 * imported from the operator's account, which reaches the events of all namespaces. */
static struct json *list_users(struct arena *a, const struct account *c)
{
	return json_format(a,
		"[{'user':%s,'password':%s},{'user':%s,'password':%s,'permissions':{'publish':["
		"'$JS.API.INFO','$JS.API.STREAM.NAMES','$JS.API.STREAM.LIST','$JS.API.STREAM.INFO.*',"
		"'$JS.API.STREAM.MSG.GET.*','$JS.API.DIRECT.GET.>','$JS.API.CONSUMER.>',"
		"'$JS.ACK.>','$JS.FC.>']}}]",
		c->admin, c->admin_password, c->user, c->password);
}

const char *accounts_text(const struct access *x)
{
	struct arena *a = x->arena;
	struct str text;

	str_init(&text, a, JSON_MAX_TEXT);
	vec_foreach (const struct object *, subscriber, &x->subscribers) {
		const struct account c = account_of(x, subscriber->json);
		const struct json *body = json_format(a,
			"{'jetstream':'enabled','limits':{'max_connections':%d,'max_subscriptions':%d},"
			"'users':%j,'imports':%j}",
			MAX_CONNECTIONS, MAX_SUBSCRIPTIONS, list_users(a, &c), list_imports(a, &c));

		str_addf(&text, "\"%s\": %s\n", c.name, json_text(a, body));
	}
	return text.ptr;
}
