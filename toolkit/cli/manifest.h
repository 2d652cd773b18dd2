/* OpenAPI documents inside rendered Kubernetes manifests. */
#ifndef TOOLKIT_CLI_MANIFEST_H
#define TOOLKIT_CLI_MANIFEST_H

#include "toolkit/toolkit.h"

struct manifest {
	const char *file;
	const struct json *object;
};

/* Adds the file's objects to a list of struct manifest. False: it holds no Kubernetes objects. */
bool manifests_add(struct arena *a, const struct toolkit_document *file, struct vec *manifests);

/* The fields of an API in that namespace, with the APIPolicies among the manifests. ns NULL: with
 * all of them. */
const struct json *manifests_add_policies(
	struct arena *a, const struct vec *manifests, const char *ns, const struct json *fields);

/* Adds a note for each struct toolkit_change. subject: "API orders". */
void changes_note(struct arena *a, const char *subject, const struct vec *changes,
	struct toolkit_diagnostics *ret);

/* Checks the operator's objects, and the documents of each API together. Adds to *ret. A document
 * is called "FILE#CONFIGMAP". Returns the number of APIs. unknown: the severity of an unknown
 * field in a spec. kubectl refuses such an object, while Helm and Argo CD apply it without the
 * field. */
size_t manifests_check(struct arena *a, const struct vec *manifests, enum toolkit_severity unknown,
	struct toolkit_diagnostics *ret);

/* The documents and fields of an API, and the names and types of the Securities beside it. A
 * missing document is an error in *ret. */
struct toolkit_inputs manifest_inputs(struct arena *a, const struct vec *manifests,
	const struct manifest *api, struct toolkit_diagnostics *ret);

#endif
