/* The interface of a builder, which builds and pushes a gateway's image. kaniko/ and direct/
 * implement it.
 *
 * A builder runs one attempt, such as a Job, at a time, and reports that attempt's phase. The state
 * machine (state.h) does everything else: configuration, credentials, the lookup in the registry,
 * backoff, results and events. All functions are pure.
 */
#ifndef BUILDER_SVC_BUILD_BUILDER_H
#define BUILDER_SVC_BUILD_BUILDER_H

struct append;
struct build;
struct err;
struct needs;
struct plan;

/* Not every builder uses every phase. */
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
	bool is_read; /* all objects that determine the phase have been read */
	enum attempt_phase phase;
	/* Used in results and CloudEvents; in phase NONE, the next attempt's name. */
	const char *name;
	const char *title;   /* in messages: "Job store-kaniko" */
	const char *uid;     /* distinguishes attempts with the same name */
	const char *builder; /* "kaniko", "append", "direct", or NULL if not known yet */
	bool has_started;    /* RUNNING: it is past the point at which it could be refused */
	const char *digest;  /* SUCCEEDED; NULL if the builder has lost it */
	const char *reason;  /* FAILED: the reason for the condition Built */
	const char *message; /* QUEUED, BLOCKED and FAILED: why */
};

struct builder {
	/* Sets b->attempt and b->builder_data, and reports a setting that the builder lacks with
	 * build_problem_set. Also called without a request: the phase is then DELETING while
	 * attempts remain that the garbage collector does not delete. */
	void (*read)(struct build *b);
	void (*needs)(const struct build *b, struct needs *n);

	/* Optionally describes an image that builder-svc must push before `start`, which finds the
	 * outcome in b->lookup.push. Fails with ERR_CONFLICT while the inputs do not match the
	 * request. */
	bool (*prepare)(const struct build *b, struct append *ret, struct err *err);

	/* Starts an attempt, in the phases NONE and ADMITTED. Calls result_started once the attempt
	 * runs, or result_waiting if it cannot. It may take several reconciles, which it requests
	 * itself. */
	void (*start)(const struct build *b, struct plan *p);

	/* Deletes the attempt's inputs after its image is recorded. */
	void (*release)(const struct build *b, struct plan *p);

	/* Deletes the attempt, if there is one, and requests the reconcile that starts the next. */
	void (*discard)(const struct build *b, struct plan *p);

	/* Runs at the end of every reconcile. Stops attempts for other requests, and passes on a
	 * free build slot. */
	void (*finish)(const struct build *b, struct plan *p);

	/* Reports a write that the API server refused. Returns false if the builder has no advice
	 * for it. */
	bool (*explain_refusal)(const struct build *b, const char *refusal, struct plan *p);
};

#endif
