#include "gateway/nginx/fetch/authorities.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "lib/base/arena.h"
#include "lib/base/vec.h"

struct encoded_ca {
	unsigned long subject_hash;
	bool is_in_store;
	int n_bytes;
	unsigned char *der;
};

struct authorities {
	struct arena *arena;
	struct vec all; /* struct encoded_ca * */
};

static void authorities_free(void *store UNUSED, void *authorities, CRYPTO_EX_DATA *data UNUSED,
	int index UNUSED, long number UNUSED, void *pointer UNUSED)
{
	if (authorities)
		arena_free(((struct authorities *)authorities)->arena);
}

/* Returns the index under which a store keeps its struct authorities. */
static int data_index(void)
{
	static int index = -1;

	if (index < 0)
		index = X509_STORE_get_ex_new_index(0, NULL, NULL, NULL, authorities_free);
	return index;
}

/* Equal names have equal hashes. A collision only parses a trusted CA earlier than necessary. */
static unsigned long name_hash(const X509_NAME *name)
{
	return X509_NAME_hash_ex(name, NULL, NULL, NULL);
}

/* Parses all CAs with this subject into the store. A CA that has changed its key has several. */
static void subject_load(const X509_STORE_CTX *chain, const X509_NAME *subject)
{
	X509_STORE *store = X509_STORE_CTX_get0_store(chain);
	const struct authorities *known = X509_STORE_get_ex_data(store, data_index());
	const unsigned long hash = name_hash(subject);

	vec_foreach (struct encoded_ca *, ca, &known->all) {
		const unsigned char *der = ca->der;
		X509 *certificate;

		if (ca->is_in_store || ca->subject_hash != hash)
			continue;
		certificate = d2i_X509_AUX(NULL, &der, ca->n_bytes);
		ca->is_in_store = certificate && X509_STORE_add_cert(store, certificate) == 1;
		X509_free(certificate);
	}
}

static int issuer_find(X509 **ret, X509_STORE_CTX *chain, X509 *certificate)
{
	subject_load(chain, X509_get_issuer_name(certificate));
	return X509_STORE_CTX_get1_issuer(ret, chain, certificate);
}

static STACK_OF(X509) * certificates_find(X509_STORE_CTX *chain, const X509_NAME *subject)
{
	subject_load(chain, subject);
	return X509_STORE_CTX_get1_certs(chain, subject);
}

X509_STORE *authorities_new(void)
{
	struct arena *a = arena_new();
	struct authorities *known = arena_alloc(a, sizeof(*known));
	X509_STORE *store = X509_STORE_new();

	known->arena = a;
	if (!store || X509_STORE_set_ex_data(store, data_index(), known) != 1)
		abort(); /* out of memory */
	X509_STORE_set_get_issuer(store, issuer_find);
	X509_STORE_set_lookup_certs(store, certificates_find);
	return store;
}

static void authority_add(struct authorities *known, const X509 *certificate)
{
	const int n_bytes = i2d_X509_AUX(certificate, NULL);
	struct encoded_ca *ca;
	unsigned char *der;

	if (n_bytes <= 0)
		abort(); /* out of memory */
	ca = arena_alloc(known->arena, sizeof(*ca));
	der = ca->der = arena_alloc(known->arena, (size_t)n_bytes);
	ca->n_bytes = i2d_X509_AUX(certificate, &der);
	ca->subject_hash = name_hash(X509_get_subject_name(certificate));
	vec_add(known->arena, &known->all, ca);
}

bool authorities_add(X509_STORE *store, BIO *pem)
{
	struct authorities *known = X509_STORE_get_ex_data(store, data_index());
	const size_t n_before = known->all.n;
	X509 *certificate;
	bool is_at_end;

	while (pem && (certificate = PEM_read_bio_X509_AUX(pem, NULL, NULL, NULL))) {
		authority_add(known, certificate);
		X509_free(certificate);
	}
	is_at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
	ERR_clear_error();
	BIO_free(pem);
	return is_at_end && known->all.n > n_before;
}

void authorities_inherit(X509_STORE *store, const X509_STORE *base)
{
	struct authorities *known = X509_STORE_get_ex_data(store, data_index());
	const struct authorities *inherited = X509_STORE_get_ex_data(base, data_index());

	vec_foreach (const struct encoded_ca *, from, &inherited->all) {
		struct encoded_ca *ca = arena_alloc(known->arena, sizeof(*ca));

		*ca = *from;
		ca->is_in_store = false;
		vec_add(known->arena, &known->all, ca);
	}
}
