/* Reads logins from the environment and assigns them to endpoints. A login is a set of credentials
 * that the gateway sends to backends: a password, a header or a client certificate. An endpoint is
 * a group of backend URLs. */
#include "gateway/core/contract/login.h"

#include "gateway/core/contract/finish.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/x509/pair.h"

enum {
	MAX_PEM = 64 * 1024, /* half of Linux's limit for one environment variable */
};

const char *const login_entry_names[LOGIN_ENTRIES] = { "backends", "username", "password", "header",
	"value", "tls.crt", "tls.key" };

char *login_variable(struct arena *a, size_t number, const char *entry_name)
{
	return endpoint_variable_for_shells(
		a, arena_printf(a, LOGIN_VARIABLE "%zu_%s", number, entry_name));
}

const char *login_basic_header(struct arena *a, const char *username, const char *password)
{
	const char *pair = arena_printf(a, "%s:%s", username, span_of(password).at);

	return arena_printf(a, "Basic %s", base64_encode(a, pair, strlen(pair)));
}

/* ---- reading ---- */

static const char *without_line_break(struct arena *a, const char *text)
{
	size_t n = text ? strlen(text) : 0;

	while (n > 0 && strchr("\r\n", text[n - 1]))
		n--;
	return n > 0 ? arena_dupn(a, text, n) : NULL;
}

static bool read_backends(struct arena *a, const char *text, struct vec *ret)
{
	static const char separators[] = ", \r\n";
	struct err ignored;

	for (text += strspn(text, separators); *text; text += strspn(text, separators)) {
		const char *url = arena_dupn(a, text, strcspn(text, separators));
		struct contract_target *t = arena_alloc(a, sizeof(*t));

		if (!contract_target_parse(a, url, t, &ignored) || *t->path)
			return false;
		vec_add(a, ret, t);
		text += strlen(url);
	}
	return ret->n > 0;
}

/* Checks that `first` and the entry after it are either both present or both absent. */
static bool pair_is_complete(const char *const *texts, enum login_entry first, struct err *err)
{
	const size_t second = (size_t)first + 1;
	const bool has_first = texts[first] != NULL;
	const bool has_second = texts[second] != NULL;
	const char *present = login_entry_names[has_first ? first : second];
	const char *missing = login_entry_names[has_first ? second : first];

	return has_first == has_second ||
	       err_set(err, ERR_INVALID, "%s: expected a text, because there is an entry %s",
		       missing, present);
}

static bool name_is_authorization(struct span name)
{
	return header_names_match(name, span_of("authorization"));
}

static bool header_check(const struct login *l, struct err *err)
{
	const bool is_authorization = name_is_authorization(span_of(l->header));
	const char *why = header_rule_value_error(l->value);

	if (!is_authorization && header_rule_name_error(l->header, HEADER_SET_IN_REQUEST))
		return err_set(err, ERR_INVALID,
			"header: expected a header name that the gateway does not reserve, such as Authorization or X-API-Key");
	if (is_authorization && l->username)
		return err_set(err, ERR_INVALID,
			"header: username and password are sent in Authorization, too; remove them, or header and value");
	return !why || err_set(err, ERR_INVALID, "value: %s", why);
}

static bool certificate_check(const struct login *l, struct err *err)
{
	vec_foreach (const struct contract_target *, t, &l->backends)
		if (!t->tls)
			return err_set(err, ERR_INVALID,
				"backends: expected only https URLs, because there is an entry tls.crt");
	if (strlen(l->certificate) > MAX_PEM || strlen(l->key) > MAX_PEM)
		return err_set(err, ERR_INVALID,
			"tls.crt and tls.key may each have %d bytes; remove certificates from the chain",
			MAX_PEM);
	return pair_is_valid(l->certificate, l->key, err) &&
	       (pair_chain_is_loadable(l->certificate, err) || err_wrap(err, "tls.crt"));
}

bool login_read(struct arena *a, const char *const entries[LOGIN_ENTRIES], struct login *ret,
	struct err *err)
{
	struct loader l = { .a = a, .err = err };
	const char *texts[LOGIN_ENTRIES];

	for (size_t i = 0; i < LOGIN_ENTRIES; i++)
		texts[i] = without_line_break(a, entries[i]);
	*ret = (struct login){ .username = texts[LOGIN_USERNAME],
		.password = texts[LOGIN_PASSWORD],
		.header = texts[LOGIN_HEADER],
		.value = texts[LOGIN_VALUE],
		.certificate = texts[LOGIN_CERTIFICATE],
		.key = texts[LOGIN_KEY] };
	if (!texts[LOGIN_BACKENDS] || !read_backends(a, texts[LOGIN_BACKENDS], &ret->backends))
		return field_bad(&l, "backends",
			"URLs without a path, such as https://orders.example:8443, between commas");
	if (!pair_is_complete(texts, LOGIN_USERNAME, err) ||
		!pair_is_complete(texts, LOGIN_HEADER, err) ||
		!pair_is_complete(texts, LOGIN_CERTIFICATE, err))
		return false;
	if (!ret->username && !ret->header && !ret->certificate)
		return err_set(err, ERR_INVALID,
			"username, header or tls.crt is missing; add username and password, header and value, or tls.crt and tls.key");
	if (ret->username)
		ret->basic = login_basic_header(a, ret->username, ret->password);
	/* Basic authentication ends the user name at a colon, so the name must have none. */
	return login_ok(&l, "username", ret->username, ":") &&
	       login_ok(&l, "password", ret->password, "") &&
	       (!ret->header || header_check(ret, err)) &&
	       (!ret->certificate || certificate_check(ret, err));
}

