/* Selects the member of a shared gateway that gets a path, and decides which members can stand
 * beside each other at a host. hosts.h selects the members of a host.
 *
 * A member claims its base paths and the paths of its MCP metadata, and the longest claim wins. A
 * base path may lie below another member's only where that member has vacated it with a hidden
 * route. The outer member then answers 404 while the inner one is missing, and refuses the other
 * spellings of the hidden path.
 *
 * The member's own router judges the whole target, and refuses every dot segment. A proxy in front
 * of the gateway therefore cannot read an accepted path as that of another member.
 */
#ifndef GATEWAY_CORE_HTTP_MEMBERS_H
#define GATEWAY_CORE_HTTP_MEMBERS_H

#include "lib/base/span.h"
#include "lib/base/vec.h"

struct arena;
struct contract;
struct member_table;

/* Returns whether `inner` equals `outer` or lies below it. Letter case is ignored, because some
 * proxies ignore it. The root is "" or "/". */
bool base_path_contains(const char *outer, const char *inner);
bool base_paths_overlap(const char *x, const char *y);

/* The paths (const char *) of one revision of a member. The root is "/". */
struct member_paths {
	struct vec base;
	struct vec vacated; /* every call at or below these gets 404 */
	struct vec hosts;   /* where it has these paths; empty for every host */
};

struct member_paths member_paths_of(struct arena *a, const struct contract *c);
struct vec member_hosts_of(struct arena *a, const struct contract *c);

/* Write and read the file base-paths, which has a line for each base path and each host. The text
 * may be NULL. */
const char *member_paths_write(struct arena *a, const struct member_paths *paths);
struct member_paths member_paths_read(struct arena *a, const char *text);

/* Returns NULL if a member with the paths `own` can stand beside the API `name`, which has the
 * paths `other`, as it always can if they share no host. Otherwise it returns a message with the
 * conflict and its remedy. */
const char *member_paths_conflict(struct arena *a, const struct member_paths *own,
	const struct member_paths *other, const char *name);

/* Works like member_paths_conflict, and also compares the paths of MCP metadata. */
const char *member_contracts_conflict(struct arena *a, const struct contract *own,
	const struct contract *other, const char *name);

struct member_table *member_table_new(struct arena *a);

/* Adds all claims of a contract. `member` must not be NULL. */
void member_table_add(
	struct arena *a, struct member_table *t, const struct contract *c, void *member);

/* Adds a path of a member that has no contract. A contract's claim to that path has precedence. */
void member_table_add_path(struct arena *a, struct member_table *t, struct span path, void *member);

struct member_claim {
	void *member; /* NULL if nobody claims the path */
	size_t n_segments;
};

/* Returns the longest claim to a path, which is given as it was sent, and begins with a slash. */
struct member_claim member_table_find(
	struct arena *a, const struct member_table *t, struct span path);

#endif
