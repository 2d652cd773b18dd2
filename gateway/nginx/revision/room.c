#include "gateway/nginx/revision/room.h"

#include "gateway/core/contract/load.h"
#include "gateway/core/http/members.h"
#include "gateway/nginx/pod_memory.h"

enum {
	/* The memory that Lua and OpenSSL allocate outside of arenas. */
	HOOKS_BYTES = 64 * 1024,
	OWN_TRUST_BYTES = 64 * 1024,

	/* The budget for all members, in 16ths of the memory limit. A gateway that takes no new
	 * member still takes edits, and a new pod has room for all that other pods have accepted.
	 */
	SHARE_FOR_NEW_MEMBERS = 4,
	SHARE_FOR_EDITS = 5,
	SHARE_FOR_ACCEPTED = 6,

	/* An edit that grows by no more, such as a longer key or a policy's rule, has the largest
	 * share. */
	MINOR_GROWTH_BYTES = 16 * 1024,
};

size_t room_estimate_bytes(const struct apim *m)
{
	size_t bytes =
		arena_used(m->arena) + core_bytes(m->core) + contract_shared_bytes(m->shared);

	if (m->contract->scripts.n > 0)
		bytes += HOOKS_BYTES;
	if (m->contract->trust.n > 0)
		bytes += OWN_TRUST_BYTES;
	return bytes;
}

static size_t budget_bytes(const struct apim_member *member, size_t bytes, bool is_candidate)
{
	const size_t sixteenth = pod_memory_worker_limit() / 16;

	if (!is_candidate ||
		(member->current && bytes <= member->current->loaded_bytes + MINOR_GROWTH_BYTES))
		return sixteenth * SHARE_FOR_ACCEPTED;
	return sixteenth * (member->current ? SHARE_FOR_EDITS : SHARE_FOR_NEW_MEMBERS);
}

/* Returns the room that a revision takes. One that waits to replace another counts only with its
 * growth, or a refused edit of one member would use up the room for the edits of all others. */
static size_t taken_bytes(const struct apim *m)
{
	const struct apim *current = m->member->current;

	if (m->n_holds == 0 || m->retired_bytes > 0)
		return 0; /* it is about to be freed, or the limit for replaced revisions applies */
	if (!current || m == current)
		return m->loaded_bytes;
	return m->loaded_bytes - ngx_min(m->loaded_bytes, current->loaded_bytes);
}

bool room_check_memory(const struct apim *root, const struct apim_member *member, size_t bytes,
	bool is_candidate, struct err *err)
{
	const size_t budget = budget_bytes(member, bytes, is_candidate);
	size_t taken = 0;

	if (!member->name || (member->current && bytes <= member->current->loaded_bytes))
		return true;
	for (const struct apim *m = root->next; m; m = m->next)
		if (m->member != member)
			taken += taken_bytes(m);
	return taken + bytes <= budget ||
	       err_set(err, ERR_LIMIT,
		       "the API needs %zu KiB in each worker, but other members take %zu of %zu KiB: raise the gateway's memory limit, or move the API to another gateway",
		       bytes >> 10, taken >> 10, budget >> 10);
}

size_t room_used_percent(const struct apim *root)
{
	size_t taken = 0;

	for (const struct apim *m = root->next; m; m = m->next)
		taken += taken_bytes(m);
	return 100 * taken / (pod_memory_worker_limit() / 16 * SHARE_FOR_NEW_MEMBERS);
}

bool room_check_paths(const struct apim *m, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (const struct apim *other = m->root->next; other; other = other->next) {
		const char *conflict;

		if (other->member == m->member || !apim_is_current(other))
			continue;
		conflict = member_contracts_conflict(
			a, m->contract, other->contract, other->member->name);
		if (conflict)
			return err_set(err, ERR_CONFLICT, "%s", conflict);
		arena_reset(a);
	}
	return true;
}
