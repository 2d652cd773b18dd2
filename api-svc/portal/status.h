/* Writes an API's status.portal, with the settings that are in force in the portal (ADR 182). */
#ifndef API_SVC_PORTAL_STATUS_H
#define API_SVC_PORTAL_STATUS_H

struct inputs;
struct json;
struct needs;
struct plan;
struct vec;

void portal_status_need(const struct inputs *in, struct needs *n);

/* Sets the status from the specs (struct json *) of the PortalAPIs. This does nothing until a
 * portal has announced where it reports its overrides. */
void portal_status_set(struct plan *p, const struct inputs *in, const struct vec *specs);

#endif
