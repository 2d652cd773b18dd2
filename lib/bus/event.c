/* Reads CloudEvents from the event stream, and converts them to their JSON format. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/link.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"

enum {
	READ_TIMEOUT_MS = 1000,
};

static const char *header_get(natsMsg *msg, const char *name)
{
	const char *value = NULL;

	return natsMsgHeader_Get(msg, name, &value) == NATS_OK ? value : NULL;
}

const struct json *event_decode(struct arena *a, natsMsg *msg)
{
	static const char *const attributes[] = { "specversion", "type", "source", "id", "time",
		"subject", "datacontenttype", "traceparent", "tracestate" };
	const int n = natsMsg_GetDataLength(msg);
	struct json *event = json_object(a);
	struct err ignored;

	for (size_t i = 0; i < ARRAY_LEN(attributes); i++)
		json_set_str(a, event, attributes[i],
			header_get(msg, arena_printf(a, "ce-%s", attributes[i])));
	/* The operator's first release did not set ce-time, so fall back to the time at which NATS
	 * stored the event. */
	if (!json_get(event, "time"))
		json_set_str(a, event, "time", header_get(msg, "Nats-Time-Stamp"));
	if (n > 0)
		json_set(
			a, event, "data", json_parse(a, natsMsg_GetData(msg), (size_t)n, &ignored));
	return event;
}

bool event_read_last(
	void *self, struct arena *a, const char *filter, const struct json **ret, struct err *err)
{
	const char *request = json_text(a, json_format(a, "{'last_by_subj':%s}", filter));
	const struct bus_message m = { .subject = "$JS.API.DIRECT.GET." BUS_STREAM_EVENTS,
		.data = request,
		.n = strlen(request) };
	natsMsg *reply = NULL;
	const char *status;
	struct json *event;

	if (!link_request(self, a, &m, READ_TIMEOUT_MS, &reply, err))
		return false;
	/* NATS sets the header Status only if it returns no event. 404 means that none matches. */
	status = arena_dup(a, header_get(reply, "Status"));
	event = status ? NULL : json_dup(a, event_decode(a, reply));
	if (event)
		json_set_str(a, event, "sequence", header_get(reply, "Nats-Sequence"));
	*ret = event;
	natsMsg_Destroy(reply);
	return !status || str_eq(status, "404") ||
	       err_set(err, ERR_UNAVAILABLE, "bus: %s: status %s", m.subject, status);
}
