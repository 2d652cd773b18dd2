/* Finds the APIs whose WebSockets the previous release serves, but this one refuses. */
#ifndef CLI_MANIFESTS_REVIEW_WEBSOCKETS_H
#define CLI_MANIFESTS_REVIEW_WEBSOCKETS_H

struct contract;
struct review;

/* Adds only a warning, because a manifest does not show whether a GET is a WebSocket. */
void websockets_review(struct review *r, const struct contract *c);

#endif
