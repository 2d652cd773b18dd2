/* The packs of a SharedGateway: a fixed number of Secrets that its pods project into one folder. A
 * member's files are named <api>_<file> there (ADR 152). */
#ifndef API_SVC_SHARED_PACKS_H
#define API_SVC_SHARED_PACKS_H

#include <stddef.h>

struct inputs;
struct json;
struct needs;
struct plan;

/* Another number of packs rolls all shared pods. */
enum {
	RELEASE_PACKS = 8,
	ACCESS_PACKS = 4,
};

enum pack_kind {
	PACK_RELEASE,
	PACK_ACCESS,
};

struct pack {
	const char *name;
	const struct json *live; /* the Secret, or NULL if it is missing */
	struct json *data;	 /* the entries to write */
	struct json *members;	 /* the uid of each API with a release in `data`, by name */
	size_t bytes;		 /* the space that is taken or reserved */
};

struct packs {
	struct pack at[RELEASE_PACKS];
	size_t n;
};

/* Returns the packs with their live Secrets, and with nothing to write yet. */
struct packs packs_read(const struct inputs *in, enum pack_kind kind);
void packs_need(const struct inputs *in, struct needs *n);

/* Returns the index at which a search for room begins. It is a hash of the name, so that replicas
 * of api-svc agree. */
size_t packs_first_choice(const struct packs *packs, const char *name);

/* Returns a pack that stays within `limit` with so many further bytes, or NULL. */
struct pack *packs_find_room(struct packs *packs, const char *member, size_t bytes, size_t limit);

/* Sets a field of status.usedPercent from the limit of one pack. Packs that have refused something
 * count as full. */
void packs_record_use(struct plan *p, const struct packs *packs, const char *field, size_t limit,
	bool has_refused);

/* Returns whether the kubelets may not have seen the last change of the packs yet. */
bool packs_have_just_changed(const struct inputs *in);

/* Returns the `members` with which the live pack was written, or NULL. */
const struct json *pack_members(const struct inputs *in, const struct pack *pack);

/* Returns a member's files in the live pack, without their prefix. */
struct json *pack_files(const struct inputs *in, const struct pack *pack, const char *member);
void pack_add_files(
	const struct inputs *in, struct pack *pack, const char *member, const struct json *files);

/* Returns the sources of a projected volume. */
struct json *packs_sources(const struct inputs *in, enum pack_kind kind);

/* Applies the packs, and makes the kubelets fetch them if they have changed. */
void packs_apply(
	struct plan *p, const struct inputs *in, struct packs *releases, struct packs *access);

#endif
