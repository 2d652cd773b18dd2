/* Finds the calls that the previous release handles differently, although the object is valid and
 * causes no warning. Each finder has its own file, and reports with review_change.
 * tests/support/review.h shows how to test one. Delete the finders when the next version begins. */
#ifndef CLI_MANIFESTS_REVIEW_CHANGES_H
#define CLI_MANIFESTS_REVIEW_CHANGES_H

struct contract;
struct inputs;
struct review;
struct security;

/* Runs once, for settings of the operator and the portal. The object is ConfigMap
 * controller-config, and a finder can name another one in a copy of *r. */
void changes_of_installation(struct review *r);

/* Runs for each Security, even if it is invalid. */
void changes_of_security(struct review *r, const struct security *s);

/* Runs for each API. `contract` is the one that this version compiles, or NULL if the API is
 * invalid. in->world->root is the API as it is stored, with its status. */
void changes_of_api(struct review *r, const struct inputs *in, const struct contract *contract);

#endif
