/* Limits a document's former names to those that credentials may still carry, so that the live list
 * grows with the credentials in use and not with every release. */
#ifndef PORTAL_IDENTITY_FORMER_NAMES_H
#define PORTAL_IDENTITY_FORMER_NAMES_H

#include "portal/core/identity.h"

struct txn;

/* Returns a copy for storing, without the unused names and with the time of each new one. */
struct api_identity former_names_prune(struct txn *t, const struct api_identity *api);

#endif
