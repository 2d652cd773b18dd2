/* The aspects of a gateway, such as its credentials or its size. Some belong to an API and some to
 * pods, so a member has the first, a SharedGateway the second, and an API with its own pods has
 * both. */
#ifndef API_SVC_ASPECTS_H
#define API_SVC_ASPECTS_H

struct inputs;
struct needs;
struct plan;
struct pod;

/* Each function calls one step of all aspects that the object has. */
void aspects_read(struct inputs *in);
void aspects_need(const struct inputs *in, struct needs *n);
void aspects_apply(struct plan *p, const struct inputs *in);
void aspects_fill(const struct inputs *in, struct pod *pod);
void aspects_check(struct plan *p, const struct inputs *in);
void aspects_finish(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
