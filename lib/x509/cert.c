#include "lib/x509/cert.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

enum {
	MAX_BYTES = 1024 * 1024,
	MAX_HOST = 253,
	/* Browsers and Go match host names in this way (RFC 9525). */
	HOST_CHECK_FLAGS =
		X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS,
};

static void bio_auto(BIO **b)
{
	BIO_free(*b);
}

static void x509_auto(X509 **x)
{
	X509_free(*x);
}

static void key_auto(EVP_PKEY **k)
{
	EVP_PKEY_free(*k);
}

/* Copies what was written into a memory BIO. */
static char *text_of(struct arena *a, BIO *b)
{
	char *at = NULL;
	long n = BIO_get_mem_data(b, &at);

	return arena_dupn(a, at, n > 0 ? (size_t)n : 0);
}

static const char *algorithm_of(const EVP_PKEY *key)
{
	switch (EVP_PKEY_get_base_id(key)) {
	case EVP_PKEY_RSA:
		return "RSA";
	case EVP_PKEY_EC:
		return "EC";
	case EVP_PKEY_ED25519:
		return "ED25519";
	default:
		return NULL;
	}
}

static bool read_key(struct arena *a, EVP_PKEY *key, struct cert *ret, struct err *err)
{
	AUTO(bio_auto) BIO *out = BIO_new(BIO_s_mem());
	unsigned char *der = NULL;
	int n;

	ret->algorithm = algorithm_of(key);
	if (!ret->algorithm)
		return err_set(err, ERR_INVALID,
			"a public key of type %s, expected RSA, EC or Ed25519",
			EVP_PKEY_get0_type_name(key) ? EVP_PKEY_get0_type_name(key) : "unknown");
	ret->key_bits = EVP_PKEY_get_bits(key);
	n = i2d_PUBKEY(key, &der);
	if (n <= 0 || !out || PEM_write_bio(out, "PUBLIC KEY", "", der, n) <= 0) {
		OPENSSL_free(der);
		return err_set(err, ERR_INVALID, "the public key cannot be encoded");
	}
	ret->key_id = sha256_hex(a, der, (size_t)n);
	OPENSSL_free(der);
	ret->public_key_pem = text_of(a, out);
	return true;
}

static bool seconds_of(const ASN1_TIME *t, int64_t *ret)
{
	struct tm tm;

	if (!t || ASN1_TIME_to_tm(t, &tm) != 1)
		return false;
	*ret = (int64_t)timegm(&tm);
	return true;
}

static bool read_certificate(struct arena *a, X509 *x, struct cert *ret, struct err *err)
{
	AUTO(bio_auto) BIO *out = BIO_new(BIO_s_mem());
	EVP_PKEY *key = X509_get0_pubkey(x);

	if (!key)
		return err_set(err, ERR_INVALID, "cannot read the public key of the certificate");
	if (!seconds_of(X509_get0_notBefore(x), &ret->not_before) ||
		!seconds_of(X509_get0_notAfter(x), &ret->not_after))
		return err_set(
			err, ERR_INVALID, "cannot read the validity dates of the certificate");
	if (!out || X509_NAME_print_ex(out, X509_get_subject_name(x), 0, XN_FLAG_RFC2253) < 0)
		return err_set(err, ERR_INVALID, "cannot read the subject of the certificate");
	ret->subject = text_of(a, out);
	return read_key(a, key, ret, err);
}

/* The certificates that follow x, as long as each is the issuer of the one before. */
static size_t chain_length(BIO *in, const X509 *x)
{
	AUTO(x509_auto) X509 *last = NULL;
	size_t n = 0;

	for (;; n++) {
		const X509 *child = last ? last : x;
		const X509_NAME *issuer = X509_get_issuer_name(child);
		X509 *next = PEM_read_bio_X509(in, NULL, NULL, NULL);
		const bool is_issuer = next &&
				       X509_NAME_cmp(issuer, X509_get_subject_name(child)) != 0 &&
				       X509_NAME_cmp(issuer, X509_get_subject_name(next)) == 0;

		X509_free(last);
		last = next;
		if (!is_issuer)
			return n;
	}
}

static size_t pem_count(const char *bytes, size_t n)
{
	static const char begin[] = "-----BEGIN ";
	size_t count = 0;

	for (const char *at = bytes;
		(at = memmem(at, n - (size_t)(at - bytes), begin, sizeof(begin) - 1)); at++)
		count++;
	return count;
}

static bool read_pem(
	struct arena *a, const void *bytes, size_t n, struct cert *ret, struct err *err)
{
	AUTO(bio_auto) BIO *in = BIO_new_mem_buf(bytes, (int)n);
	AUTO(x509_auto) X509 *x = in ? PEM_read_bio_X509(in, NULL, NULL, NULL) : NULL;

	ret->has_other_keys = x && pem_count(bytes, n) > 1 + chain_length(in, x);
	return x ? read_certificate(a, x, ret, err)
		 : err_set(err, ERR_INVALID, "malformed PEM certificate");
}

static bool read_public(
	struct arena *a, const void *bytes, size_t n, struct cert *ret, struct err *err)
{
	AUTO(bio_auto) BIO *in = BIO_new_mem_buf(bytes, (int)n);
	AUTO(key_auto) EVP_PKEY *key = in ? PEM_read_bio_PUBKEY(in, NULL, NULL, NULL) : NULL;

	ret->subject = "";
	ret->has_other_keys = pem_count(bytes, n) > 1;
	return key ? read_key(a, key, ret, err)
		   : err_set(err, ERR_INVALID, "malformed PEM public key");
}

