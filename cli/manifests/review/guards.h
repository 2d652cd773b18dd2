/* Finds the calls that guards will treat differently, although no edit is refused. */
#ifndef CLI_MANIFESTS_REVIEW_GUARDS_H
#define CLI_MANIFESTS_REVIEW_GUARDS_H

struct inputs;
struct review;

/* The API must be valid. */
void guards_review(struct review *r, const struct inputs *in);

#endif
