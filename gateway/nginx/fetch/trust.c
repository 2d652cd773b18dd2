/* Verifies the TLS certificates of the servers that the gateway calls. The store of trusted CAs is
 * reference-counted, so that revisions (loaded versions of the configuration) can share it. A key
 * manager, the OAuth server that checks opaque tokens, may be verified by pinned public keys
 * instead. */
#include "gateway/nginx/fetch/trust.h"

#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/nginx/context.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/fetch/authorities.h"
#include "gateway/nginx/fetch/lookup.h"
#include "lib/base/str.h"

struct trust {
	X509_STORE *store;
	ngx_ssl_t tls; /* for the gateway's own connections */
	size_t n_users;
};

X509_STORE *trust_default_store(const struct apim *m)
{
	const struct apim *current = m == m->root ? m->member->current : NULL;
	const struct trust *t = (current ? current : m)->features[FEATURE_TRUST];

	return t ? t->store : NULL;
}

ngx_ssl_t *trust_client_context(const struct apim *m)
{
	struct trust *t = m->features[FEATURE_TRUST];

	return t ? &t->tls : NULL;
}

static bool store_add(X509_STORE *store, const char *pem)
{
	BIO *in = BIO_new_mem_buf(pem, -1);
	bool ok = in != NULL;
	X509 *x;

	while (ok && (x = PEM_read_bio_X509(in, NULL, NULL, NULL))) {
		ok = X509_STORE_add_cert(store, x) == 1;
		X509_free(x);
	}
	BIO_free(in);
	ERR_clear_error();
	return ok;
}

X509_STORE *trust_store_new(const char *pem)
{
	X509_STORE *store = X509_STORE_new();

	/* PARTIAL_CHAIN allows a trusted certificate that is not a root CA. */
	if (store && store_add(store, pem) &&
		sk_X509_OBJECT_num(X509_STORE_get0_objects(store)) > 0 &&
		X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN) == 1)
		return store;
	X509_STORE_free(store);
	return NULL;
}

static bool certificate_matches_host(X509 *certificate, const char *host)
{
	return X509_check_ip_asc(certificate, host, 0) == 1 ||
	       X509_check_host(certificate, host, 0, 0, NULL) == 1;
}

static bool certificate_is_in_date(const X509 *certificate)
{
	return X509_cmp_current_time(X509_get0_notBefore(certificate)) < 0 &&
	       X509_cmp_current_time(X509_get0_notAfter(certificate)) > 0;
}

bool trust_is_by_key(X509 *certificate, const char *host, EVP_PKEY *const *keys, size_t n_keys)
{
	EVP_PKEY *key = X509_get0_pubkey(certificate);
	bool is_trusted = false;

	/* Trust a certificate that contains a pinned key. A certificate that is only signed by a
	 * pinned key must also match the host and be within its validity period. */
	for (size_t i = 0; i < n_keys && !is_trusted; i++)
		is_trusted = EVP_PKEY_eq(key, keys[i]) == 1 ||
			     (X509_verify(certificate, keys[i]) == 1 &&
				     certificate_matches_host(certificate, host) &&
				     certificate_is_in_date(certificate));
	ERR_clear_error();
	return is_trusted;
}

static void trust_release(void *trust)
{
	struct trust *t = trust;

	if (--t->n_users > 0)
		return;
	X509_STORE_free(t->store);
	if (t->tls.ctx)
		ngx_ssl_cleanup_ctx(&t->tls);
	free(t);
}

static void trust_use(struct apim *m, struct trust *t)
{
	t->n_users++;
	m->features[FEATURE_TRUST] = t;
	arena_defer(m->arena, trust_release, t);
}

/* Adds the CAs of nginx.conf. Parsing the public ones would stall a worker, so they come from the
 * root's store if that has no others. */
static bool pod_authorities_add(const struct apim *m, X509_STORE *store, struct err *err)
{
	const struct trust *of_root = m->root->features[FEATURE_TRUST];
	const ngx_str_t *files = m->trust_files->elts;

	if (m != m->root && of_root && m->root->contract->trust.n == 0) {
		authorities_inherit(store, of_root->store);
		return true;
	}
	for (ngx_uint_t i = 0; i < m->trust_files->nelts; i++)
		if (!authorities_add(store, BIO_new_file((const char *)files[i].data, "r")))
			return err_set(err, ERR_INVALID,
				"apim_trust \"%s\": contains no valid PEM certificate",
				(const char *)files[i].data);
	return true;
}

/* Gives m a new store with the CAs of nginx.conf and of its contract. */
static bool trust_make(struct apim *m, ngx_log_t *log, struct err *err)
{
	struct trust *t = calloc(1, sizeof(*t));

	if (!t)
		abort();
	trust_use(m, t);
	t->store = authorities_new();
	t->tls.log = log;
	if (ngx_ssl_create(&t->tls, NGX_SSL_TLSv1_2 | NGX_SSL_TLSv1_3, NULL) != NGX_OK)
		return err_set(err, ERR_UNAVAILABLE, "cannot initialize TLS");
	if (!pod_authorities_add(m, t->store, err))
		return false;
	for (size_t i = 0; i < m->contract->trust.n; i++)
		if (!authorities_add(t->store, BIO_new_mem_buf(m->contract->trust.at[i], -1)))
			return err_set(
				err, ERR_INVALID, "trust[%zu]: expected PEM certificates", i);
	return true;
}

