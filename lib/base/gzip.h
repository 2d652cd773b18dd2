/* Compresses and decompresses gzip (RFC 1952) in memory, using zlib. */
#ifndef LIB_BASE_GZIP_H
#define LIB_BASE_GZIP_H

#include <stddef.h>

struct arena;
struct err;

bool gzip_is_packed(const char *bytes, size_t n);

/* Compresses a text. The same text always gives the same bytes. */
const char *gzip_pack(struct arena *a, const char *text, size_t n, size_t *ret_n);

/* Decompresses *bytes, and replaces *bytes and *n with the NUL-terminated result. Input that is not
 * gzip is left unchanged. Fails with ERR_LIMIT if the result exceeds max bytes. */
bool gzip_unpack(struct arena *a, const char **bytes, size_t *n, size_t max, struct err *err);

/* Returns the Adler-32 checksum (RFC 1950) of a text. */
unsigned long gzip_adler32(const char *text);

#endif
