/* Finds an API or application in a portal by its name. */
#ifndef CLI_APICTL_PORTAL_LOOKUP_H
#define CLI_APICTL_PORTAL_LOOKUP_H

#include "lib/api/object.h"
#include "lib/base/attr.h"

struct args;
struct err;
struct json;
struct portal;

/* Finds the entry of GET /apis that matches --name, --version and --provider. The name may also be
 * an id.
 *
 * Names are compared without case, hyphens, underscores and spaces, so "online-store" finds
 * "Online-Store". Without --version, the only version is chosen, or else 1.0.0 as in WSO2's apictl.
 * Fails with ERR_NOT_FOUND, or with ERR_CONFLICT and a list of ids if several APIs match.
 */
bool api_find(struct portal *p, const struct args *args, const struct json **ret,
	struct err *err) MUST_CHECK;

/* Works like api_find, but never chooses among several versions. */
bool api_find_to_change(struct portal *p, const struct args *args, const struct json **ret,
	struct err *err) MUST_CHECK;

/* Finds the entry with that name and version that this API object serves. */
bool api_find_served(struct portal *p, const struct args *args, struct ref object,
	const struct json **ret, struct err *err) MUST_CHECK;

/* Returns the URL of the API's gateway, "" if it has no address yet, or NULL if the portal does not
 * report addresses. */
const char *api_address(struct portal *p, const struct json *api);

/* Warns on standard error if no gateway serves the API. `file` appears in the suggested command. */
void api_warn_if_idle(struct portal *p, const struct json *api, const char *file);

/* Finds the application with exactly this name, of the owner or else of the user. *ret is NULL if
 * there is none. Without an owner, applications that others share with the user match, too. */
bool application_find(struct portal *p, const char *name, const char *owner,
	const struct json **ret, size_t *ret_matches, struct err *err) MUST_CHECK;

#endif
