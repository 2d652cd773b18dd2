/* Reads one line of a gateway's access log. Pure. */
#ifndef CLI_APICTL_TOP_LINE_H
#define CLI_APICTL_TOP_LINE_H

#include <stdint.h>

#include "lib/base/span.h"

struct arena;
struct json;

/* The pod whose log has the line. */
struct log_source {
	const char *ns;
	const char *pod;
	const char *gateway; /* the name of the API or SharedGateway that owns the pod */
	bool is_shared;
};

struct log_line {
	const struct log_source *from;
	const char *api; /* the object's name; NULL if the call matched no member of a shared pod */
	int64_t time_s;
	struct json *fields;
};

/* Returns false if the text is not a line of the access log, such as a message of nginx. */
bool log_line_parse(
	struct arena *a, const struct log_source *from, struct span text, struct log_line *ret);

/* Returns the user, or else the application, or else the client's address. May return NULL. */
const char *log_line_caller(const struct log_line *line);

#endif
