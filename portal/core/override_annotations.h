/* Reads the annotations in which a record stores its overrides (override.h).
 *
 * Releases up to 0.5.0 know only CATALOG_SETTINGS and CATALOG_STATE_OVER. These are converted if
 * CATALOG_OVERRIDES is missing.
 */
#ifndef PORTAL_CORE_OVERRIDE_ANNOTATIONS_H
#define PORTAL_CORE_OVERRIDE_ANNOTATIONS_H

struct arena;
struct entry;
struct json;

/* The following three macros are annotations of PortalAPIs in the portal's namespace. */

#define CATALOG_OVERRIDES "apim.wso2.com/overrides"

/* Has {"value", "over"} for each overridden setting except the state. The value applies while the
 * declared one equals "over". */
#define CATALOG_SETTINGS "apim.wso2.com/settings"

/* The record's spec.state applies while the API has this uid and state, such as "<uid> PUBLISHED".
 * BLOCKED, RETIRED and CREATED have the uid "*", which matches any. */
#define CATALOG_STATE_OVER "apim.wso2.com/state-over"

/* Sets e->overrides and e->has_released_overrides from e->record, and needs e->declared. A damaged
 * annotation results in the narrowest audience, because its restrictions are unknown. */
void overrides_read(struct arena *a, struct entry *e);

#endif
