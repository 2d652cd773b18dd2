/* Packs the members' releases, and refuses those that conflict with a neighbour or do not fit.
 *
 * A member never moves to another pack: a kubelet fetches the packs one by one, so pods could lose
 * the member for a moment. */
#ifndef API_SVC_SHARED_RELEASES_H
#define API_SVC_SHARED_RELEASES_H

struct inputs;
struct packs;
struct plan;
struct vec;

/* Fills the packs, and sets status.members, status.memberCount and each member's is_packed. */
void releases_pack(
	struct plan *p, const struct inputs *in, const struct vec *members, struct packs *packs);

#endif
