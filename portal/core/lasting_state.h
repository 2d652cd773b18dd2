/* The states that a publisher's choice keeps when the API object gets a new uid. */
#ifndef PORTAL_CORE_LASTING_STATE_H
#define PORTAL_CORE_LASTING_STATE_H

#include "portal/core/entry.h"

/* A restore or a recreation must not reveal a hidden API, or open a blocked one. */
static inline bool lifecycle_is_lasting(enum lifecycle s)
{
	return s == STATE_CREATED || lifecycle_blocks_calls(s);
}

#endif
