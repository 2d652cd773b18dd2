/* Finds a key that two consumers have in different Securities of one API. */
#ifndef CLI_MANIFESTS_CONSUMER_KEYS_H
#define CLI_MANIFESTS_CONSUMER_KEYS_H

#include "compiler/openapi/reader.h"

struct cluster;
struct contract;

/* Reports an error at `place` for each such key. `ns` is the API's namespace. */
void consumer_keys_check(struct reader *r, struct place place, const struct cluster *c,
	const char *ns, const struct contract *contract);

#endif
