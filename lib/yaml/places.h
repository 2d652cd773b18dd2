/* Where values were written, for the files of this folder. */
#ifndef LIB_YAML_PLACES_H
#define LIB_YAML_PLACES_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/vec.h"

struct arena;
struct json;

/* Where one value stands, and for plain scalars that are not strings how it was written. */
struct place {
	const struct json *value;
	union {
		const char *written;
		const struct json *original; /* if line is 0: an alias has copied this */
	};
	uint32_t line;
	uint32_t source; /* from 1, in yaml_lines.sources; 0: none */
};

struct yaml_lines {
	struct arena *a;
	struct place *at; /* sorted by address once the text is read */
	size_t n;
	size_t cap;
	struct vec sources; /* const char * */
};

void lines_add(struct yaml_lines *l, struct place p); /* l may be NULL */

/* Makes room for element n of an array on the heap. */
void *array_grow(void *at, size_t n, size_t *cap, size_t size);

#endif
