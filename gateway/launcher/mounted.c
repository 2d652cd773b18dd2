#include "gateway/launcher/mounted.h"

#include <sys/stat.h>
#include <unistd.h>

#include "gateway/launcher/clients.h"
#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"

enum {
	MAX_TEXT = 1024 * 1024,
};

/* Appends the file's name, inode, size and modification time, which reveal both a replaced file and
 * one written in place. Returns whether the file is readable. */
static bool add_file(struct str *s, const char *path)
{
	struct stat st;

	if (stat(path, &st) != 0)
		return false;
	str_addf(s, "%s %llu %lld %lld.%09ld\n", path, (unsigned long long)st.st_ino,
		(long long)st.st_size, (long long)st.st_mtim.tv_sec, st.st_mtim.tv_nsec);
	return access(path, R_OK) == 0;
}

struct mounted mounted_read(const struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *const dirs[] = { s->client_trust_dir, s->trust_dir };
	struct mounted m;
	struct str files;

	str_init(&files, a, MAX_TEXT);
	m.has_key = add_file(&files, arena_printf(a, "%s/tls.crt", s->tls_dir)) &&
		    add_file(&files, arena_printf(a, "%s/tls.key", s->tls_dir));
	for (size_t i = 0; i < ARRAY_LEN(dirs); i++)
		for (const char *const *f = certificate_files(a, dirs[i], NULL); *f; f++)
			(void)add_file(&files, *f);
	sha256(files.ptr, files.len, m.version);
	return m;
}

/* Appends an nginx directive with the file's path and hash, so that workers can report which
 * version they use. */
static void directive_add(struct str *s, const char *path)
{
	struct err ignored;
	size_t n = 0;
	const char *text = file_read(s->arena, path, MAX_TEXT, &n, &ignored);

	if (text)
		str_addf(s, "apim_mounted %s %.16s;\n\t", path, sha256_hex(s->arena, text, n));
}

const char *mounted_directives(struct arena *a, const struct settings *s)
{
	const char *const dirs[] = { s->client_trust_dir, s->trust_dir };
	struct str text;

	str_init(&text, a, MAX_TEXT);
	directive_add(&text, arena_printf(a, "%s/tls.crt", s->tls_dir));
	for (size_t i = 0; i < ARRAY_LEN(dirs); i++)
		for (const char *const *f = certificate_files(a, dirs[i], NULL); *f; f++)
			directive_add(&text, *f);
	return text.ptr;
}
