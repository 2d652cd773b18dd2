/* A builder makes the image of a request and pushes it. kaniko/ and direct/ implement it.
 *
 * It runs one attempt at a time, and reports that attempt's phase. The state machine (state.h) does
 * everything else: configuration, credentials, the lookup in the registry, backoff, results and
 * events. All functions are pure.
 */
#ifndef BUILDER_SVC_BUILD_BUILDER_H
#define BUILDER_SVC_BUILD_BUILDER_H

#include <stdbool.h>

struct append;
struct build;
struct err;
struct needs;
struct plan;

/* A builder without a queue or without pods never reports the phases that it has no use for. */
enum attempt_phase {
	ATTEMPT_NONE,
	ATTEMPT_QUEUED,	  /* waits for a build slot */
	ATTEMPT_ADMITTED, /* was queued, and a slot is free */
	ATTEMPT_BLOCKED,  /* cannot start, for example for lack of quota */
	ATTEMPT_OUTDATED, /* cannot start, but a new attempt might */
	ATTEMPT_RUNNING,
	ATTEMPT_SUCCEEDED,
	ATTEMPT_FAILED,
	ATTEMPT_DELETING,
};

/* The builder's attempt at the present request. */
struct attempt {
	bool is_read; /* the world has what the phase depends on */
	enum attempt_phase phase;
	const char *name;  /* in results and CloudEvents; in phase NONE that of the next attempt */
	const char *title; /* in messages: "Job store-kaniko" */
	const char *uid;   /* tells attempts of one name apart */
	const char *builder; /* "kaniko", "append" or "direct"; NULL: not known yet */
	bool has_started;    /* RUNNING: it is past the point at which it could be refused */
	const char *digest;  /* SUCCEEDED; NULL if the builder has lost it */
	const char *reason;  /* FAILED: of condition Built */
	const char *message; /* QUEUED, BLOCKED and FAILED: why */
};

struct builder {
	/* Sets b->attempt and b->builder_data, and reports a setting that the builder lacks with
	 * build_problem_set. Also called without a request: the phase is then DELETING while
	 * attempts remain that the garbage collector does not delete. */
	void (*read)(struct build *b);
	void (*needs)(const struct build *b, struct needs *n);

	/* Optional: the image that builder-svc has to push before `start`, which finds the outcome
	 * in b->lookup.push. ERR_CONFLICT: the inputs are not those of the request yet. */
	bool (*prepare)(const struct build *b, struct append *ret, struct err *err);

	/* In phases NONE and ADMITTED. Calls result_started once the attempt runs, or
	 * result_waiting if it cannot. It may take several reconciles, which it requests itself. */
	void (*start)(const struct build *b, struct plan *p);

	/* The image is recorded: deletes the attempt's inputs. */
	void (*release)(const struct build *b, struct plan *p);

	/* Deletes the attempt, if there is one, and requests the reconcile that starts the next. */
	void (*discard)(const struct build *b, struct plan *p);

	/* Ends every reconcile: stops attempts at other requests, and passes on a free build slot.
	 */
	void (*finish)(const struct build *b, struct plan *p);

	/* The API server has refused a write. Returns false if the builder has no advice on it. */
	bool (*explain_refusal)(const struct build *b, const char *refusal, struct plan *p);
};

#endif
