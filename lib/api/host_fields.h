/* Decodes spec.hosts. A SharedGateway lists hosts, and its members name entries of that list. */
#ifndef LIB_API_HOST_FIELDS_H
#define LIB_API_HOST_FIELDS_H

#include "lib/api/field.h"
#include "lib/api/host.h"
#include "lib/base/vec.h"

/* The fields of one entry of a SharedGateway's list. */
extern const struct field host_fields[3];

/* Returns the well-formed entries (struct host *) of a SharedGateway, with normalised names. */
struct vec host_list_decode(struct arena *a, const struct json *spec, struct findings *f);

/* Returns an API's normalised hosts (const char *). It skips malformed ones, which the compiler
 * reports. */
struct vec host_names_decode(struct arena *a, const struct json *spec, struct findings *f);

/* Returns the entry with exactly this name, or NULL. */
const struct host *host_list_find(const struct vec *list, const char *name);

/* Returns why a member cannot be served at a host of the SharedGateway `gateway`, with the remedy.
 * Returns NULL if it can. */
const char *host_list_obstacle(
	struct arena *a, const struct vec *list, const char *name, const char *gateway);

#endif
