/* What a gateway tells about its calls, if the operator's configuration wants it: traces to a
 * collector, usage to the bus. All of it is environment and one Secret: neither is part of the
 * image. */
#ifndef API_SVC_POD_TELEMETRY_H
#define API_SVC_POD_TELEMETRY_H

struct inputs;
struct json;
struct needs;
struct plan;
struct vec;
struct pod;

void telemetry_need(const struct inputs *in, struct needs *n);

/* What is missing becomes a problem. */
void telemetry_validate(struct inputs *in);

/* Applies the Secret that gateways log in to the bus with. */
void telemetry_apply(struct plan *p, const struct inputs *in);

/* Deletes that Secret if usage is not published. Only when the rollout is complete: until then a
 * Deployment may start pods that mount it. */
void telemetry_delete_unused(struct plan *p, const struct inputs *in, bool rolled_out);

void telemetry_fill(const struct inputs *in, struct pod *pod);

const char *telemetry_secret_name(const struct inputs *in);
const char *telemetry_bus_url(const struct inputs *in);

/* The entries of a Secret for a user that bus-access creates. NULL on a bus without it. */
struct json *telemetry_bus_login(const struct inputs *in, const char *user);

#endif
