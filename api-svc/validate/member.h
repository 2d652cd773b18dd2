/* Refuses what a member of a SharedGateway cannot have, because it needs its own pods. api_decode
 * refuses the fields for pods and Services. */
#ifndef API_SVC_VALIDATE_MEMBER_H
#define API_SVC_VALIDATE_MEMBER_H

struct build;
struct contract;
struct inputs;

/* Checks the member's variables and backends. */
void member_validate(struct inputs *in);

/* Refuses client certificates. */
void member_validate_features(struct inputs *in, const struct contract *c);

/* Checks what was compiled: its features, its size, and that a provided image has the same
 * documents. */
void member_validate_build(struct inputs *in, const struct build *b);

#endif
