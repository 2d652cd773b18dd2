#include "portal/project/archive.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <zip.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

enum {
	CHUNK = 16 * 1024,
	NAME_MAX_BYTES = 4096,
	ROOT_MAX_BYTES = 200,
	DOS_1_JANUARY_1980 = 1 << 5 | 1, /* the month is above the five bits of the day */
};

struct unpacking {
	struct arena *arena;
	zip_t *zip;
	const char *root; /* the root folder's name, with its final "/" */
	size_t root_n;
	size_t left; /* the bytes that are left of ARCHIVE_MAX_BYTES */
	struct vec *files;
	struct err *err;
};

/* ---- names ---- */

/* Returns whether a name stays below the folder into which it is unpacked, on any system. */
static bool name_stays_inside(const char *name)
{
	if (*name == '/' || (*name && name[1] == ':')) /* "C:" */
		return false;
	while (*name) {
		size_t n = strcspn(name, "/");

		/* Refuse the segments "", "." and "..". */
		if (n == 0 || (n == 1 && name[0] == '.') || (n == 2 && strncmp(name, "..", 2) == 0))
			return false;
		name += n;
		if (*name == '/')
			name++;
	}
	return true;
}

bool archive_name_is_valid(const char *name)
{
	for (const char *c = name; *c; c++)
		if ((unsigned char)*c < ' ' && !strchr("\t\r\n", *c))
			return false;
	return utf8_ok(name, strlen(name));
}

/* Returns the name of entry i, or NULL if it is invalid. The "\" that some Windows programs write
 * becomes "/". */
static const char *name_of(struct unpacking *u, zip_uint64_t i)
{
	const char *raw = zip_get_name(u->zip, i, ZIP_FL_ENC_GUESS);
	char *name = arena_dup(u->arena, raw ? raw : "");

	for (char *c = name; *c; c++)
		if (*c == '\\')
			*c = '/';
	if (*name && strlen(name) < NAME_MAX_BYTES && archive_name_is_valid(name) &&
		name_stays_inside(name))
		return name;
	err_set(u->err, ERR_INVALID,
		"\"%.200s\" in the archive is not a valid relative path: archive the project's folder again",
		name);
	return NULL;
}

/* Checks that a name is in the root folder, which the first name determines. */
static bool has_root(struct unpacking *u, const char *name)
{
	size_t n = strcspn(name, "/");

	if (!u->root && name[n] == '/') {
		u->root = arena_dupn(u->arena, name, n + 1);
		u->root_n = n + 1;
	}
	if (u->root && str_starts(name, u->root))
		return true;
	return err_set(u->err, ERR_INVALID,
		"\"%.200s\" is not in the archive's root folder%s%.200s: archive the project's folder, not its files",
		name, u->root ? " " : "", u->root ? u->root : "");
}

/* ---- one file ---- */

/* Refuses links and devices. Archives from Unix have the file mode in the upper 16 bits of an
 * entry's attributes. */
static bool is_file_or_folder(struct unpacking *u, zip_uint64_t i, const char *name)
{
	zip_uint8_t system = 0;
	zip_uint32_t attributes = 0;
	unsigned int type;

	(void)zip_file_get_external_attributes(u->zip, i, 0, &system, &attributes);
	type = system == ZIP_OPSYS_UNIX ? (attributes >> 16) & S_IFMT : 0;
	/* An entry without a Unix file type is an ordinary file or folder. */
	if (type == 0 || type == S_IFREG || type == S_IFDIR)
		return true;
	return err_set(u->err, ERR_INVALID,
		"\"%.200s\" in the archive is a link or a device: replace it by the file itself",
		name);
}

/* Decompresses an entry into f, and counts its bytes against the limit for the whole archive. */
static bool inflate(struct unpacking *u, zip_file_t *from, struct archive_file *f)
{
	char chunk[CHUNK];
	struct str bytes;
	zip_int64_t n;

	str_init(&bytes, u->arena, ARCHIVE_MAX_BYTES + CHUNK);
	while ((n = zip_fread(from, chunk, sizeof(chunk))) > 0) {
		if ((size_t)n > u->left)
			return err_set(u->err, ERR_LIMIT,
				"the archive has more than %d MB when it is unpacked: leave out what the API does not need",
				ARCHIVE_MAX_BYTES / 1024 / 1024);
		u->left -= (size_t)n;
		str_addn(&bytes, chunk, (size_t)n);
	}
	f->bytes = bytes.ptr;
	f->n = bytes.len;
	if (n == 0) /* the end of the file; a negative n is an error */
		return true;
	return err_set(u->err, ERR_INVALID,
		"\"%.200s\" in the archive is damaged: create the archive again", f->name);
}

static bool unpack(struct unpacking *u, zip_uint64_t i)
{
	const char *name = name_of(u, i);
	struct archive_file *f = arena_alloc(u->arena, sizeof(*f));
	zip_file_t *from;
	bool ok;

	if (name && str_starts(name, "__MACOSX/")) /* metadata that the macOS Finder adds */
		return true;
	if (!name || !has_root(u, name) || !is_file_or_folder(u, i, name))
		return false;
	*f = (struct archive_file){ .name = name + u->root_n, .bytes = "" };
	/* Skip the entry for the root folder itself. */
	if (!*f->name)
		return true;
	vec_add(u->arena, u->files, f);
	if (str_ends(f->name, "/"))
		return true;
	from = zip_fopen_index(u->zip, i, 0);
	if (!from)
		return err_set(u->err, ERR_INVALID, "\"%.200s\" in the archive: %s", name,
			zip_strerror(u->zip));
	ok = inflate(u, from, f);
	(void)zip_fclose(from);
	return ok;
}

