/* Reads the mounted files of all members at one moment. gateway/nginx/README.md lists the files.
 *
 * A dedicated pod's folder has the files of one member without a name. In a shared pod's folder,
 * each file's name begins with "<member>_". */
#ifndef GATEWAY_LAUNCHER_SNAPSHOT_H
#define GATEWAY_LAUNCHER_SNAPSHOT_H

#include "lib/base/vec.h"

struct settings;

/* The text of a missing or empty file is NULL, here and below. */
struct revision_files {
	const char *member;
	const char *name;
	const char *conf;
	const char *documents_sha256;
	const char *environment;
	const char *bundle; /* a path; NULL for the contract without APIs */
};

struct member_files {
	const char *name;
	struct revision_files accepted;
	struct revision_files candidate;
	const char *new_issuers;
	const char *base_paths;
	bool is_leaving;
};

struct snapshot {
	struct vec members; /* struct member_files * */
	bool is_rollout;    /* the pod's template is not listed as settled */
};

/* The versions of the files that reveal a change. */
struct snapshot_watch;

struct snapshot_watch *snapshot_watch_new(struct arena *a, const struct settings *s);

/* Returns whether the files have changed since the last call. The cost does not depend on the
 * number of members. */
bool snapshot_is_stale(struct snapshot_watch *w);

/* Returns false if the folder cannot be read now. */
bool snapshot_take(struct arena *a, const struct settings *s, struct snapshot *ret);

/* Returns the files of the contract that nginx starts with. */
struct revision_files snapshot_take_root(struct arena *a, const struct settings *s);

#endif
