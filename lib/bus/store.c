#include "lib/bus/store.h"

#include <inttypes.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/bus/link.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"

enum {
	/* Per read; the NATS client queues at most 65,536 messages for a subscription. */
	MAX_RECORDS = 50000,
	NS_PER_S = 1000 * 1000 * 1000,
};

/* A group of requests with its own inbox, so that fibers do not take each other's replies. */
struct exchange {
	struct bus *bus;
	struct arena *arena;
	const char *inbox;   /* a prefix, to which each request appends its number */
	const char *subject; /* of the last request */
	natsSubscription *replies;
	natsMsg *reply; /* the latest reply */
};

static void exchange_end(struct exchange *x)
{
	natsMsg_Destroy(x->reply);
	natsSubscription_Destroy(x->replies);
	arena_free(x->arena);
}

static bool exchange_begin(struct exchange *x, struct err *err)
{
	struct bus *b = x->bus;
	natsStatus s;

	x->arena = arena_new();
	x->inbox = arena_printf(x->arena, "%s%" PRIu64 ".", b->answer_inbox, ++b->serial);
	if (!link_up(b, err))
		return false;
	s = natsConnection_SubscribeSync(
		&x->replies, b->connection, arena_printf(x->arena, "%s*", x->inbox));
	return s == NATS_OK || err_set(err, ERR_UNAVAILABLE, "bus: %s", natsStatus_GetText(s));
}

static bool exchange_send(struct exchange *x, size_t number, struct bus_message m, struct err *err)
{
	x->subject = m.subject;
	m.n = m.n > 0 ? m.n : strlen(m.data);
	return link_send(x->bus, &m, arena_printf(x->arena, "%s%zu", x->inbox, number), err);
}

/* Waits up to LINK_SILENCE_S for the next reply, and stores it in x->reply. Inside a fiber, it
 * yields instead of blocking. */
static bool exchange_next(struct exchange *x, struct err *err)
{
	const int64_t deadline_us = link_now_us() + LINK_SILENCE_S * INT64_C(1000000);
	uint64_t queued = 0;
	natsStatus s;

	natsMsg_Destroy(x->reply);
	x->reply = NULL;
	while (fiber_inside() && natsSubscription_QueuedMsgs(x->replies, &queued) == NATS_OK &&
		queued == 0 && link_now_us() < deadline_us)
		fiber_wait();
	/* A fiber has already waited above, so it blocks for only a millisecond. */
	s = natsSubscription_NextMsg(
		&x->reply, x->replies, fiber_inside() ? 1 : LINK_SILENCE_S * 1000);
	if (s == NATS_OK)
		return true;
	if (!link_up(x->bus, err) || link_denied(x->bus, x->subject, err))
		return false;
	return err_set(err, ERR_UNAVAILABLE, "bus: %s: %s", x->subject, natsStatus_GetText(s));
}

static const char *reply_header(const struct exchange *x, const char *name)
{
	const char *value = NULL;

	return natsMsgHeader_Get(x->reply, name, &value) == NATS_OK ? value : NULL;
}

static int64_t reply_number(const struct exchange *x, const char *name)
{
	const char *text = reply_header(x, name);

	return text ? strtoll(text, NULL, 10) : 0;
}

/* Returns the record's sequence number. The last Nats-Sequence header is used, because the server
 * adds its header after any that the publisher has sent. */
static int64_t reply_sequence(const struct exchange *x)
{
	const char **values = NULL;
	int64_t sequence = 0;
	int n = 0;

	if (natsMsgHeader_Values(x->reply, "Nats-Sequence", &values, &n) == NATS_OK && n > 0)
		sequence = strtoll(values[n - 1], NULL, 10);
	free(values);
	return sequence;
}

static char *reply_text(const struct exchange *x, struct arena *a)
{
	const int n = natsMsg_GetDataLength(x->reply);

	return arena_dupn(a, n > 0 ? natsMsg_GetData(x->reply) : "", (size_t)n);
}

static enum err_code error_code_of(int64_t code)
{
	if (code == LINK_WRONG_LAST_SEQUENCE || code == LINK_WRONG_LAST_SEQUENCE_IN_FLIGHT)
		return ERR_CONFLICT;
	return code == LINK_ACCOUNT_FULL ? ERR_LIMIT : ERR_UNAVAILABLE;
}

/* Returns the next reply of the JetStream API, or NULL after a timeout or an error. */
static const struct json *exchange_next_json(struct exchange *x, struct err *err)
{
	const char *text = exchange_next(x, err) ? reply_text(x, x->arena) : NULL;
	const struct json *reply = text ? json_parse(x->arena, text, strlen(text), err) : NULL;
	const struct json *error = json_get(reply, "error");
	const int64_t code = json_get_int(error, "err_code", 0);

	if (!error)
		return reply;
	err_set(err, error_code_of(code), "bus: %s: %s", x->subject, json_text(x->arena, error));
	return NULL;
}

/* ---- reading ---- */

/* Sends a direct get and collects its records. A reply without a sequence number ends the batch,
 * with status 204, or 404 if there were no records. */
