#include "lib/bus/link.h"

#include <inttypes.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	SLICE_MS = 50,	       /* how late a broken connection or a refusal is noticed */
	FETCH_SLICE_MS = 1000, /* the same in a fetch, where idle services spend their time */
	API_TIMEOUT_MS = 5000,
	REOPEN_WAIT_US = 1000 * 1000,
	US_PER_MS = 1000,
	PENDING_REQUESTS = 16 * 1024,
	PENDING_BYTES = 8 * 1024 * 1024,
};

int64_t link_now_us(void)
{
	struct clock_ops clock = clock_real();

	return clock.monotonic_us(clock.self);
}

void link_pause(int64_t until_us)
{
	int64_t us = until_us - link_now_us();
	struct timespec t = { us / 1000000, us % 1000000 * 1000 };

	if (us > 0)
		(void)nanosleep(&t, NULL);
}

/* ---- the connection ---- */

unsigned int link_session(const struct bus *b)
{
	uint64_t reconnects = 0;

	if (b->connection && natsConnection_GetStats(b->connection, b->statistics) == NATS_OK)
		(void)natsStatistics_GetCounts(b->statistics, NULL, NULL, NULL, NULL, &reconnects);
	return b->past_sessions + (b->opened_at_once ? 1 : 0) + (unsigned int)reconnects;
}

void link_close(struct bus *b)
{
	b->past_sessions = link_session(b);
	b->opened_at_once = false;
	natsSubscription_Destroy(b->pulled);
	natsSubscription_Destroy(b->answers);
	natsConnection_Destroy(b->connection);
	b->pulled = NULL;
	b->answers = NULL;
	b->connection = NULL;
}

static natsStatus subscribe(struct bus *b, natsSubscription **ret, const char *inbox)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	return natsConnection_SubscribeSync(ret, b->connection, arena_printf(a, "%s*", inbox));
}

static natsStatus subject_subscribe(struct bus *b)
{
	const natsStatus s =
		b->queue ? natsConnection_QueueSubscribeSync(
				   &b->pulled, b->connection, b->subject, b->queue)
			 : natsConnection_SubscribeSync(&b->pulled, b->connection, b->subject);

	return s == NATS_OK ? natsSubscription_SetPendingLimits(
				      b->pulled, PENDING_REQUESTS, PENDING_BYTES)
			    : s;
}

/* cnats gives up reconnecting when the credentials were refused twice. */
static bool is_given_up(const struct bus *b)
{
	return b->connection && natsConnection_Status(b->connection) == NATS_CONN_STATUS_CLOSED;
}

static bool is_tls_failure(natsStatus s)
{
	return s == NATS_SSL_ERROR || s == NATS_SECURE_CONNECTION_WANTED ||
	       s == NATS_SECURE_CONNECTION_REQUIRED;
}

/* cnats connects in the background only if it has this handler. */
static void ignore_connected(natsConnection *c UNUSED, void *closure UNUSED)
{
}

static natsStatus connection_start(struct bus *b, bool retries)
{
	const natsStatus s =
		natsOptions_SetRetryOnFailedConnect(b->options, retries, ignore_connected, NULL);

	return s == NATS_OK ? natsConnection_Connect(&b->connection, b->options) : s;
}

static void open_connection(struct bus *b)
{
	natsStatus s;

	b->next_open_us = link_now_us() + REOPEN_WAIT_US;
	/* With retries, cnats 3.4 does not say why a handshake has failed. */
	s = connection_start(b, false);
	if (s == NATS_NO_SERVER)
		s = connection_start(b, true);
	b->opened_at_once = s == NATS_OK;
	if (s == NATS_NOT_YET_CONNECTED)
		s = NATS_OK;
	if (s == NATS_OK)
		s = b->subject ? subject_subscribe(b) : subscribe(b, &b->pulled, b->pull_inbox);
	if (s == NATS_OK)
		s = subscribe(b, &b->answers, b->answer_inbox);
	if (s == NATS_OK)
		return;
	b->failure = is_given_up(b) ? NATS_CONNECTION_AUTH_FAILED : s;
	link_close(b);
}

bool link_is_refused(const struct bus *b)
{
	return b->failure == NATS_CONNECTION_AUTH_FAILED || b->failure == NATS_NOT_PERMITTED ||
	       is_tls_failure(b->failure);
}