/* ---- endpoints ---- */

static bool login_lists_backend(const struct login *l, const struct contract_target *t)
{
	vec_foreach (const struct contract_target *, b, &l->backends)
		if (b->tls == t->tls && b->port == t->port && str_eq_nocase(b->host, t->host))
			return true;
	return false;
}

bool login_lists_url(struct arena *a, const struct login *l, const char *url)
{
	struct contract_target t;
	struct err ignored;

	return contract_target_parse(a, url, &t, &ignored) && login_lists_backend(l, &t);
}

size_t login_count_urls(struct arena *a, const struct login *l, const struct contract_endpoint *e)
{
	size_t n = 0;

	/* A key manager's endpoint is not a backend, even if it has the same address. */
	for (size_t i = 0; !e->key_manager && i < e->n_urls; i++)
		n += login_lists_url(a, l, e->urls[i]);
	return n;
}

bool login_sets_header(const struct login *l, struct span name)
{
	return (l->username && name_is_authorization(name)) ||
	       (l->header && header_names_match(span_of(l->header), name));
}

bool logins_overlap(const struct login *x, const struct login *y)
{
	return (x->certificate && y->certificate) ||
	       (x->username && login_sets_header(y, span_of("authorization"))) ||
	       (x->header && login_sets_header(y, span_of(x->header)));
}

const struct login *endpoint_find_login(
	const struct contract_endpoint *e, const struct contract_target *t, struct span name)
{
	const struct login *last = NULL;

	vec_foreach (const struct login *, l, &e->logins)
		if (login_sets_header(l, name) && login_lists_backend(l, t))
			last = l;
	return last;
}

bool endpoint_has_secret_header(const struct contract_endpoint *e, struct span name)
{
	vec_foreach (const struct login *, l, &e->logins)
		if (login_sets_header(l, name))
			return true;
	return false;
}

/* Adds the login to the endpoint. Its client certificate replaces an earlier one at the targets
 * that it lists. */
static void login_assign(
	struct arena *a, struct login *l, struct contract *c, struct contract_endpoint *e)
{
	vec_add(a, &e->logins, l);
	for (size_t i = 0; l->certificate && i < e->n_urls; i++)
		if (login_lists_backend(l, &c->targets[e->targets[i]]))
			c->targets[e->targets[i]].client = l;
}

bool logins_assign(
	struct arena *a, struct contract *c, const struct environment *env, struct err *err)
{
	for (size_t n = 0; env->get(env->self, login_variable(a, n, "backends")); n++) {
		struct login *l = arena_alloc(a, sizeof(*l));
		const char *entries[LOGIN_ENTRIES];

		for (size_t i = 0; i < LOGIN_ENTRIES; i++)
			entries[i] =
				env->get(env->self, login_variable(a, n, login_entry_names[i]));
		if (!login_read(a, entries, l, err))
			return err_wrap(err, "%s", login_variable(a, n, "*"));
		for (size_t i = 0; i < c->n_endpoints; i++)
			if (login_count_urls(a, l, &c->endpoints[i]) > 0)
				login_assign(a, l, c, &c->endpoints[i]);
	}
	return true;
}

/* ---- forwarding the client's token ---- */

bool api_forwards_tokens_of(const struct contract_api *api, const char *security)
{
	for (size_t i = 0; i < api->forwarded.n; i++)
		if (str_eq(api->forwarded.at[i], security))
			return true;
	return false;
}

static bool api_sends_tokens_to(const struct contract_api *api, size_t endpoint)
{
	for (size_t i = 0; i < api->n_paths; i++)
		for (size_t k = 0; k < api->paths[i].n_operations; k++) {
			const struct contract_operation *op = &api->paths[i].operations[k];

			if (operation_checks_credentials(op) && op->traffic->forwards_token &&
				!op->traffic->forwards_by_default &&
				(op->endpoint == endpoint || op->sandbox == endpoint))
				return true;
		}
	return false;
}

bool endpoint_needs_token(const struct contract *c, size_t endpoint)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		if (api->forwarded.n > 0 && api_sends_tokens_to(api, endpoint))
			return true;
	return false;
}
