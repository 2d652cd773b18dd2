/* The field apiIds, with which a request limits a new token or API key to some of the application's
 * APIs. */
#ifndef PORTAL_REST_APPLICATION_SELECTION_H
#define PORTAL_REST_APPLICATION_SELECTION_H

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

/* Reads the field as resources for claims_apis, which are empty if it is absent. Responds with 400
 * and returns false unless the application may call each of the APIs. */
bool selection_read(struct txn *t, const struct application *app, enum key_type type,
	struct vec *ret) MUST_CHECK;

#endif
