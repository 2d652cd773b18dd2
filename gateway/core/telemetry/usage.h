/* Who used which operation, and how it went: what nginx' workers tell the publisher.
 *
 * A datagram is a head and records behind it, all in this machine's own order of bytes: both ends
 * belong to one image. Texts are bounded by USAGE_MAX_TEXT; a longer one is cut. Reading trusts
 * nothing.
 */
#ifndef GATEWAY_CORE_TELEMETRY_USAGE_H
#define GATEWAY_CORE_TELEMETRY_USAGE_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/verdict.h"

enum {
	USAGE_MAX_TEXT = 256,
	USAGE_MAX_DATAGRAM = 32 * 1024,
};

struct usage_cost {
	uint64_t reported;
	uint64_t estimated;
	struct verdict_limit limit;
};

/* One request. */
struct usage {
	struct span member; /* of a shared gateway; empty in a dedicated one */
	struct span api;    /* title, version and operation as in the contract; empty: not known */
	struct span version;
	struct span operation;
	struct span application;
	struct span application_id;
	struct span key_id;
	struct span plan;
	struct verdict_consumer consumer; /* has empty texts if the call has no consumer's key */
	struct span method; /* of the operation, and its path as the document has it */
	struct span path;
	struct span tool;	/* empty: it was no call of a tool */
	struct span request_id; /* only of a request that failed */
	struct verdict_limit limit;
	struct verdict_limit plan_limit;
	struct usage_cost cost; /* takes room in a datagram only with has_cost */
	uint32_t lost;		/* earlier requests of the member that the worker could not send */
	uint32_t began_s;	/* Unix time */
	uint32_t fault;		/* 0: none */
	uint32_t ms;
	uint32_t backend_ms;
	uint16_t status;
	bool sandbox;
	bool has_cost;
};

enum {
	USAGE_TEXTS = 15,
	USAGE_KEY_TEXTS = 14, /* the first ones, by which requests are added up */
};

/* The texts of a usage, in a fixed order; i < USAGE_TEXTS. */
struct span usage_text(const struct usage *u, size_t i);
void usage_set_text(struct usage *u, size_t i, struct span text);

/* The part of a jti of the portal that all tokens of one secret or API key have in common. Empty
 * for NULL and for ids of other issuers, which differ from token to token. */
struct span usage_key_id(const char *jti);

/* Begins a datagram, and returns its length. */
size_t usage_begin(char to[USAGE_MAX_DATAGRAM]);

/* Appends to the n bytes that are there; returns the new length, or n when it does not fit. */
size_t usage_write(const struct usage *u, char to[USAGE_MAX_DATAGRAM], size_t n);

struct usage_reader {
	const char *at;
	const char *end;
};

/* False: not a datagram of ours. */
bool usage_read(struct usage_reader *r, const char *bytes, size_t n);

/* False at the end, and at what is no record. Texts point into the datagram. */
bool usage_next(struct usage_reader *r, struct usage *ret);

/* What the publisher counts since its start, in a page that workers read for /metrics. */
struct usage_counts {
	uint64_t published; /* requests */
	uint64_t lost;
};

/* Names of both in the run directory. */
#define USAGE_SOCKET "usage.socket"
#define USAGE_COUNTS "usage.counts"

#endif
