#include "gateway/core/telemetry/usage.h"

#include <string.h>

#include "lib/base/str.h"

enum {
	MAGIC = 0x7573673a, /* the number at its end is the layout's */
	CLIENT_ID_BYTES = 28,
};

struct head {
	uint32_t magic;
};

static const size_t text_offsets[USAGE_TEXTS] = { offsetof(struct usage, member),
	offsetof(struct usage, api), offsetof(struct usage, version),
	offsetof(struct usage, operation), offsetof(struct usage, application),
	offsetof(struct usage, application_id), offsetof(struct usage, key_id),
	offsetof(struct usage, method), offsetof(struct usage, path), offsetof(struct usage, tool),
	offsetof(struct usage, plan), offsetof(struct usage, consumer.security),
	offsetof(struct usage, consumer.name), offsetof(struct usage, consumer.plan),
	offsetof(struct usage, request_id) };

/* An optional struct usage_cost and the texts follow, without anything between them. */
struct record {
	struct verdict_limit limit;
	struct verdict_limit plan_limit;
	uint32_t lost;
	uint32_t began_s;
	uint32_t fault;
	uint32_t ms;
	uint32_t backend_ms;
	unsigned int status : 14;
	unsigned int has_cost : 1;
	unsigned int sandbox : 1;
	uint16_t length[USAGE_TEXTS];
};

struct span usage_text(const struct usage *u, size_t i)
{
	struct span text;

	memcpy(&text, (const char *)u + text_offsets[i], sizeof(text));
	return text;
}

void usage_set_text(struct usage *u, size_t i, struct span text)
{
	memcpy((char *)u + text_offsets[i], &text, sizeof(text));
}

/* An API key is "<client id>-k.<random>", a token "<client id>[-<number>].<secret>.<random>". */
struct span usage_key_id(const char *jti)
{
	const bool is_client = jti && (jti[0] == 'P' || jti[0] == 'S') && jti[1] == '_' &&
			       strcspn(jti, "-.") == CLIENT_ID_BYTES;
	const char *last = is_client ? strrchr(jti, '.') : NULL;

	if (!last)
		return (struct span){ "", 0 };
	return (struct span){ jti, last[-1] == 'k' ? strlen(jti) : (size_t)(last - jti) };
}

size_t usage_begin(char to[USAGE_MAX_DATAGRAM])
{
	struct head h = { .magic = MAGIC };

	memcpy(to, &h, sizeof(h));
	return sizeof(h);
}

static uint16_t bounded(struct span s)
{
	return (uint16_t)utf8_prefix(s.at, s.n, USAGE_MAX_TEXT);
}

size_t usage_write(const struct usage *u, char to[USAGE_MAX_DATAGRAM], size_t n)
{
	struct record r = { .limit = u->limit,
		.plan_limit = u->plan_limit,
		.lost = u->lost,
		.began_s = u->began_s,
		.fault = u->fault,
		.ms = u->ms,
		.backend_ms = u->backend_ms,
		.status = u->status & 0x3fffU,
		.has_cost = u->has_cost,
		.sandbox = u->sandbox };
	size_t size = sizeof(r) + (u->has_cost ? sizeof(u->cost) : 0);
	char *at = to + n;

	for (size_t i = 0; i < USAGE_TEXTS; i++)
		size += r.length[i] = bounded(usage_text(u, i));
	if (n > USAGE_MAX_DATAGRAM || size > USAGE_MAX_DATAGRAM - n)
		return n;
	memcpy(at, &r, sizeof(r));
	at += sizeof(r);
	if (u->has_cost)
		at = mempcpy(at, &u->cost, sizeof(u->cost));
	for (size_t i = 0; i < USAGE_TEXTS; at += r.length[i++])
		if (r.length[i] > 0)
			memcpy(at, usage_text(u, i).at, r.length[i]);
	return n + size;
}

bool usage_read(struct usage_reader *r, const char *bytes, size_t n)
{
	struct head h;

	if (n < sizeof(h))
		return false;
	memcpy(&h, bytes, sizeof(h));
	*r = (struct usage_reader){ .at = bytes + sizeof(h), .end = bytes + n };
	return h.magic == MAGIC;
}

bool usage_next(struct usage_reader *r, struct usage *ret)
{
	struct record record;

	if ((size_t)(r->end - r->at) < sizeof(record))
		return false;
	memcpy(&record, r->at, sizeof(record));
	if (record.has_cost && (size_t)(r->end - r->at) < sizeof(record) + sizeof(ret->cost))
		return false;
	r->at += sizeof(record);
	*ret = (struct usage){ .limit = record.limit,
		.plan_limit = record.plan_limit,
		.lost = record.lost,
		.began_s = record.began_s,
		.fault = record.fault,
		.ms = record.ms,
		.backend_ms = record.backend_ms,
		.status = record.status,
		.has_cost = record.has_cost == 1,
		.sandbox = record.sandbox == 1 };
	if (ret->has_cost) {
		memcpy(&ret->cost, r->at, sizeof(ret->cost));
		r->at += sizeof(ret->cost);
	}
	for (size_t i = 0; i < USAGE_TEXTS; i++) {
		if (record.length[i] > USAGE_MAX_TEXT ||
			record.length[i] > (size_t)(r->end - r->at)) {
			r->at = r->end;
			return false;
		}
		usage_set_text(ret, i, (struct span){ r->at, record.length[i] });
		r->at += record.length[i];
	}
	return true;
}
