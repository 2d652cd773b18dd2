/* Help texts, generated from the table of commands. */
#ifndef CLI_APICTL_CLI_HELP_H
#define CLI_APICTL_CLI_HELP_H

#include <stdio.h>

struct command;

/* Returns the flags of FLAGS_EVERYWHERE that apply to the command. */
const char *help_common_flags(const struct command *c);

void help_print_all(FILE *out);
void help_print(const struct command *c, FILE *out);

#endif
