/* The API's own fields, and the operator's configuration. */
#ifndef API_SVC_INPUTS_CONFIGURATION_H
#define API_SVC_INPUTS_CONFIGURATION_H

struct inputs;
struct needs;
struct pod;

void setup_read(struct inputs *in);
void setup_need(const struct inputs *in, struct needs *n);
void setup_fill(const struct inputs *in, struct pod *pod);

#endif
