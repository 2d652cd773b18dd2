#include "lib/x509/make.h"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <time.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/x509/pair.h"

enum {
	DAY_S = 24 * 60 * 60,
	LIFE_DAYS = 3652,
};

static void free_key(EVP_PKEY **key)
{
	EVP_PKEY_free(*key);
}

static void free_certificate(X509 **x)
{
	X509_free(*x);
}

static void free_bio(BIO **b)
{
	BIO_free(*b);
}

static bool add_issued_extension(X509 *x, X509 *issuer, int nid, const char *value)
{
	X509V3_CTX ctx;
	X509_EXTENSION *e;
	bool ok;

	X509V3_set_ctx_nodb(&ctx);
	X509V3_set_ctx(&ctx, issuer, x, NULL, NULL, 0);
	e = X509V3_EXT_conf_nid(NULL, &ctx, nid, value);
	ok = e && X509_add_ext(x, e, -1) == 1;
	X509_EXTENSION_free(e);
	return ok;
}

static bool add_extension(X509 *x, int nid, const char *value)
{
	return add_issued_extension(x, x, nid, value);
}

static bool set_serial(X509 *x)
{
	unsigned char bytes[8];
	uint64_t serial = 0;

	if (RAND_bytes(bytes, sizeof(bytes)) != 1)
		return false;
	for (size_t i = 0; i < sizeof(bytes); i++)
		serial = serial << 8 | bytes[i];
	/* Keep 63 bits, and set the lowest one, because a serial number must not be zero. */
	return ASN1_INTEGER_set_uint64(X509_get_serialNumber(x), serial >> 1 | 1) == 1;
}

static bool set_name(X509_NAME *name, const char *common_name)
{
	return X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
		       (const unsigned char *)common_name, -1, -1, 0) == 1;
}

static bool certificate_fill(
	X509 *x, EVP_PKEY *key, const char *common_name, time_t now_s, int days)
{
	return X509_set_version(x, X509_VERSION_3) == 1 && set_serial(x) &&
	       X509_time_adj_ex(X509_getm_notBefore(x), 0, -DAY_S, &now_s) &&
	       X509_time_adj_ex(X509_getm_notAfter(x), days, 0, &now_s) &&
	       set_name(X509_get_subject_name(x), common_name) && X509_set_pubkey(x, key) == 1;
}

static bool certificate_sign(X509 *x, X509 *issuer, EVP_PKEY *issuer_key)
{
	return X509_set_issuer_name(x, X509_get_subject_name(issuer)) == 1 &&
	       X509_sign(x, issuer_key, EVP_sha256()) > 0;
}

static bool add_server_extensions(X509 *x, const char *names, bool is_peer)
{
	return add_extension(x, NID_basic_constraints, "critical,CA:FALSE") &&
	       add_extension(
		       x, NID_ext_key_usage, is_peer ? "serverAuth,clientAuth" : "serverAuth") &&
	       add_extension(x, NID_subject_alt_name, names);
}

static char *text_of(struct arena *a, BIO *b)
{
	char *bytes;
	long n = BIO_get_mem_data(b, &bytes);

	return arena_dupn(a, bytes, (size_t)n);
}

bool cert_make(struct arena *a, const char *common_name, const char *names, char **ret_certificate,
	char **ret_key, struct err *err)
{
	AUTO(free_key) EVP_PKEY *key = EVP_EC_gen("P-256");
	AUTO(free_certificate) X509 *x = X509_new();
	AUTO(free_bio) BIO *key_pem = BIO_new(BIO_s_mem());
	AUTO(free_bio) BIO *certificate_pem = BIO_new(BIO_s_mem());

	if (!key || !x || !key_pem || !certificate_pem ||
		!certificate_fill(x, key, common_name, time(NULL), LIFE_DAYS) ||
		!add_server_extensions(x, names, false) || !certificate_sign(x, x, key) ||
		PEM_write_bio_PrivateKey(key_pem, key, NULL, NULL, 0, NULL, NULL) != 1 ||
		PEM_write_bio_X509(certificate_pem, x) != 1)
		return err_set(err, ERR_BUG, "cannot generate a key and certificate");
	*ret_certificate = text_of(a, certificate_pem);
	*ret_key = text_of(a, key_pem);
	return true;
}

/* Derives the authority's key. The seed is wrapped in an ECPrivateKey (RFC 5915) on P-256, for
 * which OpenSSL computes the public key. */
