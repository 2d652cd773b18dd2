#include "lib/bus/admin.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/bus/link.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"

enum {
	MAX_SERVER_ID = 128,
	/* The mirror is limited by messages, because NATS would reserve the storage for a limit in
	 * bytes once for each subscriber. */
	MIRROR_MESSAGES = 10000,
	MIRROR_CONSUMERS = 100,
	/* JetStream errors */
	NO_MESSAGE = 10037,
	MIRROR_DIFFERS = 10055,
	STREAM_UNKNOWN = 10059,
};

/* Sends a system request to the server that the connection leads to. */
static bool server_ask(struct bus *b, struct arena *a, const char *verb, const char *request,
	const struct json **ret, struct err *err)
{
	char id[MAX_SERVER_ID] = "";
	int64_t code;

	if (!link_up(b, err))
		return false;
	(void)natsConnection_GetConnectedServerId(b->connection, id, sizeof(id));
	return link_ask_api(
		b, a, arena_printf(a, "$SYS.REQ.SERVER.%s.%s", id, verb), request, ret, &code, err);
}

bool bus_reload(struct bus *b, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *reply;

	/* The service imports of a new account work only after a second reload (NATS 2.15). */
	for (int i = 0; i < 2; i++)
		if (!server_ask(b, a, "RELOAD", "", &reply, err))
			return false;
	return true;
}

bool bus_health_problems(struct bus *b, struct arena *a, const struct json **ret, struct err *err)
{
	const struct json *reply = NULL;

	if (!server_ask(b, a, "HEALTHZ", "{\"details\":true}", &reply, err))
		return false;
	*ret = json_path(reply, "data", "errors", NULL);
	return true;
}

/* Returns the configuration of a subscriber's mirror, its filtered copy of the event stream. Part
 * of it is formatted by hand, because lib/json would write the nanoseconds of max_age with an
 * exponent. */
static const char *mirror_config(
	struct arena *a, const struct json *filters, const char *deliver, int replicas)
{
	struct json *sources = json_array(a);
	const struct json *mirror;

	json_foreach (filter, filters)
		json_add(sources, json_format(a, "{'src':%j}", filter));
	mirror = json_format(a,
		"{'name':%s,'external':{'api':%s,'deliver':%s},'subject_transforms':%j}",
		BUS_STREAM_EVENTS, BUS_ORIGIN_API, deliver, sources);
	return arena_printf(a,
		"{\"name\":\"" BUS_STREAM_EVENTS "\",\"storage\":\"file\",\"allow_direct\":true,"
		"\"max_age\":%d000000000,\"max_msgs\":%d,\"max_consumers\":%d,\"num_replicas\":%d,"
		"\"mirror\":%s}",
		BUS_EVENTS_KEPT_S, MIRROR_MESSAGES, MIRROR_CONSUMERS, replicas,
		json_text(a, mirror));
}

static bool mirror_is_connected(const struct json *mirror, struct err *err)
{
	const char *why = json_get_str(json_get(mirror, "error"), "description");

	return (!why && json_get_int(mirror, "active", -1) >= 0) ||
	       err_set(err, ERR_UNAVAILABLE, "the subscriber's stream receives no events: %s",
		       why ? why : "it is still connecting");
}

bool bus_ensure_mirror(struct bus *b, const struct json *filters, const char *deliver, int replicas,
	struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *config = mirror_config(a, filters, deliver, replicas);
	const struct json *info;
	int64_t code;

	if (link_ask_api(
		    b, a, "$JS.API.STREAM.UPDATE." BUS_STREAM_EVENTS, config, &info, &code, err))
		return mirror_is_connected(json_get(info, "mirror"), err);
	/* Create the stream if it is missing, or after deleting one that has other filters. */
	if (code != STREAM_UNKNOWN &&
		(code != MIRROR_DIFFERS || !bus_delete_stream(b, BUS_STREAM_EVENTS, err)))
		return false;
	return link_ask_api(b, a, "$JS.API.STREAM.CREATE." BUS_STREAM_EVENTS, config, &info, &code,
		       err) &&
	       mirror_is_connected(json_get(info, "mirror"), err);
}

/* The stream has no size limit, since bus-access enforces one. A limit here would also make NATS
 * store the stream in blocks of 8 MB instead of 4 MB. */
bool bus_ensure_quotas(struct bus *b, int replicas, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *config = json_text(
		a, json_format(a,
			   "{'name':%s,'subjects':[%s],'storage':'file','allow_direct':true,"
			   "'max_msgs_per_subject':%d,'max_msg_size':%d,'num_replicas':%d}",
			   BUS_STREAM_QUOTAS, BUS_QUOTA_PREFIX ">", BUS_QUOTA_BATCHES,
			   BUS_QUOTA_BATCH_BYTES, replicas));
	const struct json *info;
	int64_t code;

	if (link_ask_api(
		    b, a, "$JS.API.STREAM.UPDATE." BUS_STREAM_QUOTAS, config, &info, &code, err))
		return true;
	return code == STREAM_UNKNOWN &&
	       link_ask_api(
		       b, a, "$JS.API.STREAM.CREATE." BUS_STREAM_QUOTAS, config, &info, &code, err);
}

bool bus_any_subject(
	struct bus *b, struct arena *a, const char *stream, const char **ret, struct err *err)
{
	const struct json *reply = NULL;
	int64_t code;

	if (!link_ask_api(b, a, arena_printf(a, "$JS.API.STREAM.MSG.GET.%s", stream),
		    "{\"seq\":1,\"next_by_subj\":\">\"}", &reply, &code, err) &&
		code != STREAM_UNKNOWN && code != NO_MESSAGE)
		return false;
	*ret = json_get_str(json_get(reply, "message"), "subject");
	return true;
}

bool bus_purge(struct bus *b, const char *stream, const char *filter, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *reply;
	int64_t code;

	return link_ask_api(b, a, arena_printf(a, "$JS.API.STREAM.PURGE.%s", stream),
		json_text(a, json_format(a, "{'filter':%s}", filter)), &reply, &code, err);
}

bool bus_delete_stream(struct bus *b, const char *name, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *reply;
	int64_t code;

	return link_ask_api(b, a, arena_printf(a, "$JS.API.STREAM.DELETE.%s", name), "", &reply,
		       &code, err) ||
	       code == STREAM_UNKNOWN;
}
