/* Documents of the OpenAPI Overlay Specification 1.0 and 1.1 (ADR 102).
 *
 * They are applied before anything else reads a document. Each value keeps its file and line.
 */
#ifndef COMPILER_DOCUMENT_OVERLAY_H
#define COMPILER_DOCUMENT_OVERLAY_H

#include "compiler/toolkit.h"

/* Appends the entries of a ConfigMap to a list of struct toolkit_document, in the order of their
 * keys. Each is called "NAME/KEY". Error messages are worded to follow the ConfigMap's name. */
bool overlays_add(struct arena *a, const struct json *configmap, const char *name,
	struct vec *overlays, struct err *err) MUST_CHECK;

/* Applies the overlays to the parsed trees of an API's documents. The documents' texts are
 * unchanged. `names` has each document's ConfigMap or file name (const char *), which an overlay's
 * `extends` refers to. All diagnostics are attached to the first document. Does nothing if a
 * document cannot be parsed. */
void overlays_apply(struct arena *a, const struct vec *overlays, struct toolkit_document *documents,
	const struct vec *names);

/* Works like overlays_apply, but an action that fails is only a warning, and the others apply. */
void overlays_apply_leniently(struct arena *a, const struct vec *overlays,
	struct toolkit_document *documents, const struct vec *names);

#endif
