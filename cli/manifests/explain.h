/* toolkit_explain for an API of a cluster or of files. */
#ifndef CLI_MANIFESTS_EXPLAIN_H
#define CLI_MANIFESTS_EXPLAIN_H

#include "cli/manifests/cluster.h"
#include "lib/base/attr.h"

struct err;

struct explain_call {
	struct ref api;	    /* among files, name and namespace may be NULL */
	const char *method; /* NULL: all operations */
	const char *target;
};

/* Both add texts to the list `notes`, and print the errors of documents. */
struct json *explain_cluster(const struct cluster *c, const struct explain_call *call,
	struct json *notes, struct err *err) MUST_CHECK;
struct json *explain_paths(struct arena *a, const struct vec *paths,
	const struct explain_call *call, struct json *notes, struct err *err) MUST_CHECK;

#endif
