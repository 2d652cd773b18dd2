/* The mounted stage: compiles the image's documents with it, at the start and after each change,
 * and offers the contracts to the workers. gateway/nginx/README.md lists its files. */
#ifndef GATEWAY_LAUNCHER_STAGE_H
#define GATEWAY_LAUNCHER_STAGE_H

#include <stdint.h>

struct settings;

/* Compiles the accepted stage, and calls run with settings for it. Returns an exit status. */
int stage_compile_and_run(struct settings *s, int (*run)(struct settings *s));

/* Before nginx starts: replaces the offer of an earlier gateway in the run folder. */
void stage_start(const struct settings *s);

/* Compiles and offers what has changed. Returns when to call it again; -1: never. */
int64_t stage_poll(const struct settings *s, int64_t now_ms);

#endif