/* ---- the whole archive ---- */

static int by_name(const void *x, const void *y)
{
	return strcmp((*(const struct archive_file *const *)x)->name,
		(*(const struct archive_file *const *)y)->name);
}

static bool names_are_unique(struct unpacking *u)
{
	struct vec sorted = { .n = 0 };

	vec_foreach (void *, f, u->files)
		vec_add(u->arena, &sorted, f);
	if (sorted.n > 0)
		qsort(sorted.at, sorted.n, sizeof(void *), by_name);
	for (size_t i = 1; i < sorted.n; i++) {
		const struct archive_file *f = sorted.at[i];

		if (str_eq(((const struct archive_file *)sorted.at[i - 1])->name, f->name))
			return err_set(u->err, ERR_INVALID,
				"the archive has \"%.200s\" twice: remove one", f->name);
	}
	return true;
}

static bool unpack_all(struct unpacking *u)
{
	const zip_int64_t n = zip_get_num_entries(u->zip, 0);

	if (n < 1)
		return err_set(
			u->err, ERR_INVALID, "the archive is empty: archive the project's folder");
	if (n > ARCHIVE_MAX_FILES)
		return err_set(u->err, ERR_LIMIT,
			"the archive has %lld files, the limit is %d: leave out what the API does not need",
			(long long)n, ARCHIVE_MAX_FILES);
	for (zip_int64_t i = 0; i < n; i++)
		if (!unpack(u, (zip_uint64_t)i))
			return false;
	return names_are_unique(u);
}

static zip_t *open_zip(const char *bytes, size_t n, struct err *err)
{
	zip_error_t why;
	zip_source_t *source;
	zip_t *zip;

	zip_error_init(&why);
	source = zip_source_buffer_create(bytes, n, 0, &why);
	if (!source)
		abort();
	zip = zip_open_from_source(source, ZIP_RDONLY, &why);
	if (!zip) {
		zip_source_free(source);
		err_set(err, ERR_INVALID, "the file is not a zip archive: %s",
			zip_error_strerror(&why));
	}
	zip_error_fini(&why);
	return zip;
}

bool archive_read(struct arena *a, const char *bytes, size_t n, struct vec *ret, struct err *err)
{
	struct unpacking u = { .arena = a, .left = ARCHIVE_MAX_BYTES, .files = ret, .err = err };
	bool ok;

	*ret = (struct vec){ .n = 0 };
	u.zip = open_zip(bytes, n, err);
	if (!u.zip)
		return false;
	ok = unpack_all(&u);
	zip_discard(u.zip);
	return ok;
}

/* ---- writing ---- */

/* Adds a file or folder. Its name is already valid, so only a lack of memory can make this fail. */
static void add(zip_t *zip, const char *name, const struct archive_file *f)
{
	zip_source_t *source;
	zip_int64_t i;

	if (str_ends(name, "/")) {
		i = zip_dir_add(zip, name, ZIP_FL_ENC_UTF_8);
	} else {
		source = zip_source_buffer(zip, f->bytes, f->n, 0);
		i = source ? zip_file_add(zip, name, source, ZIP_FL_ENC_UTF_8) : -1;
	}
	/* A fixed timestamp makes the archive reproducible. */
	if (i < 0 || zip_file_set_dostime(zip, (zip_uint64_t)i, 0, DOS_1_JANUARY_1980, 0) != 0)
		abort();
}

/* Copies the finished archive into the arena, and frees the source. */
static const char *source_take_bytes(struct arena *a, zip_source_t *source, size_t *ret_n)
{
	zip_stat_t stat;
	char *bytes;

	if (zip_source_stat(source, &stat) != 0 || zip_source_open(source) != 0)
		abort();
	bytes = arena_alloc(a, stat.size + 1);
	if (zip_source_read(source, bytes, stat.size) != (zip_int64_t)stat.size)
		abort();
	(void)zip_source_close(source);
	zip_source_free(source);
	*ret_n = stat.size;
	return bytes;
}

/* Makes a safe folder name: replaces path separators, a leading dot, and the characters that libzip
 * or other systems refuse. */
static const char *folder_name(struct arena *a, const char *text)
{
	char *name = arena_dupn(a, text, strnlen(text, ROOT_MAX_BYTES));

	for (char *c = name; *c; c++)
		if ((unsigned char)*c < ' ' || strchr("/\\:", *c) || (c == name && *c == '.'))
			*c = '-';
	return *name ? utf8_repair(a, name) : "-";
}

const char *archive_write(struct arena *a, const char *root, const struct vec *files, size_t *ret_n)
{
	zip_source_t *source = zip_source_buffer_create(NULL, 0, 0, NULL);
	zip_t *zip = source ? zip_open_from_source(source, ZIP_TRUNCATE, NULL) : NULL;
	const char *folder = folder_name(a, root);

	if (!zip)
		abort();
	/* Keep a reference to the buffer, which zip_close would otherwise free. */
	zip_source_keep(source);
	vec_foreach (const struct archive_file *, f, files)
		add(zip, arena_printf(a, "%s/%s", folder, f->name), f);
	if (zip_close(zip) != 0)
		abort();
	return source_take_bytes(a, source, ret_n);
}
