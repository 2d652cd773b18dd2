#include "gateway/nginx/revision/trial.h"

#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/revision/members.h"
#include "gateway/nginx/revision/progress.h"
#include "gateway/nginx/revision/revision.h"
#include "gateway/nginx/revision/room.h"
#include "lib/base/str.h"

/* ---- one revision ---- */

static void trial_unload(struct trial *trial)
{
	if (trial->loaded)
		trial->loaded->n_holds--;
	trial->loaded = NULL;
}

static void trial_reset(struct trial *trial)
{
	trial_unload(trial);
	*trial = (struct trial){ .offered = trial->offered };
}

/* Records the reason for trial->err, and returns false. */
static bool trial_refuse(const struct trials *t, struct trial *trial, const char *reason)
{
	if (!str_eq(trial->reason, reason))
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "revision %s is refused: %s%s",
			span_of(trial->offered->name).at, trial->err.msg, t->member->log_suffix);
	trial->reason = reason;
	return false;
}

/* Returns whether the revision is a candidate that no worker has passed yet. */
static bool trial_is_unproven(
	const struct apim *root, const struct trials *t, const struct trial *trial)
{
	return trial == &t->candidate &&
	       !progress_has_passed(root, t->offer.slot, trial->offered->contract);
}

static bool trial_fits(const struct apim *root, const struct trials *t, struct trial *trial)
{
	if (room_check_memory(
		    root, t->member, trial->bytes, trial_is_unproven(root, t, trial), &trial->err))
		return true;
	trial_unload(trial);
	return trial_refuse(t, trial, "SharedGatewayFull");
}

/* Loads the revision if necessary, and returns whether it is loaded. */
static bool trial_load(struct apim *root, const struct trials *t, struct trial *trial)
{
	const struct offered *offered = trial->offered;

	if (trial->loaded || trial->is_invalid || !offered->contract)
		return trial->loaded != NULL;
	/* A revision that was too large is loaded again only when there is room for it. */
	if (trial->bytes > 0 && !trial_fits(root, t, trial))
		return false;
	if (offered->error)
		err_set(&trial->err, ERR_INVALID, "%s", offered->error);
	else
		trial->loaded = revision_load(root, t->member, offered, &trial->err);
	if (!trial->loaded) {
		trial->is_invalid = trial->err.code != ERR_UNAVAILABLE;
		return trial_refuse(t, trial,
			trial->err.code == ERR_CONFLICT ? "RestartRequired" : "StageInvalid");
	}
	trial->bytes = trial->loaded->loaded_bytes;
	trial->reason = NULL;
	if (trial_fits(root, t, trial))
		return true;
	revisions_free_unused(root); /* before the next member loads another one */
	return false;
}

static bool trial_has_paths(const struct trials *t, struct trial *trial)
{
	return room_check_paths(trial->loaded, &trial->err) ||
	       trial_refuse(t, trial, "BasePathTaken");
}

static void trial_serve(struct trial *trial)
{
	struct apim *m = trial->loaded;

	ngx_log_error(NGX_LOG_NOTICE, ngx_cycle->log, 0, "serving revision %V%s", &m->revision,
		m->member->log_suffix);
	revision_serve(m);
	trial->loaded = NULL;
	trial->reason = NULL;
}

static bool trial_is_served(const struct trials *t, const struct trial *trial)
{
	const struct apim *current = t->member->current;

	return current && str_eq(trial->offered->contract, current->contract_path);
}

static bool candidate_check(const struct apim *root, const struct trials *t, struct trial *trial)
{
	if (!credential_files_check_added(trial->loaded, &trial->err))
		return trial_refuse(t, trial, "CredentialsUnavailable");
	if (!jwks_check_added(trial->loaded, &trial->err))
		return trial_refuse(t, trial, "IssuerKeysUnavailable");
	progress_set_passed(root, t->offer.slot, trial->offered->contract);
	return true;
}

static bool revision_is_waiting(const struct apim *m)
{
	return !jwks_are_tried(m) || !counters_are_loaded(m);
}

static void trial_run(struct apim *root, struct trials *t, struct trial *trial)
{
	if (trial_is_served(t, trial) || !trial_load(root, t, trial))
		return;
	t->is_waiting = revision_is_waiting(trial->loaded);
	if (t->is_waiting || !trial_has_paths(t, trial))
		return;
	if (!trial_is_unproven(root, t, trial) || candidate_check(root, t, trial))
		trial_serve(trial);
}

/* ---- one member ---- */

struct trials *trials_new(struct apim_member *member)
{
	struct trials *t = arena_alloc(member->arena, sizeof(*t));

	t->member = member;
	t->accepted.offered = &t->offer.accepted;
	t->candidate.offered = &t->offer.candidate;
	member->has_changes = true;
	return t;
}

void trials_delete(struct trials *t)
{
	trials_set_offer(t, NULL);
	revision_withdraw(t->member);
	t->member->deleted_ms = ngx_current_msec;
	apim_member_release(t->member);
}

static bool offered_eq(const struct offered *x, const struct offered *y)
{
	return str_eq(x->contract, y->contract) && str_eq(x->error, y->error);
}

void trials_set_offer(struct trials *t, const struct member_offer *entry)
{
	const struct member_offer offer = entry ? *entry : (struct member_offer){ 0 };

	if (!offered_eq(&t->offer.accepted, &offer.accepted))
		trial_reset(&t->accepted);
	if (!offered_eq(&t->offer.candidate, &offer.candidate))
		trial_reset(&t->candidate);
	t->offer = offer;
	t->member->is_leaving = offer.is_leaving;
}

static void trial_resume(struct apim *root, const struct trials *t, struct trial *trial)
{
	if (!t->member->current && !trial_is_unproven(root, t, trial) &&
		trial_load(root, t, trial) && trial_has_paths(t, trial))
		trial_serve(trial);
}

/* The contract in nginx.conf comes last, because it may be out of date after a reload or a
 * crash. */
void trials_resume(struct apim *root, struct trials *t)
{
	const struct offered first = { .contract = root->contract_path };

	trial_resume(root, t, &t->candidate);
	trial_resume(root, t, &t->accepted);
	if (t->member == root->member)
		trial_resume(root, t, &(struct trial){ .offered = &first });
}

void trials_run(struct apim *root, struct trials *t)
{
	t->is_waiting = false;
	trial_run(root, t, &t->candidate);
	if (t->is_waiting)
		return;
	if (trial_is_served(t, &t->candidate))
		trial_unload(&t->accepted);
	else if (t->offer.accepted.contract)
		trial_run(root, t, &t->accepted);
	else if (t->member->name)
		revision_withdraw(t->member); /* it may be that of a deleted API with this name */
}

bool trials_check_new_issuers(const struct apim *root, const struct trials *t, struct err *err)
{
	return progress_has_started(root) || !t->offer.new_issuers ||
	       jwks_check_listed(t->member->current, t->offer.new_issuers, err);
}

bool trials_have_started(const struct apim *root, const struct trials *t)
{
	const struct apim *m = t->member->current;
	struct err err;

	if (t->is_waiting || !progress_is_agreed(root, t->offer.slot))
		return false;
	return !m || (!revision_is_waiting(m) && trials_check_new_issuers(root, t, &err));
}
