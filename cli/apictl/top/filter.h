/* Selects the lines of the access log that `apictl logs` prints. Pure. */
#ifndef CLI_APICTL_TOP_FILTER_H
#define CLI_APICTL_TOP_FILTER_H

struct arena;
struct json;

/* A line must match each member that is not NULL. */
struct call_filter {
	const char *request_id; /* the gateway's, or the backend's, which the caller gets instead */
	const char *caller;	/* a user, an application or an address */
	const char *status;	/* such as "502" or "5xx" */
};

bool call_filter_status_is_valid(const char *status);
bool call_filter_matches(struct arena *a, const struct call_filter *f, const struct json *line);

#endif
