/* Scripts of API authors that look at requests and responses and change them: Lua 5.4, in a box.
 *
 * A script is run anew for every request, with globals of its own that die with it: nothing is
 * remembered, nothing is shared. It reads what a view shows, and what it wants is a list of changes
 * that the caller carries out. Pure: no I/O, no random numbers; tables are walked in the order of
 * their keys, no address is ever seen, so equal views give equal changes.
 *
 * The box:
 *   - functions of Lua's that could reach the world, run other code, catch errors, hide from the
 *     bounds or attach to memory management are not there: io, os, package, debug, coroutine, load,
 *     pcall, setmetatable, collectgarbage, patterns (library.c has what is there);
 *   - steps: one per instruction of Lua's machine, more for functions that look at long texts; and
 *     processor time, where the caller has a clock;
 *   - memory: all that one run asks for, whether it is still in use or not, bodies included.
 * Whoever breaks a bound is ended: a script cannot go on from an error.
 *
 * A struct hooks is for one thread; scripts are compiled once.
 */
#ifndef GATEWAY_HOOK_HOOK_H
#define GATEWAY_HOOK_HOOK_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/core.h"
#include "gateway/hook/view.h"
#include "lib/base/attr.h"

struct arena;
struct err;

/* Bounds the garbage that several struct hooks of one thread keep together. It begins as zeroes. */
struct hook_garbage {
	size_t bytes;
	struct hooks *first; /* a list of those that have any */
};

struct hook_limits {
	uint32_t ms; /* of processor time, and HOOK_STEPS_PER_MS steps each */
	size_t kilobytes;
	uint64_t (*clock_ns)(void);   /* processor time of this thread; NULL: steps alone count */
	struct hook_garbage *garbage; /* may be NULL */
};

enum hook_outcome {
	HOOK_WENT_ON,
	HOOK_ANSWERED,
	HOOK_FAILED,	/* an error in the script */
	HOOK_TOO_LONG,	/* time or steps */
	HOOK_TOO_LARGE, /* memory */
	HOOK_OUTCOMES,
};

struct hooks;

/* NULL when memory is short. */
struct hooks *hooks_new(const struct hook_limits *limits);
void hooks_free(struct hooks *h); /* accepts NULL */

/* Compiles a script, which then has the next number, from 0 on. Text only, no compiled Lua. The
 * message is "line 3: what is wrong". */
bool hooks_add(struct hooks *h, const char *text, size_t n, struct err *err) MUST_CHECK;

/* Runs a script. The changes, which live in the arena, begin as zeroes or as what another script
 * left; after a failure they are not to be used, and why says what it was, for a log: one line of
 * printable characters. */
enum hook_outcome hooks_run(struct hooks *h, struct arena *a, size_t script, enum hook_phase phase,
	const struct hook_view *view, struct hook_changes *changes, const char **ret_why);

#endif
