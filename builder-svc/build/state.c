#include "builder-svc/build/state.h"

#include <stdlib.h>

#include "builder-svc/build/action.h"
#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"

enum state_needs {
	/* The registry's Secret: to log in, to notice an edit, or to mask its password in logs. */
	NEEDS_AUTH = 1 << 0,
	NEEDS_TOKEN = 1 << 1,  /* also a token, if the registry is Amazon's */
	NEEDS_LOOKUP = 1 << 2, /* also the registry's answer */
};

/* clang-format off */
static const struct {
	const char *name;
	unsigned int needs;
} states[STATE_COUNT] = {
	[STATE_UNREQUESTED]    = { "Unrequested",   0 },
	[STATE_FOREIGN]        = { "Foreign",       0 },
	[STATE_MISCONFIGURED]  = { "Misconfigured", 0 },
	[STATE_NO_PULL_SECRET] = { "NoPullSecret",  NEEDS_AUTH },
	[STATE_PENDING]        = { "Pending",       NEEDS_AUTH | NEEDS_TOKEN | NEEDS_LOOKUP },
	[STATE_QUEUED]         = { "Queued",        NEEDS_AUTH },
	[STATE_ADMITTED]       = { "Admitted",      NEEDS_AUTH | NEEDS_TOKEN },
	[STATE_BLOCKED]        = { "Blocked",       NEEDS_AUTH },
	[STATE_RUNNING]        = { "Running",       0 },
	[STATE_BUILT]          = { "Built",         0 },
	[STATE_UNVERIFIED]     = { "Unverified",    NEEDS_AUTH | NEEDS_TOKEN | NEEDS_LOOKUP },
	[STATE_FAILED]         = { "Failed",        NEEDS_AUTH },
	[STATE_BACKOFF]        = { "Backoff",       NEEDS_AUTH },
	[STATE_OUTDATED]       = { "Outdated",      NEEDS_AUTH },
	[STATE_DELETING]       = { "Deleting",      0 },
	[STATE_UNFORCED]       = { "Unforced",      0 },
	[STATE_READY]          = { "Ready",         0 },
	[STATE_UNPULLED]       = { "Unpulled",      NEEDS_AUTH | NEEDS_TOKEN | NEEDS_LOOKUP },
};

#define TO(state) (1U << STATE_##state)
#define TO_READY (TO(READY) | TO(UNPULLED))
#define UNKNOWN (LOOKUP_SKIPPED | LOOKUP_HIDDEN)
#define NOT_FOUND (UNKNOWN | LOOKUP_ABSENT)
#define EXCEPT(lookup) (LOOKUP_ANY & ~(lookup))

static const struct transition transitions[] = {
	/* from                 the registry's answer   action                    to */
	{ STATE_UNREQUESTED,    LOOKUP_ANY,             action_clean_up,          TO(UNREQUESTED) },
	{ STATE_FOREIGN,        LOOKUP_ANY,             NULL,                     TO(FOREIGN) },
	{ STATE_MISCONFIGURED,  LOOKUP_ANY,             action_report_config,     TO(MISCONFIGURED) },
	{ STATE_NO_PULL_SECRET, LOOKUP_ANY,             action_report_pull,       TO(NO_PULL_SECRET) },

	{ STATE_PENDING,        LOOKUP_PRESENT,         action_record_existing,   TO_READY },
	{ STATE_PENDING,        NOT_FOUND,              action_start,             TO(RUNNING) | TO(QUEUED) | TO(ADMITTED) | TO(PENDING) | TO_READY | TO(BACKOFF) },
	{ STATE_PENDING,        LOOKUP_FAILED,          action_report_registry,   TO(PENDING) | TO(BACKOFF) },
	{ STATE_QUEUED,         LOOKUP_ANY,             action_report_queued,     TO(QUEUED) },
	{ STATE_ADMITTED,       EXCEPT(LOOKUP_FAILED),  action_start,             TO(RUNNING) | TO(ADMITTED) },
	{ STATE_ADMITTED,       LOOKUP_FAILED,          action_report_registry,   TO(ADMITTED) },
	{ STATE_BLOCKED,        LOOKUP_ANY,             action_report_blocked,    TO(BLOCKED) },
	{ STATE_RUNNING,        LOOKUP_ANY,             action_report_running,    TO(RUNNING) },

	{ STATE_BUILT,          LOOKUP_ANY,             action_record_built,      TO_READY },
	{ STATE_UNVERIFIED,     LOOKUP_PRESENT,         action_record_built,      TO_READY },
	{ STATE_UNVERIFIED,     NOT_FOUND,              action_discard,           TO(DELETING) | TO(PENDING) },
	{ STATE_UNVERIFIED,     LOOKUP_FAILED,          action_report_registry,   TO(UNVERIFIED) | TO(BACKOFF) },

	{ STATE_FAILED,         LOOKUP_ANY,             result_failed,            TO(BACKOFF) },
	{ STATE_BACKOFF,        LOOKUP_ANY,             NULL,                     TO(BACKOFF) },
	{ STATE_OUTDATED,       LOOKUP_ANY,             action_discard,           TO(DELETING) | TO(PENDING) },
	{ STATE_DELETING,       LOOKUP_ANY,             action_discard,           TO(DELETING) | TO(PENDING) },

	{ STATE_UNFORCED,       LOOKUP_ANY,             action_record_forced,     TO_READY },
	{ STATE_READY,          LOOKUP_ANY,             result_repeat,            TO(READY) },
	{ STATE_UNPULLED,       LOOKUP_ABSENT,          action_rebuild,           TO(DELETING) | TO(PENDING) },
	{ STATE_UNPULLED,       UNKNOWN,                action_rebuild_unchecked, TO(DELETING) | TO(PENDING) | TO(UNPULLED) },
	{ STATE_UNPULLED,       EXCEPT(NOT_FOUND),      action_renew_secret,      TO(UNPULLED) },
};
/* clang-format on */

