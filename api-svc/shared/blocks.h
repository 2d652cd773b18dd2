/* Packs the members' blocked documents, which a pod refuses until it has a live list (ADR 161). */
#ifndef API_SVC_SHARED_BLOCKS_H
#define API_SVC_SHARED_BLOCKS_H

struct inputs;
struct pack;
struct vec;

/* Writes one file for all members (struct member *) into the pack. Each member has an equal share
 * of the file, and a member whose lines exceed it is blocked as a whole. */
void blocks_pack(const struct inputs *in, const struct vec *members, struct pack *pack);

#endif
