/* Resolves plain scalars by the core schema of YAML 1.2, section 10.3.2. Internal to lib/yaml. */
#ifndef LIB_YAML_SCALAR_H
#define LIB_YAML_SCALAR_H

struct arena;
struct json;

/* Converts a plain scalar to null, a boolean or a number. Returns NULL if it is a string. */
struct json *scalar_resolve(struct arena *a, const char *text);

#endif
