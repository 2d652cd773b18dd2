/* Rendered Kubernetes manifests, each by itself. cli/manifests resolves their references. */
#ifndef CLI_MANIFESTS_MANIFEST_H
#define CLI_MANIFESTS_MANIFEST_H

#include "compiler/openapi/reader.h"
#include "lib/api/object.h"

struct api;

struct manifest {
	const char *file;
	const struct json *object;
};

/* Adds the file's objects to a list of struct manifest. False: it holds no Kubernetes objects. */
bool manifests_add(struct arena *a, const struct toolkit_document *file, struct vec *manifests);

/* It has the kind, the apiVersion and a name. */
bool manifest_is_api(const struct manifest *m);

/* "API store" */
struct place manifest_place(struct arena *a, const struct manifest *m);

/* The APIPolicies among them, as the fields for documents without an API. NULL: none. */
const struct json *manifests_policies(struct arena *a, const struct vec *manifests);

/* Adds a note for each struct toolkit_change. subject: "API orders". */
void changes_note(struct arena *a, const char *subject, const struct vec *changes,
	struct toolkit_diagnostics *ret);

/* Checks the operator's objects. unknown: the severity of an unknown field in a spec. kubectl
 * refuses such an object, while Helm and Argo CD apply it without the field. */
void manifests_check(struct arena *a, const struct vec *manifests, enum toolkit_severity unknown,
	struct toolkit_diagnostics *ret);

/* Reports the API's ConfigMaps that are there twice, and documents and overlays that are missing.
 */
void manifests_check_configmaps(
	struct reader *r, const struct vec *manifests, const char *ns, const struct api *api);

/* NULL unless exactly one API fits; a name or namespace that is NULL fits all. *ret_names lists all
 * APIs, or is NULL. */
const struct manifest *manifests_choose_api(
	struct arena *a, const struct vec *manifests, struct ref wanted, const char **ret_names);

#endif
