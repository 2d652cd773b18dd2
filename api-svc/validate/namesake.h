/* Refuses the later of an API and a SharedGateway that have the same name, because both need a
 * Service of that name. */
#ifndef API_SVC_VALIDATE_NAMESAKE_H
#define API_SVC_VALIDATE_NAMESAKE_H

struct inputs;
struct needs;

void namesake_read(struct inputs *in);
void namesake_need(const struct inputs *in, struct needs *n);

#endif
