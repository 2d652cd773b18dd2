/* Builds a project's files from the JSON fields with which the REST API creates or updates an API.
 * The functions set an error response and return NULL if the fields are invalid. */
#ifndef PORTAL_REST_SKETCH_H
#define PORTAL_REST_SKETCH_H

struct arena;
struct entry;
struct json;
struct project;
struct txn;

/* Builds api.yaml from {name, version, context, description, policies, tags, visibility,
 * visibleRoles}. The document, which may be NULL, supplies a missing name or version. */
const struct json *sketch_api(
	struct txn *t, const struct json *fields, const struct json *document);

/* Builds the OpenAPI document from {name, version, context, operations, endpointConfig}. */
const struct json *sketch_document(struct txn *t, const struct json *fields);

/* Returns the project's api.yaml, updated with the request's body. */
const struct json *sketch_change(struct txn *t, const struct entry *e, const struct project *p);

/* Turns the project into a new version of its API, in the state CREATED. */
void sketch_version(struct arena *a, struct project *p, const char *version);

#endif