static bool not_connected(struct bus *b, struct err *err)
{
	const char *why = "";
	natsStatus last =
		b->connection ? natsConnection_GetLastError(b->connection, &why) : NATS_OK;

	if (is_tls_failure(last))
		b->failure = last;
	if (b->failure == NATS_SSL_ERROR)
		why = "TLS handshake failed: check the CA certificate, the host name, and whether a certificate has expired";
	else if (b->failure == NATS_CONNECTION_AUTH_FAILED)
		why = "Authentication Violation: user or password are wrong, or the access was revoked";
	else if (b->failure != NATS_OK)
		why = natsStatus_GetText(b->failure);
	return err_set(err, link_is_refused(b) ? ERR_DENIED : ERR_UNAVAILABLE,
		"bus: is not connected: %s", str_empty(why) ? "still connecting" : why);
}

bool link_up(struct bus *b, struct err *err)
{
	if (is_given_up(b)) {
		b->failure = NATS_CONNECTION_AUTH_FAILED;
		link_close(b);
	}
	if (!b->connection && link_now_us() >= b->next_open_us)
		open_connection(b);
	if (!b->connection || natsConnection_Status(b->connection) != NATS_CONN_STATUS_CONNECTED)
		return not_connected(b, err);
	b->failure = NATS_OK;
	return true;
}

bool link_denied(struct bus *b, const char *subject, struct err *err)
{
	const char *text = "";

	(void)natsConnection_GetLastError(b->connection, &text);
	if (!text ||
		strncasecmp(text, "Permissions Violation", strlen("Permissions Violation")) != 0)
		return false;
	if (!strstr(text, subject) && !strstr(text, b->inbox_root))
		return false;
	err_set(err, ERR_DENIED, "bus: %s", text);
	return true;
}

/* ---- sending ---- */

/* Both end up in the text of the protocol. */
static bool is_clean(const char *text, bool spaces)
{
	for (const char *c = text; *c; c++)
		if (*c < ' ' || *c > '~' || (*c == ' ' && !spaces))
			return false;
	return *text != '\0';
}

static natsStatus add_header(natsMsg *msg, const char *key, const char *value)
{
	if (str_empty(value))
		return NATS_OK;
	return is_clean(value, true) ? natsMsgHeader_Set(msg, key, value) : NATS_INVALID_ARG;
}

static const char *format_time(struct arena *a, int64_t ms)
{
	return arena_printf(a, "%.19s.%03dZ", clock_rfc3339(a, ms), (int)(ms % 1000));
}

/* CloudEvents 1.0, NATS binding, binary mode. */
static natsStatus add_headers(natsMsg *msg, const struct bus_message *m)
{
	const bool event = m->ce_type != NULL;
	AUTO(arena_auto) struct arena *a = event ? arena_new() : NULL;
	const char *const headers[][2] = {
		{ "Nats-Msg-Id", m->id },
		{ LINK_EXPECTED_SEQUENCE, m->replaces },
		{ "traceparent", m->traceparent },
		{ "tracestate", m->tracestate },
		{ "ce-traceparent", event ? m->traceparent : NULL },
		{ "ce-tracestate", event ? m->tracestate : NULL },
		{ "ce-time", event ? format_time(a, m->ce_time_ms) : NULL },
		{ "ce-specversion", event ? "1.0" : NULL },
		{ "ce-type", m->ce_type },
		{ "ce-source", m->ce_source },
		{ "ce-id", m->ce_id },
		{ "ce-subject", m->ce_subject },
		{ "ce-datacontenttype", event ? "application/json" : NULL },
		{ "content-type", event ? "application/json" : NULL },
	};
	natsStatus s = NATS_OK;

	for (size_t i = 0; s == NATS_OK && i < ARRAY_LEN(headers); i++)
		s = add_header(msg, headers[i][0], headers[i][1]);
	return s;
}

static bool send_failed(struct bus *b, const char *subject, natsStatus s, struct err *err)
{
	if (s == NATS_MAX_PAYLOAD)
		return err_set(err, ERR_LIMIT, "bus: message to %s is too large", subject);
	if (s == NATS_INVALID_ARG)
		return err_set(err, ERR_BUG, "bus: message to %s has a malformed header", subject);
	if (!link_up(b, err))
		return false;
	return err_set(err, ERR_UNAVAILABLE, "bus: %s: %s", subject, natsStatus_GetText(s));
}

