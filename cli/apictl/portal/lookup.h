/* An API or application of a portal by its name. */
#ifndef CLI_APICTL_PORTAL_LOOKUP_H
#define CLI_APICTL_PORTAL_LOOKUP_H

#include <stdbool.h>

#include "lib/api/object.h"
#include "lib/base/attr.h"

struct args;
struct err;
struct json;
struct portal;

/* By --name, --version and --provider: an entry of GET /apis, with id, name, version and provider.
 * The name may be an id.
 *
 * The name counts without case, hyphens, underscores and blanks, so that "online-store" finds
 * "Online-Store". Without --version it is the only version, or 1.0.0 as with the original clients.
 * ERR_NOT_FOUND names the command that lists them; ERR_CONFLICT their ids if several would do. */
bool api_find(struct portal *p, const struct args *args, const struct json **ret,
	struct err *err) MUST_CHECK;

/* Of those with that name and version, the one that this API object serves. */
bool api_find_served(struct portal *p, const struct args *args, struct ref object,
	const struct json **ret, struct err *err) MUST_CHECK;

/* Where the gateway serves the API: "" if none has an address yet, NULL if the portal does not
 * tell. */
const char *api_address(struct portal *p, const struct json *api);

/* Says on standard error that no gateway serves the API. file: of which one can be made. */
void api_warn_if_idle(struct portal *p, const struct json *api, const char *file);

/* The user's own application of exactly this name; *ret is NULL if the user has no such
 * application. */
bool application_find(struct portal *p, const char *name, const char *owner,
	const struct json **ret, struct err *err) MUST_CHECK;

#endif
