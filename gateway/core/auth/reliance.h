/* Finds out how much a gateway relies on the portal's live list. */
#ifndef GATEWAY_CORE_AUTH_RELIANCE_H
#define GATEWAY_CORE_AUTH_RELIANCE_H

struct core;

enum callers {
	CALLERS_OF_PORTAL = 1, /* they get 503 while the gateway has no list */
	CALLERS_OTHER = 2,
};

/* Returns the union of the enum callers that the operations admit. */
unsigned int reliance_callers(const struct core *core);

#endif