static bool get_direct(struct bus *b, struct arena *a, const struct bus_range *range,
	const struct json *request, struct vec *ret, bool *ret_more, struct err *err)
{
	AUTO(exchange_end) struct exchange x = { .bus = b };
	const struct bus_message m = { .subject = arena_printf(
					       a, "$JS.API.DIRECT.GET.%s", range->stream),
		.data = json_text(a, request) };
	int64_t status;

	if (!exchange_begin(&x, err) || !exchange_send(&x, 0, m, err))
		return false;
	for (;;) {
		struct bus_record *r;

		if (!exchange_next(&x, err))
			return false;
		if (!reply_header(&x, "Nats-Sequence"))
			break;
		r = arena_alloc(a, sizeof(*r));
		*r = (struct bus_record){ .subject = arena_dup(a, reply_header(&x, "Nats-Subject")),
			.text = reply_text(&x, a),
			.n = (size_t)natsMsg_GetDataLength(x.reply),
			.ce_subject = arena_dup(a, reply_header(&x, "ce-subject")),
			.sequence = reply_sequence(&x),
			.event = range->as_events ? event_decode(a, x.reply) : NULL };
		vec_add(a, ret, r);
	}
	*ret_more = reply_number(&x, "Nats-Num-Pending") > 0;
	status = reply_number(&x, "Status");
	if (status == 413)
		return err_set(
			err, ERR_LIMIT, "bus: too many records of stream %s match", range->stream);
	return status == 204 || status == 404 ||
	       err_set(err, ERR_UNAVAILABLE,
		       "bus: stream %s cannot be read (status %" PRId64
		       "): NATS 2.11 or later is needed",
		       range->stream, status);
}

struct bus_range bus_quota_range(const char *filter, int64_t after)
{
	return (struct bus_range){ .stream = BUS_STREAM_QUOTAS,
		.filter = filter,
		.after = after,
		.max_bytes = (size_t)BUS_QUOTA_BATCHES * BUS_QUOTA_BATCH_BYTES };
}

bool bus_read(struct bus *b, struct arena *a, const struct bus_range *range, struct vec *ret,
	bool *ret_more, struct err *err)
{
	struct json *request = json_format(a, "{'next_by_subj':%s,'batch':%d,'max_bytes':%l}",
		range->filter, MAX_RECORDS, (int64_t)range->max_bytes);

	if (range->since_s > 0)
		json_set_str(a, request, "start_time", clock_rfc3339(a, range->since_s * 1000));
	else
		json_set_int(a, request, "seq", range->after + 1);
	return get_direct(b, a, range, request, ret, ret_more, err);
}

bool bus_read_last(struct bus *b, struct arena *a, const char *stream, const struct vec *subjects,
	struct vec *ret, struct err *err)
{
	bool more;

	return get_direct(b, a, &(struct bus_range){ .stream = stream },
		json_format(a, "{'multi_last':%j}", json_of_texts(a, subjects)), ret, &more, err);
}

struct bus_record *bus_record_of(struct arena *a, const struct vec *stored, const char *subject)
{
	struct bus_record *fresh;

	vec_foreach (struct bus_record *, r, stored)
		if (str_eq(r->subject, subject))
			return r;
	fresh = arena_alloc(a, sizeof(*fresh));
	fresh->subject = subject;
	return fresh;
}

/* Parses a time of the server, without its fraction of a second. */
static bool time_parse(struct arena *a, const char *text, int64_t *ret_s)
{
	return text && clock_parse(arena_printf(a, "%.19sZ", text), ret_s);
}

static struct bus_stream_state stream_state_decode(struct arena *a, const struct json *info)
{
	const struct json *config = json_get(info, "config");
	const struct json *state = json_get(info, "state");
	struct bus_stream_state s = { .messages = json_get_int(state, "messages", 0),
		.bytes = json_get_int(state, "bytes", 0),
		.max_bytes = json_get_int(config, "max_bytes", 0),
		.last_sequence = json_get_int(state, "last_seq", 0),
		.max_age_s = json_get_int(config, "max_age", 0) / NS_PER_S };
	int64_t now_s;

	if (s.messages > 0 && time_parse(a, json_get_str(state, "first_ts"), &s.first_s) &&
		time_parse(a, json_get_str(info, "ts"), &now_s))
		s.age_s = now_s - s.first_s;
	return s;
}

bool bus_stream_state(
	struct bus *b, const char *stream, struct bus_stream_state *ret, struct err *err)
{
	AUTO(exchange_end) struct exchange x = { .bus = b };
	struct bus_message m = { .data = "" };
	const struct json *info;

	if (!exchange_begin(&x, err))
		return false;
	m.subject = arena_printf(x.arena, "$JS.API.STREAM.INFO.%s", stream);
	if (!exchange_send(&x, 0, m, err) || !(info = exchange_next_json(&x, err)))
		return false;
	*ret = stream_state_decode(x.arena, info);
	return true;
}

/* ---- writing ---- */

bool bus_write(struct bus *b, const struct vec *records, struct err *err)
{
	AUTO(exchange_end) struct exchange x = { .bus = b };

	if (!exchange_begin(&x, err))
		return false;
	for (size_t i = 0; i < records->n; i++) {
		const struct bus_record *r = records->at[i];
		const struct bus_message m = { .subject = r->subject,
			.data = r->text,
			.n = r->is_binary ? r->n : 0,
			.replaces = arena_printf(x.arena, "%" PRId64, r->sequence) };

		if (!exchange_send(&x, i, m, err))
			return false;
	}
	for (size_t left = records->n; left > 0; left--) {
		const struct json *stored = exchange_next_json(&x, err);
		size_t i;

		if (!stored)
			return false;
		/* The reply's subject ends with the index of the record that it confirms. */
		i = strtoul(natsMsg_GetSubject(x.reply) + strlen(x.inbox), NULL, 10);
		if (i < records->n)
			((struct bus_record *)records->at[i])->sequence =
				json_get_int(stored, "seq", 0);
	}
	return true;
}

bool bus_write_one(struct bus *b, struct bus_record *r, struct err *err)
{
	void *record = r;

	return bus_write(b, &(struct vec){ .at = &record, .n = 1 }, err);
}
