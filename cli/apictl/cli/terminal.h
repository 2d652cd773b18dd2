/* Prepares the texts of calls for printing. They come from HTTP clients, which must not be
 * able to control the terminal. Pure. */
#ifndef CLI_APICTL_CLI_TERMINAL_H
#define CLI_APICTL_CLI_TERMINAL_H

struct arena;
struct json;

/* Returns a copy in which each byte of a control character is a question mark. */
const char *terminal_text(struct arena *a, const char *text);

/* Returns the value as one line of JSON, in which all control characters are escaped. */
const char *terminal_json(struct arena *a, const struct json *value);

/* Returns a caller's name as the portal shows it: without WSO2's default tenant, and without
 * percent-encoding. The result may have control characters. */
const char *caller_name(struct arena *a, const char *logged);

#endif
