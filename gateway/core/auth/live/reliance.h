/* What a gateway can do before it has the portal's live list. */
#ifndef GATEWAY_CORE_AUTH_LIVE_RELIANCE_H
#define GATEWAY_CORE_AUTH_LIVE_RELIANCE_H

struct core;
struct revoked;

enum callers {
	CALLERS_OF_PORTAL = 1, /* they get 503 while the gateway has no list */
	CALLERS_OTHER = 2,
};

/* Returns the union of the enum callers that the operations admit. */
unsigned int reliance_callers(const struct core *core);

/* Blocks the documents that `blocks` lists as blocked, until the next core_set_live. */
void reliance_set_blocks(struct core *core, const struct revoked *blocks);

#endif
