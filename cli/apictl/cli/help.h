/* Texts made from the table of commands. */
#ifndef CLI_APICTL_CLI_HELP_H
#define CLI_APICTL_CLI_HELP_H

#include <stdio.h>

struct command;

/* Those of FLAGS_EVERYWHERE that have a meaning for the command. */
const char *help_common_flags(const struct command *c);

void help_print_all(FILE *out);
void help_print(const struct command *c, FILE *out);

#endif
