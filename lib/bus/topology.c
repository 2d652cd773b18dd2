#include "lib/bus/topology.h"

#include <inttypes.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/link.h"
#include "lib/json/json.h"
#include "lib/msg/subject.h"

#define NS_PER_S INT64_C(1000000000)
#define DAY_S INT64_C(86400)
#define DEDUPLICATION_S INT64_C(120)
/* A gateway repeats a usage event until it is acknowledged, so its id must outlast an outage. */
#define USAGE_DEDUPLICATION_S INT64_C(900)
#define MIB INT64_C(1048576)

enum {
	MAX_LIST = 5,
	/* JetStream errors */
	STREAM_UNKNOWN = 10059,
	NO_STORAGE = 10047,
	SUBJECTS_OVERLAP = 10065,
	CONSUMER_DIFFERS = 10012,
	CONSUMER_UNKNOWN = 10014,
};

struct stream {
	const char *name;
	const char *subjects[MAX_LIST];
	int64_t per_subject; /* messages kept; -1: all */
	int64_t max_bytes;   /* for each GiB of the volume */
	int64_t max_age_s;   /* 0: no limit */
	const char *discard; /* which messages a full stream gives up: "old" or "new" */
};

/* WORK's ceiling is a safety net: ten thousand objects are a few megabytes, and what it would drop
 * first was dealt with long ago or comes back with the next relist. */
static const struct stream streams[] = {
	{ BUS_STREAM_WORK, { "cr.>", "job.>", "build.>" }, 1, 32 * MIB, 0, "old" },
	{ BUS_STREAM_EVENTS,
		{ "evt.api.>", "evt.build.>", "evt.deploy.>", "evt.endpoint.>", "evt.portal.>" },
		-1, 64 * MIB, BUS_EVENTS_KEPT_S, "old" },
	{ BUS_STREAM_USAGE, { "evt.usage.>" }, -1, 192 * MIB, DAY_S, "old" },
	{ "DLQ",
		{ "$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.>",
			"$JS.EVENT.ADVISORY.CONSUMER.MSG_TERMINATED.>" },
		-1, 16 * MIB, 14 * DAY_S, "old" },
};

/* Only the portal needs these. */
static const struct stream portal_streams[] = {
	{ BUS_STREAM_BILLS, { "bills.>" }, 1, 128 * MIB, 0, "new" },
	{ BUS_STREAM_TOTALS, { "totals.>" }, 1, 192 * MIB, 91 * DAY_S, "old" },
};

/* The names are ours: nothing in them needs escaping. Not lib/json, which writes large integers
 * with an exponent, and the server refuses that. */
static const char *string_list(struct arena *a, const char *const *texts)
{
	const char *list = "";

	for (size_t i = 0; i < MAX_LIST && texts[i]; i++)
		list = arena_printf(a, "%s%s\"%s\"", list, i > 0 ? "," : "", texts[i]);
	return list;
}

/* Keeps the stream's present limit if a smaller one would delete messages now or soon. `info`
 * describes the existing stream, and may be NULL. */
static int64_t stream_max_bytes(
	const struct stream *s, struct bus_size size, const struct json *info)
{
	const int64_t wanted = s->max_bytes * size.volume_gib;
	const int64_t present = json_get_int(json_get(info, "config"), "max_bytes", 0);
	const int64_t used = json_get_int(json_get(info, "state"), "bytes", 0);

	return present > wanted && used > wanted / 2 ? present : wanted;
}

static const char *stream_config(
	struct arena *a, const struct stream *s, struct bus_size size, const struct json *info)
{
	const int64_t deduplication_s =
		str_eq(s->name, BUS_STREAM_USAGE) ? USAGE_DEDUPLICATION_S : DEDUPLICATION_S;

