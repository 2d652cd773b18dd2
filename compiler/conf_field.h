/* Reads and writes the objects of micro-gw.conf from tables of their members. */
#ifndef COMPILER_CONF_FIELD_H
#define COMPILER_CONF_FIELD_H

#include <stddef.h>

struct arena;
struct err;
struct json;

enum field_type {
	FIELD_TEXT,
	FIELD_BOOL,
	FIELD_FLAG, /* a bool that is written only if it is true */
	FIELD_JSON, /* const struct json *, which the compiler checks */
	FIELD_U16,
	FIELD_U32,
	FIELD_I64
};

struct field {
	const char *key;
	enum field_type type;
	size_t offset;
};

struct conf {
	struct arena *a;
	struct err *err;
};

/* Fails with "path.key: expected what". */
bool conf_expected(struct conf *c, const char *path, const char *key, const char *what);

/* Reads an object into the struct at ret. Unknown members are errors. */
bool conf_fields_read(struct conf *c, const char *path, const struct json *o,
	const struct field *fields, size_t n, void *ret);
struct json *conf_fields_write(
	struct arena *a, const struct field *fields, size_t n, const void *from);

#endif
