#include "gateway/usage/login.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"

enum {
	MAX_FILE = 1024 * 1024,
};

/* Returns the first line of a file without its line ending, or NULL if the file cannot be read. */
static const char *first_line_read(struct arena *a, const char *folder, const char *name)
{
	struct err ignored;
	size_t n;
	char *text = file_read(a, arena_printf(a, "%s/%s", folder, name), MAX_FILE, &n, &ignored);

	if (text)
		text[strcspn(text, "\r\n")] = '\0';
	return text;
}

struct bus *login_open(const char *url, const char *folder, const char *subject, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err ignored;
	size_t n;
	const struct bus_options options = {
		.url = url,
		.user = first_line_read(a, folder, "username"),
		.password = first_line_read(a, folder, "password"),
		.name = "gateway",
		.subject = subject,
		.is_one_of_many = true,
		.ca_pem =
			file_read(a, arena_printf(a, "%s/ca.crt", folder), MAX_FILE, &n, &ignored),
	};

	return bus_new(&options, err);
}