const struct transition *transition_find(enum state from, unsigned int lookup)
{
	for (size_t i = 0; i < ARRAY_LEN(transitions); i++)
		if (transitions[i].from == from && (transitions[i].lookups & lookup))
			return &transitions[i];
	abort();
}

const struct transition *transitions_all(size_t *ret_n)
{
	*ret_n = ARRAY_LEN(transitions);
	return transitions;
}

const char *state_name(enum state s)
{
	return states[s].name;
}

/* ---- the present state ---- */

/* Returns whether an attempt may start: the request has no result yet, its backoff has passed, or
 * the configuration has changed since. */
static bool retry_is_due(const struct build *b)
{
	const struct build_result *r = &b->record.result;

	return !b->record.is_answered || b->w->now_s >= r->retry_at ||
	       !str_eq(r->config, b->config.fingerprint);
}

static bool request_is_forced(const struct build *b)
{
	return build_force(b->arena, &b->record.request)[0] != '\0';
}

/* Returns whether the request is no longer forced, while the recorded image comes from a forced
 * build of the same inputs. That image is then kept: a Job from before the forced build may still
 * exist, but the tag no longer points to that Job's digest. */
static bool force_has_ended(const struct build *b)
{
	const struct build_record *r = &b->record;

	return r->has_result && r->result.state == BUILD_READY && !request_is_forced(b) &&
	       str_eq(r->result.input_hash, r->request.input_hash) &&
	       str_eq(r->result.image, r->request.image);
}

/* Returns s if the configuration allows a build, and otherwise the state for its problem. */
static enum state state_if_configured(const struct build *b, enum state s)
{
	if (!b->config.problem)
		return s;
	return b->config.image_is_foreign ? STATE_FOREIGN : STATE_MISCONFIGURED;
}

static enum state state_of_attempt(const struct build *b)
{
	switch (b->attempt.phase) {
	case ATTEMPT_NONE:
		return state_if_configured(b, retry_is_due(b) ? STATE_PENDING : STATE_BACKOFF);
	case ATTEMPT_QUEUED:
		return state_if_configured(b, STATE_QUEUED);
	case ATTEMPT_ADMITTED:
		return state_if_configured(b, STATE_ADMITTED);
	case ATTEMPT_BLOCKED:
		return STATE_BLOCKED;
	case ATTEMPT_OUTDATED:
		return STATE_OUTDATED;
	case ATTEMPT_RUNNING:
		return STATE_RUNNING;
	case ATTEMPT_SUCCEEDED:
		if (b->attempt.digest)
			return STATE_BUILT;
		return state_if_configured(b, retry_is_due(b) ? STATE_UNVERIFIED : STATE_BACKOFF);
	case ATTEMPT_FAILED:
		/* Record this attempt's failure once, and then wait for the retry. */
		if (!build_result_is(b, BUILD_FAILED) ||
			!str_eq(b->record.result.job_uid, b->attempt.uid))
			return STATE_FAILED;
		return retry_is_due(b) ? STATE_OUTDATED : STATE_BACKOFF;
	case ATTEMPT_DELETING:
		return STATE_DELETING;
	}
	abort();
}

enum state state_of(const struct build *b)
{
	if (!b->record.has_request)
		return STATE_UNREQUESTED;
	if (build_is_done(b))
		return STATE_READY;
	if (b->auth.lacks_pull_config)
		return STATE_NO_PULL_SECRET;
	if (build_is_unpulled(b))
		return STATE_UNPULLED;
	return force_has_ended(b) ? STATE_UNFORCED : state_of_attempt(b);
}

/* ---- what each state needs ---- */

static bool state_needs(const struct build *b, enum state_needs what)
{
	return b->attempt.is_read && !b->config.problem && (states[state_of(b)].needs & what);
}

bool state_needs_auth(const struct build *b)
{
	return state_needs(b, NEEDS_AUTH);
}

bool state_needs_token(const struct build *b)
{
	return b->auth.lacks_token && state_needs(b, NEEDS_TOKEN);
}

/* Returns whether the last build failed because the registry refuses to overwrite the tag.
 * Registries word this differently: "immutab" matches "immutable" and "immutability". */
static bool tag_is_immutable(const struct build *b)
{
	const char *message = b->record.result.message;

	return build_result_is(b, BUILD_FAILED) && message &&
	       (strcasestr(message, "immutab") || strstr(message, "does not allow updating"));
}

/* The registry is not asked for the image in two cases. A forced build replaces an existing image
 * anyway, unless the tag has proved to be immutable. And with a credential helper, only the Job can
 * log in. */
bool state_needs_lookup(const struct build *b)
{
	if (state_of(b) == STATE_PENDING && request_is_forced(b) && !tag_is_immutable(b))
		return false;
	return !b->auth.login.has_helper && state_needs(b, NEEDS_LOOKUP);
}

/* Only a builder that pushes from builder-svc itself has `prepare`. */
bool state_needs_push(const struct build *b)
{
	return b->builder->prepare &&
	       transition_find(state_of(b), b->lookup.outcome)->action == action_start;
}
