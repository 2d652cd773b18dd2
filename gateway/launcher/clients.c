#include "gateway/launcher/clients.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

enum {
	MAX_BYTES = 1024 * 1024
};

static bool is_certificate(const char *name)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

	return strspn(name, letters) == strlen(name) && name[0] != '.' &&
	       (str_ends(name, ".crt") || str_ends(name, ".pem"));
}

const char *const *certificate_files(struct arena *a, const char *dir, const char *first)
{
	AUTO(dir_auto) DIR *d = opendir(dir);
	struct vec files = { 0 };
	const struct dirent *e;

	if (first && access(first, R_OK) == 0)
		vec_add(a, &files, arena_dup(a, first));
	while (d && (e = readdir(d)))
		if (is_certificate(e->d_name))
			vec_add(a, &files, arena_printf(a, "%s/%s", dir, e->d_name));
	vec_add(a, &files, NULL);
	return (const char *const *)files.at;
}

bool clients_gather(struct arena *a, const struct settings *s, bool *ret_any, struct err *err)
{
	const char *const *files = certificate_files(a, s->client_trust_dir, NULL);
	struct str all;
	size_t n;

	*ret_any = *files != NULL;
	str_init(&all, a, MAX_BYTES);
	for (; *files; files++) {
		const char *text = file_read(a, *files, MAX_BYTES, &n, err);

		if (!text)
			return false;
		str_addf(&all, "%s\n", text);
	}
	return str_ok(&all, s->client_trust_dir, err) &&
	       (!*ret_any || file_replace(a, arena_printf(a, "%s/clients.crt", s->run_dir), all.ptr,
				     err));
}
