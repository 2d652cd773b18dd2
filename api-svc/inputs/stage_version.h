/* Checks that a gateway image is new enough for the API's settings (ADR 75).
 *
 * The "stage" is the file of settings that api-svc passes to a gateway's pods. Its format has a
 * version, and an older image would ignore or refuse the settings of a newer version.
 */
#ifndef API_SVC_INPUTS_STAGE_VERSION_H
#define API_SVC_INPUTS_STAGE_VERSION_H

#include <stdbool.h>

struct inputs;
struct stage_need;

/* The first stage version that supports each feature. */
enum {
	STAGE_VERSION_SUSPENSIONS = 2, /* not all images of version 1 poll the portal */
	STAGE_VERSION_IN_PLACE = 3,
	STAGE_VERSION_POLICIES = 3,
	STAGE_VERSION_DENY = 3, /* also covers spec.consumers */
	STAGE_VERSION_LIVE_PLANS = 4,
	STAGE_VERSION_TRANSPARENT = 5,
	STAGE_VERSION_PERMISSIONS = 6,
	STAGE_VERSION_SIGN_IN = 7,
	STAGE_VERSION_DOCUMENTS = 7, /* blocks single documents, and knows their former names */
	STAGE_VERSION_KEY_MARK = 8,  /* reads PORTAL_JWK_API_KEYS */
	STAGE_VERSION_KEY_LOCATIONS = 8,
	STAGE_VERSION_CALLERS_SCHEME = 8, /* HTTPS only judges the scheme that a proxy reports */
	STAGE_VERSION_EARLY_REFUSALS = 8, /* survives them beside a response cache */
	STAGE_VERSION_ENDPOINT_PATHS = 8, /* finds the rivals of an operation's own endpoint */
	STAGE_VERSION_CACHE_IN_PLACE = 9,
	STAGE_VERSION_BACKEND_KEYS = 9,	  /* the cache knows keys that only the backend reads */
	STAGE_VERSION_RETRIED_STATUS = 9, /* a status in retryOn concerns only its own call */
	STAGE_VERSION_REDIRECTS = 9,	  /* fills parameters into the Location of `respond` */
	STAGE_VERSION_PRIVATE_PAGES = 10, /* the cache knows sessions and response rules */
	STAGE_VERSION_FAILED_CALLS = 10,  /* one timeout takes no backend down */
	STAGE_VERSION_ROUTE_GUARDS = 10,  /* keeps them beside closed routes and wider rules */
	STAGE_VERSION_ONLY_PROXY = 10,	  /* serves port 80, and can leave /health to a route */
	STAGE_VERSION_LAST_SLASH = 10,	  /* a redirect that adds one does not loop */
	STAGE_VERSION_SEMICOLONS = 10,	  /* "%3B" passes no guarded parameter */
};

/* Returns the newest version of a stage that the API's image is known to read. is_own_build means
 * that the tag of spec.image is the one that this operator would give it. */
int stage_version_of_image(const struct inputs *in, bool is_own_build);

/* Records the problem that the image is too old for a setting. */
void stage_version_refuse(struct inputs *in, struct stage_need need);

#endif