static bool contract_uses_tls(const struct contract *c)
{
	bool uses_tls = false;

	for (size_t i = 0; i < c->n_targets; i++)
		uses_tls |= c->targets[i].tls;
	for (size_t i = 0; i < c->n_schemes; i++)
		uses_tls |= c->schemes[i].key_manager.tls;
	for (size_t i = 0; i < c->n_apis; i++)
		for (size_t k = 0; api_service(&c->apis[i], k); k++)
			uses_tls |= api_service(&c->apis[i], k)->target.tls;
	/* An issuer with an http URL may still publish its keys at an https URL. */
	for (size_t i = 0; i < c->n_issuers; i++)
		uses_tls |= c->issuers[i].uses_discovery ||
			    span_starts_nocase(span_of(c->issuers[i].jwks_url), "https:");
	return uses_tls;
}

bool trust_require(ngx_conf_t *cf, struct apim *m)
{
	struct err err;

	if (feature_is_on(m, FEATURE_TRUST) || trust_make(m, cf->log, &err))
		return true;
	ngx_conf_log_error(NGX_LOG_EMERG, cf, 0, "%s", err.msg);
	return false;
}

bool trust_configure(ngx_conf_t *cf, struct apim *m)
{
	const bool may_use_tls = contract_uses_tls(m->contract) || apim_is_shared(m);

	return !may_use_tls || trust_require(cf, m);
}

static bool words_eq(const struct contract_words *x, const struct contract_words *y)
{
	if (x->n != y->n)
		return false;
	for (size_t i = 0; i < x->n; i++)
		if (!str_eq(x->at[i], y->at[i]))
			return false;
	return true;
}

bool trust_load(struct apim *m, struct err *err)
{
	/* If the root has CAs, a revision needs them even without TLS servers of its own: features
	 * that called trust_require use the store of the current revision. */
	if (!contract_uses_tls(m->contract) && !feature_is_on(m->root, FEATURE_TRUST))
		return true;
	/* Share the store of any loaded revision that trusts the same certificates. */
	for (const struct apim *other = m->root; other; other = other->next)
		if (feature_is_on(other, FEATURE_TRUST) &&
			words_eq(&other->contract->trust, &m->contract->trust)) {
			trust_use(m, other->features[FEATURE_TRUST]);
			return true;
		}
	return trust_make(m, ngx_cycle->log, err);
}

/* Returns the credentials of the target's key manager, or NULL if they are not loaded yet. */
static const struct credential_set *credentials_of(
	const struct apim *m, const struct contract_target *t)
{
	const struct credentials *all = credential_files_get(m);
	const size_t i = (size_t)(t->key_manager - m->contract->schemes);

	return all && all->sets[i].is_loaded ? &all->sets[i] : NULL;
}

/* An OpenSSL verify callback that checks the certificate against pinned keys instead of CAs. */
static int pinned_keys_verify(int preverified, X509_STORE_CTX *chain)
{
	SSL *ssl = X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx());
	const ngx_connection_t *c = ngx_ssl_get_connection(ssl);
	const struct ctx *ctx = ctx_get(c->data);
	const struct credential_set *set = credentials_of(apim_of(c->data), ctx->target);
	const char *host = host_without_brackets(ctx->arena, ctx->target->host);

	(void)preverified;
	if (!set || !trust_is_by_key(X509_STORE_CTX_get0_cert(chain), host, set->keys, set->n_keys))
		return 0;
	X509_STORE_CTX_set_error(chain, X509_V_OK);
	return 1;
}

bool trust_expect_name(SSL *ssl, const char *host)
{
	return X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), host) == 1 ||
	       SSL_set1_host(ssl, host) == 1;
}

bool trust_expect_target(
	const struct apim *m, SSL *ssl, const struct contract_target *t, const char *host)
{
	const struct credential_set *set = t->key_manager ? credentials_of(m, t) : NULL;

	if (!trust_default_store(m) || SSL_set1_verify_cert_store(ssl, trust_default_store(m)) != 1)
		return false;
	SSL_set_verify(ssl, SSL_VERIFY_PEER, set && set->n_keys > 0 ? pinned_keys_verify : NULL);
	/* A key manager is refused until its credentials are loaded. If they pin keys, the callback
	 * does all checks. Otherwise the host name must match, even if verify_hostname is off. */
	if (t->key_manager)
		return set && (set->n_keys > 0 || trust_expect_name(ssl, host));
	/* Allow a trusted certificate that is not a root CA. */
	(void)X509_VERIFY_PARAM_set_flags(SSL_get0_param(ssl), X509_V_FLAG_PARTIAL_CHAIN);
	return !m->contract->verify_hostname || trust_expect_name(ssl, host);
}
