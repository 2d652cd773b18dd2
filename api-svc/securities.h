/* The Securities that documents name, as security-svc has compiled them. */
#ifndef API_SVC_SECURITIES_H
#define API_SVC_SECURITIES_H

struct inputs;
struct needs;

void securities_read(struct inputs *in);
void securities_need(const struct inputs *in, struct needs *n);

#endif
