/* Finds the members of a SharedGateway, and decides which of their Secrets may be packed. */
#ifndef API_SVC_SHARED_MEMBERS_H
#define API_SVC_SHARED_MEMBERS_H

#include "lib/base/vec.h"

struct inputs;
struct json;
struct needs;

struct member {
	const char *name;
	const char *uid;
	const char *created;	/* the API's creationTimestamp */
	const char *packed_uid; /* of the API whose files are in the packs, or NULL */
	/* The list of APIs lacks this member, but it has not left: the list is a moment old, or the
	 * API is being restored. */
	bool is_unlisted;
	bool is_packed; /* set by releases_pack */
};

enum source_state {
	SOURCE_CONTROLLED, /* the Secret is the member's, and may be packed */
	SOURCE_AWAITED, /* the member will write it again, and keeps its packed files until then */
	SOURCE_NONE,
};

/* Returns the members (struct member *), the oldest API first. */
struct vec members_read(const struct inputs *in);
void members_need(const struct inputs *in, struct needs *n);

/* Judges one of a member's Secrets. *ret is NULL unless the member controls it. */
enum source_state member_source(
	const struct inputs *in, const struct member *m, const char *name, const struct json **ret);
void member_source_need(
	const struct inputs *in, const struct member *m, const char *name, struct needs *n);

#endif
