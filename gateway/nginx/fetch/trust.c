#include "gateway/nginx/fetch/trust.h"

#include "gateway/core/auth/credentials.h"
#include "gateway/nginx/auth/credential_files.h"
#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/auth/revocation_poll.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/request.h"
#include "gateway/nginx/telemetry/spans.h"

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

	/* A certificate that is trusted itself need not be an authority's. */
	if (store && store_add(store, pem) &&
		sk_X509_OBJECT_num(X509_STORE_get0_objects(store)) > 0 &&
		X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN) == 1)
		return store;
	X509_STORE_free(store);
	return NULL;
}

static bool names_host(X509 *certificate, const char *host)
{
	return X509_check_ip_asc(certificate, host, 0) == 1 ||
	       X509_check_host(certificate, host, 0, 0, NULL) == 1;
}

static bool is_current(const X509 *certificate)
{
	return X509_cmp_current_time(X509_get0_notBefore(certificate)) < 0 &&
	       X509_cmp_current_time(X509_get0_notAfter(certificate)) > 0;
}

bool trust_is_by_key(X509 *certificate, const char *host, EVP_PKEY *const *keys, size_t n_keys)
{
	EVP_PKEY *key = X509_get0_pubkey(certificate);

	for (size_t i = 0; i < n_keys; i++)
		if (EVP_PKEY_eq(key, keys[i]) == 1 ||
			(X509_verify(certificate, keys[i]) == 1 && names_host(certificate, host) &&
				is_current(certificate)))
			return true;
	return false;
}

static void free_trust(void *store)
{
	X509_STORE_free(store);
}

static bool make_tls(ngx_conf_t *cf, struct apim *m)
{
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, 0);

	m->tls.log = cf->log;
	if (!cleanup || ngx_ssl_create(&m->tls, NGX_SSL_TLSv1_2 | NGX_SSL_TLSv1_3, NULL) != NGX_OK)
		return false;
	cleanup->handler = ngx_ssl_cleanup_ctx;
	cleanup->data = &m->tls;
	return true;
}

bool trust_setup(ngx_conf_t *cf, struct apim *m)
{
	const ngx_str_t *files = m->trust_files->elts;
	ngx_pool_cleanup_t *cleanup = ngx_pool_cleanup_add(cf->pool, 0);
	bool is_needed = jwks_need_tls(m) || spans_need_tls(m) || live_needs_tls(m);

	for (size_t i = 0; i < m->contract->n_targets; i++)
		is_needed = is_needed || m->contract->targets[i].tls;
	for (size_t i = 0; i < m->contract->n_schemes; i++)
		is_needed = is_needed || m->contract->schemes[i].key_manager.tls;
	if (!is_needed)
		return true;
	m->trust = X509_STORE_new();
	if (!m->trust || !cleanup || !make_tls(cf, m))
		return false;
	cleanup->handler = free_trust;
	cleanup->data = m->trust;
	for (ngx_uint_t i = 0; i < m->trust_files->nelts; i++)
		if (X509_STORE_load_file(m->trust, (const char *)files[i].data) != 1) {
			ngx_conf_log_error(NGX_LOG_EMERG, cf, 0,
				"apim_trust \"%V\": contains no valid PEM certificate", &files[i]);
			ERR_clear_error();
			return false;
		}
	for (size_t i = 0; i < m->contract->trust.n; i++)
		if (!store_add(m->trust, m->contract->trust.at[i]))
			return false;
	return true;
}

/* NULL: the key manager's credentials are not loaded yet. */
static const struct credential_set *credentials_of(
	const struct apim *m, const struct contract_target *t)
{
	const struct credentials *all = watch_credentials(m);
	const size_t i = (size_t)(t->key_manager - m->contract->schemes);

	return all && all->sets[i].is_loaded ? &all->sets[i] : NULL;
}

/* Keys vouch instead of authorities. */
static int chain_is_by_key(int preverified, X509_STORE_CTX *chain)
{
	SSL *ssl = X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx());
	const ngx_connection_t *c = ngx_ssl_get_connection(ssl);
	const struct ctx *ctx = ctx_get(c->data);
	const struct credential_set *set = credentials_of(apim_of(c->data), ctx->target);

	(void)preverified;
	if (!set || !trust_is_by_key(X509_STORE_CTX_get0_cert(chain), upstream_host(ctx), set->keys,
			    set->n_keys))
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

	if (!m->trust || SSL_set1_verify_cert_store(ssl, m->trust) != 1)
		return false;
	SSL_set_verify(ssl, SSL_VERIFY_PEER, set && set->n_keys > 0 ? chain_is_by_key : NULL);
	if (t->key_manager)
		return set && (set->n_keys > 0 || trust_expect_name(ssl, host));
	/* A certificate that is trusted itself need not be an authority's. */
	(void)X509_VERIFY_PARAM_set_flags(SSL_get0_param(ssl), X509_V_FLAG_PARTIAL_CHAIN);
	return !m->contract->verify_hostname || trust_expect_name(ssl, host);
}
