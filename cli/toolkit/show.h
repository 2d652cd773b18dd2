/* A contract for people. */
#ifndef CLI_TOOLKIT_SHOW_H
#define CLI_TOOLKIT_SHOW_H

struct arena;
struct contract;

/* Several lines, each ended by a newline. */
char *toolkit_show(struct arena *a, const struct contract *c);

#endif
