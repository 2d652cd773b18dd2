#include "lib/base/gzip.h"

#include <stdlib.h>
#include <string.h>
#define ZLIB_CONST
#include <zlib.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"

enum {
	GZIP_WINDOW = 16 + MAX_WBITS, /* adding 16 selects the gzip format */
};

bool gzip_is_packed(const char *bytes, size_t n)
{
	return n >= 2 && bytes[0] == '\x1f' && bytes[1] == '\x8b';
}

const char *gzip_pack(struct arena *a, const char *text, size_t n, size_t *ret_n)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	z_stream z = { .next_in = (const Bytef *)text, .avail_in = (uInt)n };

	if (deflateInit2(&z, Z_DEFAULT_COMPRESSION, Z_DEFLATED, GZIP_WINDOW, 8,
		    Z_DEFAULT_STRATEGY) != Z_OK)
		abort(); /* out of memory */
	z.avail_out = (uInt)deflateBound(&z, n);
	z.next_out = arena_alloc(scratch, z.avail_out);
	if (deflate(&z, Z_FINISH) != Z_STREAM_END)
		abort();
	*ret_n = z.total_out;
	(void)deflateEnd(&z);
	return arena_dupn(a, z.next_out - *ret_n, *ret_n);
}

bool gzip_unpack(struct arena *a, const char **bytes, size_t *n, size_t max, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	z_stream z = {
		.next_in = (const Bytef *)*bytes, .avail_in = (uInt)*n, .avail_out = (uInt)max + 1
	};
	int result;

	if (!gzip_is_packed(*bytes, *n))
		return true;
	if (inflateInit2(&z, GZIP_WINDOW) != Z_OK)
		abort(); /* out of memory */
	z.next_out = arena_alloc(scratch, z.avail_out);
	result = inflate(&z, Z_FINISH);
	(void)inflateEnd(&z);
	if (z.total_out > max)
		return err_set(err, ERR_LIMIT,
			"is larger than %zu bytes when decompressed: split the API, or leave out examples",
			max);
	if (result != Z_STREAM_END || z.avail_in > 0)
		return err_set(err, ERR_INVALID,
			"is not a valid gzip file: compress the document again with gzip");
	*n = z.total_out;
	*bytes = arena_dupn(a, z.next_out - *n, *n);
	return true;
}

unsigned long gzip_adler32(const char *text)
{
	return adler32_z(1, (const Bytef *)text, strlen(text));
}
