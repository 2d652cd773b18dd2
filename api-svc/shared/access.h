/* Packs the members' deny lists and credentials. A Security that does not fit is left out, and the
 * pods then refuse all its callers. */
#ifndef API_SVC_SHARED_ACCESS_H
#define API_SVC_SHARED_ACCESS_H

struct inputs;
struct json;
struct needs;
struct packs;
struct vec;

void access_need(const struct inputs *in, struct needs *n);

/* Fills the packs for the members that have a packed release. Returns an object that maps a
 * member's name to one of its Securities that does not fit. */
const struct json *access_pack(
	const struct inputs *in, const struct vec *members, struct packs *packs);

#endif
