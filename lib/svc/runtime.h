/* One reconcile of one object, behind three tables of effects. service_main runs it for each
 * message, and simulations run it in memory.
 */
#ifndef LIB_SVC_RUNTIME_H
#define LIB_SVC_RUNTIME_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/clock.h"
#include "lib/bus/ops.h"
#include "lib/kube/ops.h"

struct arena;
struct object_cache;
struct err;
struct json;
struct kube_apply;
struct plan;
struct plan_message;
struct service;
struct vec;
struct msg;
struct world;

/* Bytes of ConfigMaps, and the queue of reconciles that wait for room. */
struct reserved {
	size_t bytes;
	size_t backfilled; /* the part of these bytes that was taken ahead of the queue */
	uint64_t next_ticket;
	uint64_t current_ticket; /* of the first in the queue */
};

struct budget {
	struct reserved read; /* being read, or waiting to be parsed */
	struct reserved parsed;
};

struct runtime {
	const struct service *service;
	struct kube_ops kube;
	struct bus_ops bus;
	struct clock_ops clock;
	const char *system_ns;
	const char *instance; /* pod name, for events */
	const struct json *env;
	struct object_cache *cache;	/* of inputs; NULL: none */
	struct memo *memo;		/* may be NULL */
	const struct delivery *in_hand; /* kept alive during a long reconcile; NULL in tests */
	int64_t kept_alive_us;
	int64_t admitted_us;	     /* when the reconcile started, or last waited for memory */
	struct budget budget;	     /* of this reconcile */
	struct budget *lane_budget;  /* of its lane; NULL: it runs without a scheduler */
	struct budget *total_budget; /* of all lanes */
	struct runtime_counts {
		uint64_t succeeded;
		uint64_t failed;
		uint64_t applied;
		uint64_t cached;    /* inputs that needed no read */
		uint64_t unchanged; /* children and statuses that needed no write */
	} counts;
};

/* What becomes of the message in hand. */
struct outcome {
	bool again; /* redeliver after delay_ms; otherwise done */
	int64_t delay_ms;
};

/* gather → reconcile → carry out. Never fails: an error becomes an outcome (and is logged, once,
 * here). */
struct outcome runtime_reconcile(
	struct runtime *rt, struct arena *a, const struct msg *msg, unsigned int attempt);

/* ---- the steps, one file each ---- */

/* Reads the root and everything that needs asks for. */
MUST_CHECK bool runtime_gather(
	struct runtime *rt, const struct msg *msg, struct world *w, struct err *err);

/* Reads the root and the inputs again, without the cache. Fails with ERR_CONFLICT if one differs
 * from the world's. */
MUST_CHECK bool runtime_confirm_inputs(struct runtime *rt, const struct world *w, struct err *err);

struct applied {
	struct json *children; /* on success: the new status.children */
	bool name_is_taken;    /* on failure: a child's name belongs to another owner. Other errors
				  are the API server's */
};

/* Writes what differs, deletes what is to go. */
MUST_CHECK bool runtime_apply(
	struct runtime *rt, struct plan *p, struct applied *ret, struct err *err);

/* Writes the status if it differs from the one that was read. */
MUST_CHECK bool runtime_status(
	struct runtime *rt, const struct plan *p, const struct json *children, struct err *err);
MUST_CHECK bool runtime_status_write(
	struct runtime *rt, const struct plan *p, const struct json *status, struct err *err);

/* Adds Reconciling with the failure to the stored status, and replaces it with Stalled after five
 * minutes. It writes each only once, because the API server may be overloaded. If that write fails
 * too, the next attempt repeats it. */
void runtime_status_retrying(struct runtime *rt, const struct world *w, const struct err *failure);

/* Publishes before the status is written: after a crash in between, the messages are
 * published again with the same deduplication id. */
MUST_CHECK bool runtime_publish(struct runtime *rt, const struct plan *p, struct err *err);

/* Kubernetes Events, a courtesy: one that cannot be written does not hold up the work. */
void runtime_events(struct runtime *rt, const struct plan *p);

/* The retry policy: whether and when the message is redelivered after that error. */
struct outcome runtime_retry(struct runtime *rt, const struct err *err, unsigned int attempt);

/* Both wait until other reconciles have released enough memory. */
void budget_wait_to_read(struct runtime *rt);
void budget_wait_to_parse(struct runtime *rt, const struct world *w);
void budget_release(struct runtime *rt);

/* Restarts the bus's redelivery timer, if that is due. */
void runtime_keep_alive(struct runtime *rt);

/* A new W3C traceparent. */
const char *runtime_trace(struct runtime *rt, struct arena *a);

/* Publishes one CloudEvent of the plan, unless the stream has it already. */
bool runtime_cloud_event(struct runtime *rt, const struct plan *p, const struct plan_message *m,
	struct err *err) MUST_CHECK;

#endif
