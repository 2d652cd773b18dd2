/* Compiles revisions in the background, and keeps their contracts while they are in use.
 *
 * There are two lanes, each with one process at a time. A named member's revision begins in the
 * quick lane, which has little time and memory. If it fails there, it is repeated in the slow lane.
 * A large document therefore cannot hold up the edits of small ones. */
#ifndef GATEWAY_LAUNCHER_COMPILATION_H
#define GATEWAY_LAUNCHER_COMPILATION_H

#include <sys/types.h>

#include "gateway/core/contract/offer.h"

struct compilation;
struct revision_files;
struct settings;

/* Returns a hold (a reference) on the compilation of these files, and queues it if it is new. A
 * candidate that becomes accepted thus keeps its contract, so workers have nothing to do. */
struct compilation *compilation_ensure(const struct settings *s, const struct revision_files *in);

/* Compiles the contract that nginx starts with into the run folder, and waits for it. Returns a
 * hold, or NULL on failure. */
struct compilation *compilation_run_root(
	const struct settings *s, const struct revision_files *in, struct err *err);

/* The following functions accept NULL. The last release removes the contract. */
struct compilation *compilation_hold(struct compilation *c);
void compilation_release(struct compilation *c);
bool compilation_is_pending(const struct compilation *c); /* it has no result yet */
struct offered compilation_result(const struct compilation *c);

/* Returns false if inputs could not be written, so that compilation_ensure must be repeated. */
bool compilations_are_stored(void);

/* Removes the contracts that an earlier gateway has left in the run folder. */
void compilations_clean(const struct settings *s);

/* Starts the next compilation in each free lane. Failed ones are repeated after growing pauses. */
void compilations_start(const struct settings *s, int64_t now_ms);

/* Handles the end of any child process. Returns whether a compilation has a new result. */
bool compilations_reap(pid_t pid, int status, int64_t now_ms);

#endif
