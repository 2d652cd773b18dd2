/* Reads the portal's ConfigMap about one API (ADR 182). */
#ifndef API_SVC_INPUTS_PORTAL_STATUS_H
#define API_SVC_INPUTS_PORTAL_STATUS_H

struct inputs;
struct ref;

/* Finds the name of the portal's ConfigMap about this API. Returns false if the portal writes no
 * such ConfigMaps. */
bool portal_status_find(const struct inputs *in, struct ref *ret);

/* Returns an entry of the portal's ConfigMap about this API, or NULL. */
const char *portal_status_entry(const struct inputs *in, const char *key);

#endif