	return arena_printf(a,
		"{\"name\":\"%s\",\"subjects\":[%s],\"retention\":\"limits\",\"storage\":\"file\","
		"\"discard\":\"%s\",\"max_msgs_per_subject\":%" PRId64 ",\"max_bytes\":%" PRId64 ","
		"\"max_age\":%" PRId64 ",\"max_msg_size\":%d,\"duplicate_window\":%" PRId64 ","
		"\"num_replicas\":%d,\"allow_direct\":true}",
		s->name, string_list(a, s->subjects), s->discard, s->per_subject,
		stream_max_bytes(s, size, info), s->max_age_s * NS_PER_S, BUS_MAX_MESSAGE,
		deduplication_s * NS_PER_S, size.replicas);
}

/* A WORK that was created anew counts from 1. */
static void forget_beyond(struct bus *b, const struct stream *s, int64_t last)
{
	for (size_t i = 0; s == &streams[0] && i < ARRAY_LEN(b->resume_at); i++)
		if (b->resume_at[i] > last + 1)
			b->resume_at[i] = 0;
}

/* *ret_code: the JetStream error, or 0. */
static bool ensure_stream(struct bus *b, const struct stream *s, struct bus_size size,
	int64_t *ret_code, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *info = NULL;
	const bool exists = link_ask_api(
		b, a, arena_printf(a, "$JS.API.STREAM.INFO.%s", s->name), "", &info, ret_code, err);
	const struct json *answer;

	forget_beyond(b, s, json_get_int(json_get(info, "state"), "last_seq", 0));
	/* The server reserves storage for a stream that is to be created, even if it exists. */
	return (exists || *ret_code == STREAM_UNKNOWN) &&
	       link_ask_api(b, a,
		       arena_printf(
			       a, "$JS.API.STREAM.%s.%s", exists ? "UPDATE" : "CREATE", s->name),
		       stream_config(a, s, size, info), &answer, ret_code, err);
}

/* The first other stream that has some of its subjects; NULL: the server does not say. */
static const char *find_rival(struct bus *b, struct arena *a, const struct stream *s)
{
	const struct json *answer;
	struct err ignored;
	int64_t code;

	for (size_t i = 0; i < MAX_LIST && s->subjects[i]; i++) {
		const char *question = arena_printf(a, "{\"subject\":\"%s\"}", s->subjects[i]);

		if (!link_ask_api(b, a, "$JS.API.STREAM.NAMES", question, &answer, &code, &ignored))
			return NULL;
		json_foreach (name, json_get(answer, "streams"))
			if (!str_eq(json_str(name), s->name))
				return json_str(name);
	}
	return NULL;
}

static bool taken(struct bus *b, const struct stream *s, enum err_code code, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *rival = find_rival(b, a, s);

	return err_set(err, code,
		"stream %s: stream \"%s\" overlaps with its subjects (%s) and belongs to another "
		"operator version or another application; remove it (nats stream rm %s) or give it "
		"other subjects",
		s->name, rival ? rival : "?", string_list(a, s->subjects), rival ? rival : "NAME");
}

/* One that another layout gave subjects of ours to lets go of them when its turn comes, so those
 * that it stands in the way of are tried again after it. */
static bool ensure_streams(
	struct bus *b, struct bus_size size, const struct stream **ret_taken, struct err *err)
{
	bool done[ARRAY_LEN(streams)] = { false };
	int64_t code = 0;

	for (size_t round = 0; round < ARRAY_LEN(streams); round++) {
		*ret_taken = NULL;
		for (size_t i = 0; i < ARRAY_LEN(streams); i++) {
			done[i] = done[i] || ensure_stream(b, &streams[i], size, &code, err);
			if (!done[i] && code != SUBJECTS_OVERLAP)
				return err_wrap(err, "stream %s", streams[i].name);
			if (!done[i] && !*ret_taken)
				*ret_taken = &streams[i];
		}
		if (!*ret_taken)
			return true;
	}
	return true;
}

static struct json *filter_list(struct arena *a, const char *consumer)
{
	const struct vec filters = subject_filters(a, consumer);
	struct json *list = json_array(a);

	vec_foreach (const char *, filter, &filters)
		json_add_str(a, list, filter);
	return list;
}

