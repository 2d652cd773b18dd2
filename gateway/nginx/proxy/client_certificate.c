#include "gateway/nginx/proxy/client_certificate.h"

#include "gateway/core/contract/login.h"
#include "lib/base/arena.h"

struct client_certificate {
	X509 *leaf;
	STACK_OF(X509) * chain;
	EVP_PKEY *key;
};

static void certificate_free(void *arg)
{
	struct client_certificate *c = arg;

	X509_free(c->leaf);
	sk_X509_pop_free(c->chain, X509_free);
	EVP_PKEY_free(c->key);
}

/* login_read has refused an encrypted key, so OpenSSL asks for no password. */
struct client_certificate *client_certificate_load(struct arena *a, const struct login *l)
{
	struct client_certificate *c = arena_alloc(a, sizeof(*c));
	BIO *certificates = BIO_new_mem_buf(l->certificate, -1);
	BIO *key = BIO_new_mem_buf(l->key, -1);

	c->chain = sk_X509_new_null();
	if (!certificates || !key || !c->chain)
		abort();
	c->leaf = PEM_read_bio_X509(certificates, NULL, NULL, NULL);
	for (X509 *x; (x = PEM_read_bio_X509(certificates, NULL, NULL, NULL));)
		if (sk_X509_push(c->chain, x) == 0)
			abort();
	c->key = PEM_read_bio_PrivateKey(key, NULL, NULL, NULL);
	ERR_clear_error();
	BIO_free(certificates);
	BIO_free(key);
	arena_defer(a, certificate_free, c);
	return c->leaf && c->key ? c : NULL;
}

bool client_certificate_use(const struct client_certificate *c, SSL *ssl)
{
	return SSL_use_cert_and_key(ssl, c->leaf, c->key, c->chain, 1) == 1;
}
