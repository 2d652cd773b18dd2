/* Reads and checks single Kubernetes manifests. apis.h resolves the references between them. */
#ifndef CLI_MANIFESTS_MANIFEST_H
#define CLI_MANIFESTS_MANIFEST_H

#include "compiler/openapi/reader.h"
#include "lib/api/object.h"
#include "lib/base/multimap.h"

#define CLUSTER_SYSTEM_NAMESPACE "wso2-system"

struct api;

struct manifest {
	const char *file;
	const struct json *object;
	const struct yaml_lines *lines; /* NULL if the object was not read from a file */
};

/* Finds manifests by kind, namespace and name. */
struct manifest_index {
	struct arena *a;
	const struct vec *all;
	struct multimap by_name;
};

/* Returns a key for maps. A NULL namespace differs from an empty one. */
struct span manifest_key(struct arena *a, struct ref ref);

/* Indexes a list of struct manifest. */
struct manifest_index manifests_index(struct arena *a, const struct vec *manifests);

/* Returns the manifests with this kind, namespace and name, in the order of their files. */
struct vec manifests_find(const struct manifest_index *index, struct ref ref);

/* Parses a list of struct toolkit_document, and adds their Kubernetes objects to a list of struct
 * manifest. Returns the files that have something else, such as an OpenAPI document. A file with
 * only comments has nothing, and one with a syntax error is reported and left out. */
struct vec manifests_parse(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret);

/* Reports whether the manifest is an API with the right apiVersion and a name. */
bool manifest_is_api(const struct manifest *m);

/* Returns the manifest's location for diagnostics, such as "API store". */
struct place manifest_place(struct arena *a, const struct manifest *m);

/* Returns the APIPolicies in the form of fields, for checking documents without an API, or NULL if
 * there are none. */
const struct json *manifests_policies(struct arena *a, const struct vec *manifests);

/* Adds a note for each struct toolkit_change. The subject is a text such as "API orders". */
void changes_note(struct arena *a, const char *subject, const struct vec *changes,
	struct toolkit_diagnostics *ret);

/* Checks the operator's objects. `unknown` is the severity of an unknown field in a spec. kubectl
 * refuses such an object, while Helm and Argo CD apply it without the field. */
void manifests_check(struct arena *a, const struct vec *manifests, enum toolkit_severity unknown,
	struct toolkit_diagnostics *ret);

/* Reports the API's duplicate ConfigMaps, and its missing documents and overlays. */
void manifests_check_configmaps(struct reader *r, const struct manifest_index *index,
	const char *ns, const struct api *api);

/* Returns the only API that matches, or NULL. A NULL name or namespace matches all. *ret_names
 * lists all APIs, and is NULL if there are none. */
const struct manifest *manifests_choose_api(
	struct arena *a, const struct vec *manifests, struct ref wanted, const char **ret_names);

#endif
