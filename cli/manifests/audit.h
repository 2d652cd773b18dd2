/* Finds the callers who can pass each operation, for `apictl explain -o csv`. */
#ifndef CLI_MANIFESTS_AUDIT_H
#define CLI_MANIFESTS_AUDIT_H

struct audit;
struct cluster;
struct explained;
struct inputs;
struct json;
struct toolkit_inputs;

/* Begins the audit of one API. It is freed with the cluster's arena. */
struct audit *audit_new(
	const struct cluster *c, const struct inputs *in, const struct toolkit_inputs *declared);

/* Implements explain_question.extend for a struct audit. It adds the member "audit", with a list of
 * texts for each of the columns issuers, consumers, subscription, state and notes. */
void audit_extend(void *arg, const struct explained *subject, struct json *operation);

#endif
