/* Stores a project (an API's OpenAPI document and metadata) in the portal, whether it was imported
 * or created through the REST API. */
#ifndef PORTAL_REST_INTAKE_H
#define PORTAL_REST_INTAKE_H

#include "lib/base/attr.h"
#include "portal/rest/record.h"

struct project;
struct txn;

enum intake {
	INTAKE_NEW,		  /* refused if the API was imported before */
	INTAKE_NEW_WITH_APPROVAL, /* likewise; a project itself cannot require approval */
	INTAKE_REPLACE,		  /* refused if there is no such API */
};

/* Validates the project and queues its writes. If a gateway already serves the API, the project is
 * attached to that API, whose lifecycle state is not reset to CREATED. Returns false if the handler
 * must return (see txn.h). */
bool intake(struct txn *t, struct project *p, enum intake how, struct record *ret) MUST_CHECK;

/* Returns whether an import with this base path may join its namesake without a publisher's choice.
 * Any team can deploy a title and version, so in a team's namespace the base path must agree, too.
 * Ignore the result if t->incomplete is set. */
bool intake_may_join(struct txn *t, const char *context, const struct entry *api);

/* Responds with the API as it will be listed. */
void intake_reply(struct txn *t, const struct record *r, const struct project *p, int status);

#endif
