/* Where the values of a parsed text were written. */
#ifndef LIB_YAML_LINES_H
#define LIB_YAML_LINES_H

#include <stddef.h>

struct arena;
struct json;
struct yaml_lines;

/* Line (from 1) where v stands in the text it was parsed from; 0 if unknown. */
size_t yaml_line(const struct yaml_lines *lines, const struct json *v);

/* How a plain scalar that is not a string was written ("1.10", "0x1F", "True"); NULL for everything
 * else. For places where people forget quotes: `version: 1.10`. */
const char *yaml_written(const struct yaml_lines *lines, const struct json *v);

/* The lines of a tree that is copied together from several texts: add each copy with the name of
 * its text, then finish. The names and the originals' arena must outlive the lines. */
struct yaml_lines *yaml_lines_new(struct arena *a);
void yaml_lines_add(struct yaml_lines *lines, const struct json *copy, const char *source,
	const struct yaml_lines *from, const struct json *original);
void yaml_lines_finish(struct yaml_lines *lines);
const char *yaml_source(const struct yaml_lines *lines, const struct json *v); /* NULL: none */

#endif
