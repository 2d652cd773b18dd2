/* Packs the members' deny lists and credentials (ADR 152). An edit that does not fit is packed
 * without its additions. If even that does not fit, the Security is left out, and the pods refuse
 * all its callers. */
#ifndef API_SVC_SHARED_ACCESS_H
#define API_SVC_SHARED_ACCESS_H

struct inputs;
struct json;
struct packs;
struct plan;
struct vec;

/* Fills the packs for the members that have a packed release. Returns `unfit` of struct
 * gateway_state. */
const struct json *access_pack(
	struct plan *p, const struct inputs *in, const struct vec *members, struct packs *packs);

#endif
