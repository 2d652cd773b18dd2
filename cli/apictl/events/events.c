/* `apictl events`: prints and follows the operator's CloudEvents. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/since.h"
#include "cli/apictl/events/connection.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/store.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "lib/msg/subject.h"

#define TYPE_PREFIX "com.wso2.apim."

enum {
	BATCH_BYTES = 1024 * 1024,
	POLL_MS = 250,
	RECONNECT_MS = 2000,
};

struct reader {
	struct cli *cli;
	const struct args *args;
	struct bus_range range; /* the events that are not printed yet */
	size_t printed;
	bool has_read;
	bool is_reconnecting;
};

/* ---- flags ---- */

static bool read_flags(
	struct cli *cli, const struct args *args, struct bus_range *ret, struct err *err)
{
	*ret = (struct bus_range){ .stream = BUS_STREAM_EVENTS,
		.filter = "evt.>",
		.max_bytes = BATCH_BYTES,
		.as_events = true };
	if (!since_parse(cli, args->since ? args->since : "1h", &ret->since_s, err))
		return false;
	if (args->output && !str_eq(args->output, "json") && !str_eq(args->output, "text"))
		return cli_misused(
			cli, err, "--output is \"%.40s\": use text or json", args->output);
	if (args->ns && !name_is_label(args->ns))
		return cli_misused(cli, err,
			"--namespace: \"%.80s\" is not the name of a namespace", args->ns);
	if (args->api && !name_is_subdomain(args->api))
		return cli_misused(cli, err,
			"--api is \"%.80s\": use a name that kubectl get apis prints", args->api);
	/* An event's subject ends with the object's namespace and name. */
	if (args->ns || args->api)
		ret->filter = subject_for(cli->arena, "evt.*.*", args->ns ? args->ns : "*",
			args->api ? args->api : "*");
	return true;
}

/* ---- printing ---- */

static const char *attribute_get(const struct json *event, const char *name)
{
	const char *text = json_get_str(event, name);

	return text ? text : "-";
}

static const char *event_summary(struct arena *a, const struct json *data)
{
	const char *user = json_get_str(data, "user");
	const char *const texts[] = { json_str(json_first(json_get(data, "urls"))),
		json_get_str(data, "message"), json_get_str(data, "reference"),
		json_get_str(data, "image"), user ? arena_printf(a, "by %s", user) : NULL };

	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		if (texts[i])
			return texts[i];
	return "";
}

/* Formats an event as one line. Control characters are replaced, because messages quote documents
 * and build logs. */
static const char *event_line(struct arena *a, const struct json *event)
{
	const char *type = attribute_get(event, "type");
	char *line = arena_printf(a, "%.19sZ  %-18s  %s  %s", attribute_get(event, "time"),
		str_starts(type, TYPE_PREFIX) ? type + strlen(TYPE_PREFIX) : type,
		attribute_get(event, "subject"), event_summary(a, json_get(event, "data")));

	for (char *c = line; *c; c++)
		if ((unsigned char)*c < ' ')
			*c = ' ';
	return line;
}

static bool print_batch(struct reader *r, struct bus *bus, bool *ret_more, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const bool as_json = str_eq(r->args->output, "json");
	struct vec records = { 0 };

	if (!bus_read(bus, a, &r->range, &records, ret_more, err))
		return false;
	vec_foreach (const struct bus_record *, record, &records) {
		/* After the first event, continue by sequence number instead of by time. */
		r->range.since_s = 0;
		r->range.after = record->sequence;
		/* The filter for --api also matches a TargetEndpoint of the same name. */
		if (r->args->api && str_starts(record->subject, "evt.endpoint."))
			continue;
		(void)fprintf(r->cli->out, "%s\n",
			as_json ? json_text(a, record->event) : event_line(a, record->event));
		r->printed++;
	}
	return fflush(r->cli->out) == 0 || err_set(err, ERR_ENDING, "standard output is closed");
}

/* ---- following ---- */

/* Rewinds the reader if its position no longer exists. A bus that has lost its storage numbers its
 * events from 1 again. */
static bool check_position(struct reader *r, struct bus *bus, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	/* This range begins with the last event that was read, so it is empty only after a loss. */
	const struct bus_range from_last = { .stream = r->range.stream,
		.filter = "evt.>",
		.after = r->range.after - 1,
		.max_bytes = 1 };
	struct vec found = { 0 };
	bool more;

	if (r->range.after > 0 && !bus_read(bus, a, &from_last, &found, &more, err))
		return false;
	if (found.n == 0)
		r->range.after = 0;
	return true;
}

/* Connects and prints the stored events. With --follow, it continues until an error occurs. */
static bool read_events(struct reader *r, struct err *err)
{
	AUTO(buslink_close) struct buslink link = { 0 };
	bool more = true;

	if (!buslink_open(&link, r->args, err) || !check_position(r, link.bus, err))
		return false;
	while (more || r->args->follow) {
		if (!more)
			r->cli->pause(POLL_MS);
		if (!print_batch(r, link.bus, &more, err))
			return false;
		r->has_read = true;
		r->is_reconnecting = false;
	}
	return true;
}

bool events_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct reader r = { .cli = cli, .args = args };

	if (!read_flags(cli, args, &r.range, err))
		return false;
	while (!read_events(&r, err)) {
		/* Exit silently, as SIGPIPE would if the NATS client did not ignore that signal. */
		if (err->code == ERR_ENDING)
			exit(EXIT_FAILURE);
		/* Reconnect only with --follow and after a successful read. Give up if the attempt
		 * to reconnect is denied. */
		if (!args->follow || !r.has_read || (err->code == ERR_DENIED && r.is_reconnecting))
			return false;
		if (!r.is_reconnecting)
			(void)fprintf(stderr, "warning: %s; reconnecting\n", err->msg);
		r.is_reconnecting = true;
		cli->pause(RECONNECT_MS);
	}
	if (r.printed == 0)
		(void)fprintf(
			stderr, "No events found since %s.\n", args->since ? args->since : "1h");
	return true;
}