bool link_send(struct bus *b, const struct bus_message *m, const char *reply, struct err *err)
{
	natsMsg *msg = NULL;
	natsStatus s;

	if (!is_clean(m->subject, false))
		return err_set(err, ERR_BUG, "bus: malformed subject");
	if (!link_up(b, err))
		return false;
	s = m->n > INT32_MAX ? NATS_MAX_PAYLOAD
			     : natsMsg_Create(&msg, m->subject, reply, m->data, (int)m->n);
	if (s == NATS_OK)
		s = add_headers(msg, m);
	if (s == NATS_OK)
		s = natsConnection_PublishMsg(b->connection, msg);
	natsMsg_Destroy(msg);
	return s == NATS_OK || send_failed(b, m->subject, s, err);
}

/* ---- waiting ---- */

enum link_answer link_next(struct bus *b, natsSubscription *on, unsigned int session,
	int64_t deadline_us, natsMsg **ret)
{
	int64_t left_ms = (deadline_us - link_now_us() + US_PER_MS - 1) / US_PER_MS;
	const int64_t slice_ms = on == b->pulled ? FETCH_SLICE_MS : SLICE_MS;
	natsStatus s;

	if (left_ms > slice_ms)
		left_ms = slice_ms;
	s = natsSubscription_NextMsg(ret, on, left_ms > 0 ? left_ms : 1);
	if (s == NATS_OK)
		return LINK_MESSAGE;
	if (s == NATS_NO_RESPONDERS)
		return LINK_NOBODY;
	if (natsConnection_Status(b->connection) != NATS_CONN_STATUS_CONNECTED ||
		link_session(b) != session)
		return LINK_BROKEN;
	return LINK_NOTHING;
}

static bool wait_answer(struct bus *b, const char *subject, const char *inbox, unsigned int session,
	int timeout_ms, natsMsg **ret, struct err *err)
{
	int64_t deadline_us = link_now_us() + (int64_t)timeout_ms * US_PER_MS;

	do {
		switch (link_next(b, b->answers, session, deadline_us, ret)) {
		case LINK_MESSAGE:
			if (str_eq(natsMsg_GetSubject(*ret), inbox))
				return true;
			natsMsg_Destroy(*ret);
			*ret = NULL;
			break;
		case LINK_NOBODY:
			return err_set(err, ERR_UNAVAILABLE, "bus: no responders for %s", subject);
		case LINK_BROKEN:
			return err_set(err, ERR_UNAVAILABLE,
				"bus: connection lost before %s was answered", subject);
		case LINK_NOTHING:
			if (link_denied(b, subject, err))
				return false;
		}
	} while (link_now_us() < deadline_us);
	return err_set(err, ERR_TIMEOUT, "bus: no answer to %s in %d ms", subject, timeout_ms);
}

bool link_request(struct bus *b, struct arena *a, const struct bus_message *m, int timeout_ms,
	natsMsg **ret, struct err *err)
{
	char *inbox = arena_printf(a, "%s%" PRIu64, b->answer_inbox, ++b->serial);
	unsigned int session = link_session(b);

	return link_send(b, m, inbox, err) &&
	       wait_answer(b, m->subject, inbox, session, timeout_ms, ret, err);
}

bool link_ask(struct bus *b, struct arena *a, const struct bus_message *m, int timeout_ms,
	const char **ret_bytes, size_t *ret_n, struct err *err)
{
	natsMsg *answer = NULL;

	if (!link_request(b, a, m, timeout_ms, &answer, err))
		return false;
	*ret_n = (size_t)natsMsg_GetDataLength(answer);
	*ret_bytes = arena_dupn(a, natsMsg_GetData(answer), *ret_n);
	natsMsg_Destroy(answer);
	return true;
}

/* ---- the JetStream API ---- */

bool link_ask_api(struct bus *b, struct arena *a, const char *subject, const char *question,
	const struct json **ret, int64_t *ret_code, struct err *err)
{
	struct bus_message m = { .subject = subject, .data = question, .n = strlen(question) };
	const struct json *answer, *error;
	const char *bytes;
	size_t n;

	*ret_code = 0;
	if (!link_ask(b, a, &m, API_TIMEOUT_MS, &bytes, &n, err))
		return false;
	answer = json_parse(a, bytes, n, err);
	if (!answer)
		return err_wrap(err, "bus: answer to %s", subject);
	error = json_get(answer, "error");
	if (error) {
		*ret_code = json_get_int(error, "err_code", 0);
		return err_set(err,
			json_get_int(error, "code", 0) == 400 ? ERR_INVALID : ERR_UNAVAILABLE,
			"bus: %s: %s", subject,
			json_get_str(error, "description") ? json_get_str(error, "description")
							   : "");
	}
	*ret = answer;
	return true;
}
