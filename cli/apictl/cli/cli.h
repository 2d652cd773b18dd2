/* The context of a running command: its memory, its client of the API server, and its output. */
#ifndef CLI_APICTL_CLI_CLI_H
#define CLI_APICTL_CLI_CLI_H

#include <stdint.h>
#include <stdio.h>

#include "lib/base/attr.h"
#include "lib/kube/ops.h"

struct arena;
struct err;
struct json;
struct kube;

struct cli {
	struct arena *arena;
	struct kube_ops kube; /* unset for commands that need no cluster */
	struct kube *client;  /* the client that implements kube; used to read logs */
	const char *ns;	      /* from --namespace or the kubeconfig */
	FILE *out;
	int64_t now_s;
	void (*pause)(int ms); /* sleeps; NULL if the command must not wait */
	bool dry_run;	       /* writes are validated by the API server, but not stored */
	struct json *report;   /* with -o json: the object that is printed at the end */
	struct json *changes;  /* with -o json: the list of writes */
	int status;	 /* out: the exit status of a command that has printed its own errors */
	bool is_misused; /* out: the command line is wrong (exit status 2) */
};

/* Reports a usage error. Sets err and returns false, like err_set. */
bool cli_misused(struct cli *cli, struct err *err, const char *fmt, ...) PRINTF_LIKE(3, 4);

/* Prints a line, unless the output is JSON. */
void cli_print(struct cli *cli, const char *fmt, ...) PRINTF_LIKE(2, 3);

/* Records a write for the JSON output. The action is created, configured, unchanged or deleted. */
void cli_record(struct cli *cli, struct ref ref, const char *action);

#endif
