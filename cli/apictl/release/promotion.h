/* Decides which ConfigMaps and fields a promotion writes.
 *
 * An image runs only with the documents that it was built from, and Kubernetes cannot change
 * several objects at once. So changed ConfigMaps are first written as copies with new names. One
 * edit of the API then switches to the image and the copies, and can be undone by another. Once the
 * release is served, the API's own ConfigMaps get the new contents, and the API names them again.
 */
#ifndef CLI_APICTL_RELEASE_PROMOTION_H
#define CLI_APICTL_RELEASE_PROMOTION_H

#include "cli/apictl/cli/cli.h"
#include "lib/base/vec.h"

enum promotion_role {
	PROMOTION_DOCUMENT,
	PROMOTION_OVERLAY,
	PROMOTION_HOOK,
	PROMOTION_ROLES,
};

enum promotion_phase {
	PROMOTION_TRIAL,
	PROMOTION_FINAL,
};

/* One ConfigMap of the release. */
struct promotion_file {
	enum promotion_role role;
	const struct json *source;
	/* Its names in the target's namespace. They are equal if that ConfigMap has the contents
	 * already, or if the copy stays because the ConfigMap is not the API's alone. */
	const char *names[PROMOTION_FINAL + 1];
};

struct promotion {
	const struct json *target;	    /* the API before the promotion */
	const struct json *source_settings; /* of the API that was tested; may be NULL */
	const char *image;		    /* NULL for a member, which builds its own */
	struct vec files;		    /* struct promotion_file * */
	struct vec former_copies;	    /* const char *: those that the target names now */
	/* const char *: descriptions of the target's overlays and hooks that the release lacks, and
	 * that no earlier promotion has brought */
	struct vec dropped;
};

/* Reads both APIs and their ConfigMaps. The source must serve its current documents. */
bool promotion_read(struct cli *source, struct cli *target, const char *name, struct promotion *ret,
	struct err *err) MUST_CHECK;

bool promotion_is_copy(const char *config_map);

/* Returns the manifest of a ConfigMap in the target's namespace. */
struct json *promotion_config_map(
	const struct cli *target, const struct promotion_file *f, enum promotion_phase phase);

/* These functions return merge patches for the target API. The second undoes the first. */
struct json *promotion_patch(
	struct arena *a, const struct promotion *p, enum promotion_phase phase);
struct json *promotion_undo_patch(struct arena *a, const struct promotion *p);

#endif
