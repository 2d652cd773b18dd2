#include "gateway/nginx/client/certificates.h"

#include "gateway/core/contract/setting.h"
#include "lib/api/host.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/x509/pair.h"

enum {
	MAX_FILE_BYTES = 1024 * 1024, /* as for a Secret */
	HASH_DIGITS = 16,
	/* The extension has the length of its list, a type and the name's length (RFC 6066). */
	SNI_HEAD_BYTES = 5,
};

struct pem_file {
	const char *path;
	struct file_version version;
	char hash[HASH_DIGITS + 1]; /* empty while the file is missing */
};

struct tls_secret {
	struct pem_file certificate, key;
	struct pair pair; /* the last usable one, or all NULL */
	unsigned char session_context[SHA256_BYTES];
};

struct certificates {
	struct vec secrets; /* struct tls_secret * */
	struct map by_host; /* the same, by host_key */
};

static struct certificates *certificates_of(const struct apim *root)
{
	return root->features[FEATURE_CERTIFICATES];
}

static struct tls_secret *secret_new(struct arena *a, const char *folder, const char *name)
{
	struct tls_secret *s = arena_alloc(a, sizeof(*s));

	s->certificate.path = arena_printf(a, "%s/%s/tls.crt", folder, name);
	s->key.path = arena_printf(a, "%s/%s/tls.key", folder, name);
	sha256(name, strlen(name), s->session_context);
	return s;
}

bool certificates_configure(ngx_conf_t *cf, struct apim *root)
{
	struct arena *a = root->arena;
	struct certificates *all = arena_alloc(a, sizeof(*all));
	struct map by_name = { 0 };
	const char *folder;
	struct err err;

	if (!setting_read_text(
		    "GATEWAY_HOST_TLS_DIR", getenv("GATEWAY_HOST_TLS_DIR"), &folder, &err)) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0, "%s", err.msg);
		return false;
	}
	vec_foreach (const struct host *, h, &root->hosts) {
		if (!h->tls_secret)
			continue;
		struct tls_secret *s = map_get(&by_name, span_of(h->tls_secret));

		if (!s) {
			s = secret_new(a, folder, h->tls_secret);
			map_set(a, &by_name, span_of(h->tls_secret), s);
			vec_add(a, &all->secrets, s);
		}
		map_set(a, &all->by_host, host_key(h->name), s);
	}
	root->features[FEATURE_CERTIFICATES] = all;
	root->certificates_dir = folder;
	return true;
}

void certificates_stop(struct apim *root)
{
	vec_foreach (struct tls_secret *, s, &certificates_of(root)->secrets)
		pair_free(&s->pair);
}

/* ---- following the files ---- */

static bool secret_has_changed(struct tls_secret *s)
{
	const bool has_new_key = file_has_changed(s->key.path, &s->key.version);

	return file_has_changed(s->certificate.path, &s->certificate.version) || has_new_key;
}

/* Returns the file's text, which is empty if the file is missing, or NULL if it cannot be read. */
static const char *pem_read(struct arena *a, const struct pem_file *f)
{
	struct err err;
	size_t n = 0;
	const char *text = file_read(a, f->path, MAX_FILE_BYTES, &n, &err);

	return text || err.code == ERR_UNAVAILABLE ? text : "";
}

/* Returns whether the text differs from the last one. The kubelet rewrites all files of a volume
 * when one of them changes. */
static bool pem_update_hash(struct arena *a, struct pem_file *f, const char *text)
{
	const char *hash = *text ? sha256_hex(a, text, strlen(text)) : "";
	const bool is_new = strncmp(f->hash, hash, HASH_DIGITS) != 0;

	(void)snprintf(f->hash, sizeof(f->hash), "%.*s", HASH_DIGITS, hash);
	return is_new;
}

static void secret_load(const struct apim *root, struct tls_secret *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *certificate, *key;
	struct pair loaded;
	struct err err;

	do { /* both files must be of the same update */
		certificate = pem_read(a, &s->certificate);
		key = pem_read(a, &s->key);
	} while (secret_has_changed(s));
	if (!certificate || !key) {
		/* Retry at the next poll, since the worker may only be out of file descriptors. */
		s->key.version = (struct file_version){ .size = -1 };
		return;
	}
	const bool has_new_key = pem_update_hash(a, &s->key, key);
	const bool is_gone = s->certificate.version.inode == 0 && s->key.version.inode == 0;

	if (is_gone)
		pair_free(&s->pair);
	if (!pem_update_hash(a, &s->certificate, certificate) && !has_new_key)
		return;
	root->member->has_changes = true;
	if (pair_load(certificate, key, &loaded, &err)) {
		pair_free(&s->pair);
		s->pair = loaded;
		return;
	}
	ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0, "%s is not used, so its hosts %s: %s",
		s->certificate.path,
		s->pair.key ? "keep their last certificate" : "have no certificate of their own",
		*certificate ? err.msg : "the file is missing");
}

void certificates_poll(const struct apim *root)
{
	vec_foreach (struct tls_secret *, s, &certificates_of(root)->secrets)
		if (secret_has_changed(s))
			secret_load(root, s);
}

void certificates_describe(struct arena *a, const struct apim *root, struct json *hashes)
{
	vec_foreach (const struct tls_secret *, s, &certificates_of(root)->secrets)
		if (*s->certificate.hash)
			json_set_str(a, hashes, s->certificate.path, s->certificate.hash);
}

/* ---- handshakes ---- */

/* OpenSSL parses the extension later, and ends the handshake if it is malformed. */
static const struct tls_secret *hello_find_secret(const struct certificates *all, SSL *ssl)
{
	char buffer[MAX_HOST_BYTES];
	const unsigned char *sni;
	size_t n = 0;

	if (all->secrets.n == 0 ||
		!SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_server_name, &sni, &n))
		return NULL;
	const struct span sent = span_from((struct span){ (const char *)sni, n }, SNI_HEAD_BYTES);
	const struct span name = host_fold(sent, buffer);
	const struct tls_secret *s = map_get(&all->by_host, name);

	return s && s->pair.key ? s : map_get(&all->by_host, host_wildcard_key(name));
}

bool certificates_select(const struct apim *root, SSL *ssl)
{
	const struct tls_secret *s = hello_find_secret(certificates_of(root), ssl);

	if (!s || !s->pair.key)
		return true;
	/* OpenSSL keeps a certificate for each type of key, and might choose the gateway's. */
	SSL_certs_clear(ssl);
	return SSL_use_cert_and_key(ssl, s->pair.certificate, s->pair.key, s->pair.chain, 1) == 1 &&
	       SSL_set_session_id_context(ssl, s->session_context, sizeof(s->session_context)) == 1;
}
