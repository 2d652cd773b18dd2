/* The consequences of an application's deletion, whether a request or kubectl has deleted it. */
#ifndef PORTAL_REST_APPLICATION_DELETION_H
#define PORTAL_REST_APPLICATION_DELETION_H

#include "lib/base/attr.h"

struct application;
struct txn;

/* Revokes the application's credentials, stores its owner for blocks and bills, and queues the
 * event. Returns false if the handler must return (see txn.h). */
bool deletion_record(struct txn *t, struct application *app) MUST_CHECK;

/* The background task that records the deletions in portal.deleted_applications, unless a request
 * or another replica has done so. It responds with 202 if it has more to do. */
void deletions_finish(struct txn *t);

#endif