/* start: the first sequence to deliver; 0: all. Messages of failed reconciles count as pending, so
 * max_ack_pending would stop a service. */
static bool create_consumer(struct bus *b, struct arena *a, const char *name, int64_t start,
	int64_t *ret_code, struct err *err)
{
	const char *policy =
		start > 0
			? arena_printf(a, "\"by_start_sequence\",\"opt_start_seq\":%" PRId64, start)
			: "\"all\"";
	/* Action "": create, or update what may be updated. */
	const char *config = arena_printf(a,
		"{\"stream_name\":\"" BUS_STREAM_WORK "\",\"action\":\"\",\"config\":{"
		"\"name\":\"%s\",\"durable_name\":\"%s\",\"filter_subjects\":%s,"
		"\"deliver_policy\":%s,\"ack_policy\":\"explicit\",\"replay_policy\":\"instant\","
		"\"ack_wait\":%" PRId64 ",\"max_deliver\":-1,\"max_ack_pending\":-1}}",
		name, name, json_text(a, filter_list(a, name)), policy, BUS_ACK_WAIT_S * NS_PER_S);
	const struct json *answer;

	return link_ask_api(b, a,
		arena_printf(a, "$JS.API.CONSUMER.CREATE." BUS_STREAM_WORK ".%s", name), config,
		&answer, ret_code, err);
}

/* A consumer that was deleted, or cannot be updated, starts behind the last acknowledged message
 * that this process knows of. Older messages would be harmless, but many. */
static bool ensure_consumer(struct bus *b, const char *name, int64_t *resume, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	int64_t start = *resume;
	const struct json *answer;
	struct err ignored;
	int64_t code;

	if (link_ask_api(b, a,
		    arena_printf(a, "$JS.API.CONSUMER.INFO." BUS_STREAM_WORK ".%s", name), "",
		    &answer, &code, &ignored)) {
		const int64_t acked = json_get_int(json_get(answer, "ack_floor"), "stream_seq", 0);

		start = json_get_int(json_get(answer, "config"), "opt_start_seq", 0);
		*resume = acked > 0 ? acked + 1 : start;
	} else if (ignored.code == ERR_TIMEOUT) {
		*err = ignored;
		return false;
	}
	if (create_consumer(b, a, name, start, &code, err))
		return true;
	if (code != CONSUMER_DIFFERS)
		return false;
	if (!link_ask_api(b, a,
		    arena_printf(a, "$JS.API.CONSUMER.DELETE." BUS_STREAM_WORK ".%s", name), "",
		    &answer, &code, err) &&
		code != CONSUMER_UNKNOWN)
		return false;
	return create_consumer(b, a, name, *resume, &code, err);
}

static bool ensure_portal_streams(struct bus *b, struct bus_size size, struct err *err)
{
	int64_t code;

	for (size_t i = 0; i < ARRAY_LEN(portal_streams); i++) {
		if (ensure_stream(b, &portal_streams[i], size, &code, err))
			continue;
		if (err->code == ERR_DENIED || code == NO_STORAGE || code == SUBJECTS_OVERLAP)
			err->code = ERR_CONFLICT;
		return err_wrap(err, "stream %s, without which the portal shows no usage",
			portal_streams[i].name);
	}
	return true;
}

bool bus_ensure_topology(struct bus *b, struct bus_size size, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct vec consumers = subject_consumers(a);
	const struct stream *without;

	if (b->resume_session != link_session(b)) /* the server may have lost its disk */
		memset(b->resume_at, 0, sizeof(b->resume_at));
	b->resume_session = link_session(b);
	if (!ensure_streams(b, size, &without, err))
		return false;
	if (without == &streams[0])
		return taken(b, without, ERR_INVALID, err);
	for (size_t i = 0; i < consumers.n; i++)
		if (!ensure_consumer(b, consumers.at[i], &b->resume_at[i], err))
			return err_wrap(err, "consumer %s", (const char *)consumers.at[i]);
	return ensure_portal_streams(b, size, err) &&
	       (!without || taken(b, without, ERR_CONFLICT, err));
}
