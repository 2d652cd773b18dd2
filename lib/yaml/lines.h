/* Maps parsed values to their lines in the source text. */
#ifndef LIB_YAML_LINES_H
#define LIB_YAML_LINES_H

#include <stddef.h>

struct arena;
struct json;
struct yaml_lines;

/* Returns the line of v in its source text, counted from 1, or 0 if it is unknown. */
size_t yaml_line(const struct yaml_lines *lines, const struct json *v);

/* Returns the original spelling of a plain scalar that is not a string ("1.10", "0x1F", "True"), or
 * NULL for any other value. It helps where people forget quotes: `version: 1.10`. */
const char *yaml_written(const struct yaml_lines *lines, const struct json *v);

/* Returns whether v is a scalar without quotes or a tag, which other programs may read as another
 * type. */
bool yaml_is_plain(const struct yaml_lines *lines, const struct json *v);

/* These build the lines of a tree that is assembled from several texts. Add each copied value with
 * the name of its source, and then call yaml_lines_finish. The names and the arena of the originals
 * must outlive the lines. */
struct yaml_lines *yaml_lines_new(struct arena *a);
void yaml_lines_add(struct yaml_lines *lines, const struct json *copy, const char *source,
	const struct yaml_lines *from, const struct json *original);
void yaml_lines_finish(struct yaml_lines *lines);
/* Returns the name of v's source as given to yaml_lines_add, or NULL if it has none. */
const char *yaml_source(const struct yaml_lines *lines, const struct json *v);

#endif