static EVP_PKEY *authority_key(const struct authority *ca)
{
	/* In DER, `head` begins a SEQUENCE with version 1 and a 32-byte OCTET STRING, and `curve`
	 * is the OID of P-256. */
	static const unsigned char head[] = { 0x30, 0x31, 0x02, 0x01, 0x01, 0x04, 0x20 };
	static const unsigned char curve[] = { 0xa0, 0x0a, 0x06, 0x08, 0x2a, 0x86, 0x48, 0xce, 0x3d,
		0x03, 0x01, 0x07 };
	unsigned char der[sizeof(head) + AUTHORITY_SEED_BYTES + sizeof(curve)];
	const unsigned char *at = der;

	memcpy(der, head, sizeof(head));
	memcpy(der + sizeof(head), ca->seed, AUTHORITY_SEED_BYTES);
	memcpy(der + sizeof(head) + AUTHORITY_SEED_BYTES, curve, sizeof(curve));
	der[sizeof(head)] &= 0x7f; /* a private key must be less than the order of the curve */
	return d2i_PrivateKey(EVP_PKEY_EC, NULL, &at, sizeof(der));
}

static bool add_authority_extensions(X509 *x)
{
	return add_extension(x, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
	       add_extension(x, NID_key_usage, "critical,keyCertSign") &&
	       add_extension(x, NID_subject_key_identifier, "hash");
}

static const char *certificate_text(struct arena *a, X509 *x)
{
	AUTO(free_bio) BIO *b = BIO_new(BIO_s_mem());

	return b && PEM_write_bio_X509(b, x) == 1 ? text_of(a, b) : NULL;
}

static const char *key_text(struct arena *a, EVP_PKEY *key)
{
	AUTO(free_bio) BIO *b = BIO_new(BIO_s_mem());

	return b && PEM_write_bio_PrivateKey(b, key, NULL, NULL, 0, NULL, NULL) == 1 ? text_of(a, b)
										     : NULL;
}

bool authority_issue(struct arena *a, const struct authority *ca, const char *host, int64_t now_s,
	int days, struct issued *ret, struct err *err)
{
	AUTO(free_key) EVP_PKEY *root_key = authority_key(ca);
	AUTO(free_key) EVP_PKEY *key = EVP_EC_gen("P-256");
	AUTO(free_certificate) X509 *root = X509_new();
	AUTO(free_certificate) X509 *x = X509_new();
	/* An authority keeps only its seed, so create its certificate again each time. */
	const bool has_root = root_key && key && root && x &&
			      certificate_fill(root, root_key, ca->common_name, now_s, LIFE_DAYS) &&
			      add_authority_extensions(root) &&
			      certificate_sign(root, root, root_key);

	*ret = (struct issued){ NULL, NULL, NULL };
	/* X.509 limits a common name to 64 characters. */
	if (has_root && certificate_fill(x, key, arena_printf(a, "%.64s", host), now_s, days) &&
		add_server_extensions(x, arena_printf(a, "DNS:%s", host), ca->is_for_peers) &&
		add_issued_extension(x, root, NID_authority_key_identifier, "keyid:always") &&
		certificate_sign(x, root, root_key))
		*ret = (struct issued){ certificate_text(a, x), key_text(a, key),
			certificate_text(a, root) };
	if (!ret->certificate || !ret->key || !ret->authority)
		return err_set(err, ERR_BUG, "cannot generate a key and certificate");
	return true;
}

static X509 *certificate_parse(const char *pem)
{
	AUTO(free_bio) BIO *b = pem ? BIO_new_mem_buf(pem, -1) : NULL;

	/* The empty password keeps OpenSSL from prompting for one. */
	return b ? PEM_read_bio_X509(b, NULL, NULL, (char[]){ "" }) : NULL;
}

bool authority_has_issued(const struct authority *ca, const char *host, const struct issued *x)
{
	AUTO(free_key) EVP_PKEY *key = authority_key(ca);
	AUTO(free_certificate) X509 *root = certificate_parse(x->authority);
	AUTO(free_certificate) X509 *server = certificate_parse(x->certificate);
	struct err err;
	const bool ok = key && root && server && x->key && X509_verify(root, key) == 1 &&
			X509_check_ca(root) == 1 && X509_verify(server, key) == 1 &&
			X509_check_host(server, host, 0, 0, NULL) == 1 &&
			pair_is_valid(x->certificate, x->key, &err);

	ERR_clear_error();
	return ok;
}
