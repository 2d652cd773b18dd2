/* The commands on files that toolkit and apictl share. Each prints its result, and returns an exit
 * status. */
#ifndef CLI_MANIFESTS_COMMANDS_H
#define CLI_MANIFESTS_COMMANDS_H

#include <stddef.h>

struct arena;
struct err;
struct toolkit_diagnostics;

enum {
	EXIT_WRONG = 1, /* the inputs are wrong */
	EXIT_USAGE = 2,
	EXIT_FILES = 3, /* something could not be read, written or reached */
};

/* Returns EXIT_WRONG for invalid content, and EXIT_FILES for other errors. */
int exit_status_of(const struct err *err);

struct file_options {
	const char *program; /* for messages */
	char *const *paths;  /* ends with NULL */
	size_t n_paths;
	const char *format;   /* NULL means text */
	bool strict;	      /* warnings also cause EXIT_WRONG */
	const char *document; /* for `learn`: selects one of the API's documents; may be NULL */
	bool is_complete;     /* for `check`: the files must have each Security and RateLimiting */
};

bool format_is_known(const struct file_options *o);

/* Prints the diagnostics in the chosen format, and returns the exit status. */
int diagnostics_report(
	struct arena *a, const struct file_options *o, const struct toolkit_diagnostics *list);

typedef int files_command_fn(struct arena *a, const struct file_options *o);

files_command_fn command_check;
files_command_fn command_diff;
files_command_fn command_overlay;
files_command_fn command_learn;

#endif
