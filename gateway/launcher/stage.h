/* Applies the stage: the API's settings, which are mounted into the pod. At the start and after
 * each change, the launcher compiles each member's documents with its stage, and offers the
 * resulting configurations (contracts) to nginx's workers. gateway/nginx/README.md lists the
 * stage's files. */
#ifndef GATEWAY_LAUNCHER_STAGE_H
#define GATEWAY_LAUNCHER_STAGE_H

#include <stdint.h>
#include <sys/types.h>

struct settings;

/* Compiles the last stage that api-svc has accepted, and calls `run` with launcher settings that
 * point to the result. Returns an exit status. */
int stage_compile_and_run(struct settings *s, int (*run)(struct settings *s));

/* Writes the first offer, replacing any that an earlier gateway left in the run folder. Call it
 * before nginx starts. */
void stage_start(const struct settings *s);

/* Starts compiling the stages that have changed, and offers those that are compiled. Returns the
 * time of the next poll, or -1 if there is nothing to poll. */
int64_t stage_poll(const struct settings *s, int64_t now_ms);

/* Handles the end of a child process, which may be a compiler. Call stage_poll afterwards. */
void stage_reap(const struct settings *s, pid_t pid, int status, int64_t now_ms);

#endif
