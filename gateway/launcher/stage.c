/* Follows the mounted stages of all members, and offers their contracts to nginx's workers.
 *
 * A member has accepted settings and, during an edit, a candidate. Its entry in the offer changes
 * only when both are compiled, so workers never see half of an edit. */
#include "gateway/launcher/stage.h"

#include <malloc.h>
#include <stdio.h>
#include <sysexits.h>
#include <unistd.h>

#include "gateway/core/contract/offer.h"
#include "gateway/launcher/compilation.h"
#include "gateway/launcher/settings.h"
#include "gateway/launcher/snapshot.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"

enum {
	POLL_MS = 1000,
	RETRY_MS = 15 * 1000, /* files may have been unwritable */
};

/* Holds on two compilations, either of which may be NULL. */
struct revisions {
	struct compilation *accepted;
	struct compilation *candidate;
};

struct staged_member {
	struct member_offer offer; /* without its revisions */
	struct revisions wanted;   /* by its files */
	struct revisions offered;
	bool has_been_compiled;
};

struct stage {
	struct snapshot_watch *watch;
	struct compilation *root; /* nginx reads this contract again at a reload */
	struct arena *arena;	  /* of the members, which each snapshot replaces */
	struct vec members;	  /* struct staged_member * */
	bool is_slot_taken[OFFER_SLOTS];
	int64_t last_id;
	bool is_rollout;
	bool has_changes; /* that are not offered yet */
	int64_t retry_ms; /* when to read the files again, or 0 if nothing has failed */
};

static void revisions_release(const struct revisions *r)
{
	compilation_release(r->accepted);
	compilation_release(r->candidate);
}

static struct revisions revisions_hold(const struct revisions *r)
{
	return (struct revisions){ compilation_hold(r->accepted), compilation_hold(r->candidate) };
}

/* ---- members ---- */

/* Sets up a member that the last snapshot did not have. Returns false if there is no room. */
static bool member_admit(struct stage *stage, struct staged_member *m, const char *name)
{
	size_t slot = 1;

	m->offer.is_late = stage->arena != NULL;
	if (!name) {
		m->offered.accepted = stage->root;
		return true;
	}
	while (slot < OFFER_SLOTS && stage->is_slot_taken[slot])
		slot++;
	if (slot == OFFER_SLOTS) {
		(void)fprintf(stderr, "gateway: member %s is ignored: a gateway has at most %d\n",
			name, OFFER_SLOTS - 1);
		return false;
	}
	stage->is_slot_taken[slot] = true;
	m->offer.slot = slot;
	m->offer.id = ++stage->last_id;
	return true;
}

static struct compilation *revision_ensure(
	const struct settings *s, const struct revision_files *files)
{
	return files->conf && files->name ? compilation_ensure(s, files) : NULL;
}

/* Updates a copy of a member, which gets its own texts and holds. */
static void member_update(struct arena *a, const struct settings *s, struct staged_member *m,
	const struct member_files *files)
{
	struct compilation *last = m->wanted.accepted ? m->wanted.accepted : s->stage->root;

	m->offer.name = arena_dup(a, files->name);
	m->offer.new_issuers = arena_dup(a, files->new_issuers);
	m->offer.base_paths = arena_dup(a, files->base_paths);
	m->offer.is_leaving = files->is_leaving;
	m->offered = revisions_hold(&m->offered);
	m->wanted.accepted = revision_ensure(s, &files->accepted);
	m->wanted.candidate = revision_ensure(s, &files->candidate);
	/* A dedicated pod keeps serving if its stage disappears. */
	if (!m->wanted.accepted && !files->name)
		m->wanted.accepted = compilation_hold(last);
}

static void members_free(struct stage *stage)
{
	vec_foreach (const struct staged_member *, m, &stage->members) {
		stage->is_slot_taken[m->offer.slot] = false;
		revisions_release(&m->wanted);
		revisions_release(&m->offered);
	}
	arena_free(stage->arena);
}

/* Replaces the members by those of the mounted files. */
static bool members_refresh(const struct settings *s)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct stage *stage = s->stage;
	struct vec members = { 0 };
	struct map known = { 0 };
	struct snapshot now;
	struct arena *a;

	if (!snapshot_take(tmp, s, &now))
		return false;
	a = arena_new();
	vec_foreach (struct staged_member *, m, &stage->members)
		map_set(tmp, &known, span_of(m->offer.name), m);
	vec_foreach (const struct member_files *, files, &now.members) {
		const struct staged_member *old = map_get(&known, span_of(files->name));
		struct staged_member *m = arena_alloc(a, sizeof(*m));

		if (old)
			*m = *old;
		else if (!member_admit(stage, m, files->name))
			continue;
		member_update(a, s, m, files);
		vec_add(a, &members, m);
	}
	members_free(stage);
	vec_foreach (const struct staged_member *, m, &members)
		stage->is_slot_taken[m->offer.slot] = true;
	stage->arena = a;
	stage->members = members;
	stage->is_rollout = now.is_rollout;
	stage->has_changes = true;
	return true;
}

