/* Searching APIs: `name:"Online Store" version:v1 provider:admin`.
 *
 * Known keys are name, version, provider, context, status, tag and id. A value without quotes goes
 * on until the next key, as some clients send titles with blanks. Words without a key are part of
 * the name. "*" matches any text, and the case of ASCII letters does not matter. If no API has the
 * name, it is searched once more without "-", "_" and blanks: people type "online-store" for
 * "Online Store".
 */
#ifndef PORTAL_REST_SEARCH_H
#define PORTAL_REST_SEARCH_H

#include "lib/base/vec.h"

struct arena;
struct entry;

typedef bool search_filter(const void *arg, const struct entry *e);

/* Returns the entries (struct entry *) that match the query and the filter, in their original
 * order. A NULL query matches all. */
struct vec search(struct arena *a, const struct vec *entries, const char *query,
	search_filter *filter, const void *arg);

#endif
