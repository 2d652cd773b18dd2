/* Runs toolkit_explain on an API from a cluster or from files. */
#ifndef CLI_MANIFESTS_EXPLAIN_H
#define CLI_MANIFESTS_EXPLAIN_H

#include "cli/manifests/cluster.h"
#include "lib/base/attr.h"

struct err;

struct explain_call {
	struct ref api;	    /* name and namespace may be NULL when reading files */
	const char *method; /* NULL selects all operations */
	const char *target;
	const char *host; /* NULL unless the call was given as a URL */
	bool is_audit;	  /* each operation gets the member of audit_extend */
};

/* Both functions append strings to the array `notes`, and print the errors of documents. */
struct json *explain_cluster(const struct cluster *c, const struct explain_call *call,
	struct json *notes, struct err *err) MUST_CHECK;
struct json *explain_paths(struct arena *a, const struct vec *paths,
	const struct explain_call *call, struct json *notes, struct err *err) MUST_CHECK;

/* Joins the values that an operation has for one setting. For a hidden operation, the setting
 * "security" is shown as "hidden". */
const char *explain_values(
	struct arena *a, const struct json *operation, const char *name, const char *otherwise);

#endif
