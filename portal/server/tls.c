#include "portal/server/tls.h"

#include <string.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/x509/pair.h"

bool tls_write(const char *socket, const char *name, const char *certificate, const char *key,
	struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *end = strrchr(socket, '/');
	int dir_length = end ? (int)(end - socket) : 0;

	if (!end)
		return true;
	if (!certificate || !key)
		return err_set(
			err, ERR_INVALID, "the Secret needs the entries tls.crt and tls.key");
	if (!pair_is_valid(certificate, key, err))
		return false;
	return file_replace(
		       a, arena_printf(a, "%.*s/%s.key", dir_length, socket, name), key, err) &&
	       file_replace(a, arena_printf(a, "%.*s/%s.crt", dir_length, socket, name),
		       certificate, err);
}

bool tls_is_written(const char *socket, const char *name)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *end = strrchr(socket, '/');

	return !end ||
	       access(arena_printf(a, "%.*s/%s.crt", (int)(end - socket), socket, name), F_OK) == 0;
}