/* ---- offering ---- */

static void replaced_release(void *revisions)
{
	revisions_release(revisions);
}

/* Returns the member's entry. The contracts that it replaces are kept as long as the arena, because
 * a starting worker may read the old offer until the new one is written. */
static struct member_offer member_advance(struct arena *a, struct staged_member *m)
{
	struct member_offer entry = m->offer;

	if (!compilation_is_pending(m->wanted.accepted) &&
		!compilation_is_pending(m->wanted.candidate)) {
		struct revisions *replaced = arena_alloc(a, sizeof(*replaced));

		*replaced = m->offered;
		arena_defer(a, replaced_release, replaced);
		m->offered = revisions_hold(&m->wanted);
		m->has_been_compiled = true;
	}
	entry.accepted = compilation_result(m->offered.accepted);
	if (m->offered.candidate != m->offered.accepted)
		entry.candidate = compilation_result(m->offered.candidate);
	return entry;
}

static bool stage_offer(const struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stage *stage = s->stage;
	struct offer offer = { .members = arena_alloc(a, stage->members.n * sizeof(*offer.members)),
		.is_incomplete = stage->arena == NULL,
		.is_rollout = stage->is_rollout };
	struct err err;

	vec_foreach (struct staged_member *, m, &stage->members) {
		const struct member_offer entry = member_advance(a, m);

		offer.members[offer.n_members++] = entry;
		offer.is_incomplete |= !m->has_been_compiled && !entry.is_late;
	}
	/* The first named members are offered together, so that no candidate can take the base path
	 * of an accepted revision that is compiled later. */
	if (offer.is_incomplete && s->members_dir)
		offer.n_members = 0;
	stage->has_changes = false;
	if (offer_write(s->run_dir, &offer, &err))
		return true;
	(void)fprintf(stderr, "gateway: %s\n", err.msg);
	return false;
}

void stage_start(const struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)unlink(arena_printf(a, "%s/" OFFER_FILE, s->run_dir));
	if (!s->stage)
		return;
	compilations_clean(s);
	s->stage->has_changes = true;
	s->stage->retry_ms = 1; /* makes the poll read the files */
	(void)stage_poll(s, 1);
}

int64_t stage_poll(const struct settings *s, int64_t now_ms)
{
	struct stage *stage = s->stage;

	if (!stage)
		return -1;
	if (snapshot_is_stale(stage->watch) || (stage->retry_ms != 0 && now_ms >= stage->retry_ms))
		stage->retry_ms = members_refresh(s) ? 0 : now_ms + POLL_MS;
	if (stage->has_changes) {
		if (!stage_offer(s) || !compilations_are_stored())
			stage->retry_ms = now_ms + RETRY_MS;
		(void)malloc_trim(0);
	}
	compilations_start(s, now_ms);
	return now_ms + POLL_MS;
}

void stage_reap(const struct settings *s, pid_t pid, int status, int64_t now_ms)
{
	if (s->stage && compilations_reap(pid, status, now_ms))
		s->stage->has_changes = true;
}

static int start_refuse(const struct settings *s, const struct err *err)
{
	(void)fprintf(stderr, "gateway: %s\n", err->msg);
	if (err->code == ERR_CONFLICT)
		return EX_CONFIG; /* api-svc reports it as ImageMismatch */
	(void)fprintf(stderr,
		"gateway: not started; issuers, limits and backends are read from %s/conf\n",
		s->stage_dir);
	return EXIT_FAILURE;
}

int stage_compile_and_run(struct settings *s, int (*run)(struct settings *s))
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct revision_files files = snapshot_take_root(a, s);
	struct stage *stage = arena_alloc(a, sizeof(*stage));
	struct err err;
	int status;

	stage->watch = snapshot_watch_new(a, s);
	stage->root = compilation_run_root(s, &files, &err);
	if (!stage->root)
		return start_refuse(s, &err);
	s->contract = compilation_result(stage->root).contract;
	/* A dedicated pod follows its files only if they name a revision. */
	s->stage = files.name || s->members_dir ? stage : NULL;
	status = run(s);
	members_free(stage);
	compilation_release(stage->root);
	return status;
}
