#include "cli/apictl/local/trust.h"

#include <dirent.h>

#include "cli/apictl/local/config.h"
#include "cli/apictl/local/path.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

static bool is_certificate(const char *name)
{
	return str_ends(name, ".pem") || str_ends(name, ".crt") || str_ends(name, ".cer");
}

static void add_der(struct str *pem, const char *bytes, size_t n)
{
	enum {
		LINE = 64 /* RFC 7468, 2 */
	};
	const char *text = base64_encode(pem->arena, bytes, n);

	str_add(pem, "-----BEGIN CERTIFICATE-----\n");
	for (size_t left = strlen(text); left > 0;) {
		size_t part = left < LINE ? left : LINE;

		str_addf(pem, "%.*s\n", (int)part, text);
		text += part;
		left -= part;
	}
	str_add(pem, "-----END CERTIFICATE-----");
}

static void add_as_pem(struct str *pem, const char *bytes, size_t n)
{
	if (memmem(bytes, n, "-----BEGIN", strlen("-----BEGIN")))
		str_addn(pem, bytes, n);
	else
		add_der(pem, bytes, n);
	str_addc(pem, '\n');
}

bool trust_read_file(
	struct arena *a, const char *path, const char **ret, size_t *ret_n, struct err *err)
{
	static const char end[] = "CERTIFICATE-----";
	const char sequence = 0x30; /* the first byte of a DER certificate */

	if (!path_read(a, path, ret, ret_n, err))
		return false;
	return memmem(*ret, *ret_n, end, strlen(end)) || **ret == sequence ||
	       err_set(err, ERR_INVALID, "%s: has no certificate, expected PEM or DER", path);
}

bool trust_certificate_path(
	struct arena *a, const char *environment, const char **ret, struct err *err)
{
	return config_path(a, arena_printf(a, "certs/%s.pem", environment), ret, err);
}

bool trust_has_certificate(struct arena *a, const char *environment)
{
	struct err ignored = { .code = ERR_NONE };
	const char *path;

	return trust_certificate_path(a, environment, &path, &ignored) && path_exists(path);
}

bool trust_read_certificates(struct arena *a, const char **ret, struct err *err)
{
	AUTO(dir_auto) DIR *d = NULL;
	const struct dirent *entry;
	const char *folder;
	struct str pem;

	*ret = NULL;
	if (!config_path(a, "certs", &folder, err))
		return false;
	d = opendir(folder);
	str_init(&pem, a, PATH_MAX_BYTES);
	while (d && (entry = readdir(d)) != NULL) {
		const char *bytes;
		size_t n;

		if (!is_certificate(entry->d_name))
			continue;
		if (!trust_read_file(
			    a, arena_printf(a, "%s/%s", folder, entry->d_name), &bytes, &n, err))
			return false;
		add_as_pem(&pem, bytes, n);
	}
	*ret = pem.len > 0 ? pem.ptr : NULL;
	return str_ok(&pem, "certificates", err);
}
