/* Finds the Securities that an API's pods trust, according to their stages. A pod needs the file of
 * each to learn what was withdrawn from it, and the Secret with those files may have been deleted
 * (ADR 106). */
#ifndef API_SVC_ROLLOUT_SERVED_SECURITIES_H
#define API_SVC_ROLLOUT_SERVED_SECURITIES_H

struct inputs;

/* Sets in->served_securities to the type of each Security without secrets, by name. It does nothing
 * for a valid API that has the Secret, because that Secret and the spec then name them all. */
void served_securities_read(struct inputs *in);

#endif
