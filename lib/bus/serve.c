#include "lib/bus/serve.h"

#include <inttypes.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/vec.h"
#include "lib/bus/link.h"
#include "lib/json/json.h"

/* Copies the text into a zeroed buffer, advances *at past its terminator, and returns the copy. */
static const char *text_append(char **at, const char *text, size_t n)
{
	const char *copy = *at;

	if (n > 0)
		memcpy(*at, text, n);
	*at += n + 1;
	return copy;
}

/* Copies a message into a single allocation, which free() releases. */
static struct bus_request *request_new(natsMsg *msg)
{
	const char *subject = natsMsg_GetSubject(msg);
	const char *reply = natsMsg_GetReply(msg) ? natsMsg_GetReply(msg) : "";
	const size_t n = (size_t)natsMsg_GetDataLength(msg);
	const size_t bytes = sizeof(struct bus_request) + strlen(subject) + strlen(reply) + n + 3;
	struct bus_request *r = calloc(1, bytes);
	const char *expected = NULL;
	char *at;

	if (!r)
		abort();
	at = r->texts;
	r->bytes = bytes;
	r->received_us = link_now_us();
	r->reply = text_append(&at, reply, strlen(reply));
	r->record.subject = text_append(&at, subject, strlen(subject));
	r->record.text = text_append(&at, natsMsg_GetData(msg), n);
	r->record.n = n;
	r->record.is_binary = true;
	if (natsMsgHeader_Get(msg, LINK_EXPECTED_SEQUENCE, &expected) == NATS_OK)
		r->record.sequence = strtoll(expected, NULL, 10);
	return r;
}

struct bus_request *bus_request_next(struct bus *b, int timeout_ms)
{
	struct bus_request *r;
	natsMsg *msg = NULL;

	if (!b->pulled || natsSubscription_NextMsg(&msg, b->pulled, timeout_ms) != NATS_OK)
		return NULL;
	r = request_new(msg);
	natsMsg_Destroy(msg);
	return r;
}

bool bus_request_is_stale(const struct bus_request *r)
{
	return link_now_us() - r->received_us > (LINK_SILENCE_S - 1) * INT64_C(1000000);
}

struct bus_range bus_request_range(struct arena *a, const struct bus_request *r)
{
	struct err ignored;
	const struct json *request = json_parse(a, r->record.text, r->record.n, &ignored);
	const int64_t first = json_get_int(request, "seq", 1);

	return (struct bus_range){ .filter = json_get_str(request, "next_by_subj"),
		.after = first > 0 ? first - 1 : 0 };
}

/* Sends a reply. `headers` is NULL, or a list of alternating names and values that ends with
 * NULL. */
static void reply_send(struct bus *b, const struct bus_request *r, const char *data, size_t n,
	const char *const *headers)
{
	natsMsg *msg = NULL;
	natsStatus s = natsMsg_Create(&msg, r->reply, NULL, data, (int)n);

	for (; s == NATS_OK && headers && *headers; headers += 2)
		s = natsMsgHeader_Set(msg, headers[0], headers[1]);
	if (s == NATS_OK)
		(void)natsConnection_PublishMsg(b->connection, msg);
	natsMsg_Destroy(msg);
}

void bus_reply_records(
	struct bus *b, const struct bus_request *r, const struct vec *records, bool has_more)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *const end[] = { "Status", "204", "Nats-Num-Pending", has_more ? "1" : "0",
		NULL };

	vec_foreach (const struct bus_record *, record, records) {
		const char *const headers[] = { "Nats-Sequence",
			arena_printf(a, "%" PRId64, record->sequence), NULL };

		reply_send(b, r, record->text, record->n, headers);
	}
	reply_send(b, r, "", 0, end);
}

void bus_reply_stored(struct bus *b, const struct bus_request *r, int64_t sequence)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text = arena_printf(a, "{\"seq\":%" PRId64 "}", sequence);

	reply_send(b, r, text, strlen(text), NULL);
}

void bus_reply_error(struct bus *b, const struct bus_request *r, const struct err *failure)
{
	static const char *const no_responders[] = { "Status", "503", NULL };
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text;

	if (failure->code != ERR_CONFLICT && failure->code != ERR_LIMIT) {
		reply_send(b, r, "", 0, no_responders);
		return;
	}
	text = json_text(a,
		json_format(a, "{'error':{'err_code':%d,'description':%s}}",
			failure->code == ERR_LIMIT ? LINK_ACCOUNT_FULL : LINK_WRONG_LAST_SEQUENCE,
			failure->msg));
	reply_send(b, r, text, strlen(text), NULL);
}