static bool read_der(
	struct arena *a, const void *bytes, size_t n, struct cert *ret, struct err *err)
{
	const unsigned char *at = bytes;
	AUTO(x509_auto) X509 *x = d2i_X509(NULL, &at, (long)n);

	if (!x)
		return err_set(err, ERR_INVALID, "not a certificate, expected PEM or DER");
	if (at != (const unsigned char *)bytes + n)
		return err_set(err, ERR_INVALID, "a DER certificate followed by %zu extra bytes",
			(size_t)((const unsigned char *)bytes + n - at));
	return read_certificate(a, x, ret, err);
}

/* The label of the first PEM block, or NULL when there is none. */
static const char *pem_label(struct arena *a, const char *bytes, size_t n)
{
	static const char begin[] = "-----BEGIN ";
	const char *at = memmem(bytes, n, begin, sizeof(begin) - 1);
	const char *end;

	if (!at)
		return NULL;
	at += sizeof(begin) - 1;
	end = memmem(at, n - (size_t)(at - bytes), "-----", 5);
	return end && end - at < 64 ? arena_dupn(a, at, (size_t)(end - at)) : "";
}

static bool read_any(
	struct arena *a, const void *bytes, size_t n, struct cert *ret, struct err *err)
{
	const char *label = pem_label(a, bytes, n);

	/* A private key anywhere in the file is a mistake worth stopping for. */
	if (memmem(bytes, n, "PRIVATE KEY-----", 16))
		return err_set(err, ERR_INVALID,
			"a private key, expected the certificate or public key only");
	if (!label)
		return read_der(a, bytes, n, ret, err);
	if (str_eq(label, "CERTIFICATE") || str_eq(label, "X509 CERTIFICATE") ||
		str_eq(label, "TRUSTED CERTIFICATE"))
		return read_pem(a, bytes, n, ret, err);
	if (str_eq(label, "PUBLIC KEY"))
		return read_public(a, bytes, n, ret, err);
	return err_set(err, ERR_INVALID,
		"a PEM block \"%.32s\", expected CERTIFICATE or PUBLIC KEY", label);
}

bool cert_read(struct arena *a, const void *bytes, size_t n, struct cert *ret, struct err *err)
{
	struct cert c = { 0 };
	bool ok;

	if (n == 0)
		return err_set(err, ERR_INVALID, "empty, expected a certificate or public key");
	if (n > MAX_BYTES)
		return err_set(err, ERR_LIMIT, "%zu bytes, the limit is %d", n, MAX_BYTES);
	ok = read_any(a, bytes, n, &c, err);
	ERR_clear_error();
	if (ok)
		*ret = c;
	return ok;
}

static bool host_is_external(const char *host)
{
	return strchr(host, '.') && !host[strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789.-")] &&
	       !str_ends(host, ".svc") && !str_ends(host, ".cluster.local");
}

static const char *external_host_find(struct arena *a, const X509 *x)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(x, NID_subject_alt_name, NULL, NULL);
	const char *found = NULL;

	for (int i = 0; !found && i < sk_GENERAL_NAME_num(names); i++) {
		int type;
		const ASN1_STRING *value =
			GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);
		const char *host;

		if (type != GEN_DNS || ASN1_STRING_length(value) > MAX_HOST)
			continue;
		host = str_lower(a, arena_dupn(a, (const char *)ASN1_STRING_get0_data(value),
					    (size_t)ASN1_STRING_length(value)));
		if (host_is_external(host))
			found = host;
	}
	GENERAL_NAMES_free(names);
	return found;
}

const char *cert_host_find(struct arena *a, const char *pem, const char *addresses)
{
	if (!pem || str_empty(addresses))
		return NULL;
	AUTO(bio_auto) BIO *in = BIO_new_mem_buf(pem, -1);
	AUTO(x509_auto) X509 *x = in ? PEM_read_bio_X509(in, NULL, NULL, NULL) : NULL;
	const char *address = arena_dupn(a, addresses, strcspn(addresses, ","));
	const char *host = NULL;

	if (x && X509_check_ip_asc(x, address, 0) != 1 &&
		X509_check_host(x, address, 0, HOST_CHECK_FLAGS, NULL) != 1)
		host = external_host_find(a, x);
	ERR_clear_error();
	return host;
}

bool cert_is_for_host(const char *pem, const char *host)
{
	AUTO(bio_auto) BIO *in = BIO_new_mem_buf(pem, -1);
	AUTO(x509_auto) X509 *x = in ? PEM_read_bio_X509(in, NULL, NULL, NULL) : NULL;
	const bool matches = x && X509_check_host(x, host, 0, HOST_CHECK_FLAGS, NULL) == 1;

	ERR_clear_error();
	return matches;
}

bool der_has_public_key(const void *bytes, size_t n)
{
	const unsigned char *as_cert = bytes, *as_key = bytes, *as_rsa = bytes;
	X509 *cert = d2i_X509(NULL, &as_cert, (long)n);
	EVP_PKEY *key = d2i_PUBKEY(NULL, &as_key, (long)n);
	EVP_PKEY *rsa = d2i_PublicKey(EVP_PKEY_RSA, NULL, &as_rsa, (long)n); /* PKCS #1 */
	const bool found = cert || key || rsa;

	X509_free(cert);
	EVP_PKEY_free(key);
	EVP_PKEY_free(rsa);
	ERR_clear_error();
	return found;
}
