/* gzip (RFC 1952) in memory, by zlib. */
#ifndef LIB_BASE_GZIP_H
#define LIB_BASE_GZIP_H

#include <stdbool.h>
#include <stddef.h>

struct arena;
struct err;

bool gzip_is_packed(const char *bytes, size_t n);

/* Equal texts give equal bytes. */
const char *gzip_pack(struct arena *a, const char *text, size_t n, size_t *ret_n);

/* Replaces *bytes and *n by the content, which ends with a NUL. Bytes that are not gzip stay as
 * they are. ERR_LIMIT: the content has more than max bytes. */
bool gzip_unpack(struct arena *a, const char **bytes, size_t *n, size_t max, struct err *err);

#endif
