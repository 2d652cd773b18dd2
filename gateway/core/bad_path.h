/* Words the refusal of a path with status 400. The caller learns which character is the cause. Only
 * the log and `apictl explain` name the stricter route, which may be hidden.
 *
 * Each function sets the decision's verdict, and returns false. */
#ifndef GATEWAY_CORE_BAD_PATH_H
#define GATEWAY_CORE_BAD_PATH_H

struct decision;
struct path_refusal;

/* Refuses a target that no API could accept. `reason` is from target_read. */
bool bad_path_refuse_malformed(struct decision *d, const char *reason);

/* Refuses a result of route_refusal. A caller learns about the API's settings only if
 * `may_name_settings` is true. */
bool bad_path_refuse(
	struct decision *d, const struct path_refusal *refusal, bool may_name_settings);

/* Refuses a call whose path at the backend might match the template `rival`. */
bool bad_path_refuse_at_backend(struct decision *d, const char *rival);

/* Refuses a call for which backend_path_names_host is true. */
bool bad_path_refuse_host(struct decision *d);

#endif
