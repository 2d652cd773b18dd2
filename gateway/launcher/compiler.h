/* Runs the toolkit in a child process, which compiles a bundle and DIR/conf to DIR/contract.json.
 * The launcher itself never parses or decompresses a member's documents. */
#ifndef GATEWAY_LAUNCHER_COMPILER_H
#define GATEWAY_LAUNCHER_COMPILER_H

#include <sys/types.h>

struct err;
struct settings;

struct compiler_job {
	const char *member; /* for messages; may be NULL */
	const char *dir;
	const char *bundle;	      /* may be compressed; NULL gives the contract without APIs */
	const char *documents_sha256; /* optional */
	unsigned int max_seconds;     /* 0 means no limit, here and below */
	size_t max_bytes;
};

/* Returns the child's process id, or -1 if it cannot be started. */
pid_t compiler_start(const struct settings *s, const struct compiler_job *job);

/* Prints the toolkit's warnings, and returns whether it has succeeded. `status` is that of waitpid.
 * ERR_CONFLICT means that the bundle has another hash. */
bool compiler_conclude(const struct compiler_job *job, int status, struct err *err);

#endif
