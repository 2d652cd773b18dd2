/* The table behind lines.h. Internal to lib/yaml. */
#ifndef LIB_YAML_PLACES_H
#define LIB_YAML_PLACES_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/vec.h"

struct arena;
struct json;

/* The position of one value and, for a plain scalar that is not a string, its spelling. */
struct place {
	const struct json *value;
	union {
		const char *written;
		const struct json *original; /* if line is 0, the value that an alias copied */
	};
	uint32_t line;
	/* An index into yaml_lines.sources, counted from 1, or 0 if there is none. */
	uint32_t source : 31;
	bool is_plain : 1; /* a scalar without quotes or a tag */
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
