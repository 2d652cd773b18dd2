#include "gateway/core/contract/endpoint.h"

#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/format.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* ---- targets ---- */

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

static const char **all_urls(struct arena *a, const struct contract *c, size_t *ret_n)
{
	const char **urls;
	size_t most = 0;
	size_t unique = 0;
	size_t n = 0;

	for (size_t i = 0; i < c->n_endpoints; i++)
		most += c->endpoints[i].n_urls;
	urls = arena_alloc(a, (most + 1) * sizeof(*urls));
	for (size_t i = 0; i < c->n_endpoints; i++)
		for (size_t k = 0; !c->endpoints[i].key_manager && k < c->endpoints[i].n_urls; k++)
			urls[n++] = c->endpoints[i].urls[k];
	if (n > 1)
		qsort(urls, n, sizeof(*urls), by_text);
	for (size_t i = 0; i < n; i++)
		if (unique == 0 || !str_eq(urls[unique - 1], urls[i]))
			urls[unique++] = urls[i];
	*ret_n = unique;
	return urls;
}

/* A target of its own, though a backend had the same URL: its connections are checked otherwise. */
static bool add_key_manager(
	struct arena *a, struct contract *c, struct contract_endpoint *e, struct err *err)
{
	struct contract_target *t = &c->targets[c->n_targets];

	if (!contract_target_parse(a, e->urls[0], t, err))
		return false;
	t->key_manager = e->key_manager;
	e->targets[0] = c->n_targets++;
	return true;
}

/* From the endpoints' URLs, which were checked. */
bool endpoints_link(struct arena *a, struct contract *c, struct err *err)
{
	size_t n;
	const char **urls = all_urls(a, c, &n);

	c->targets = arena_alloc(a, (n + 2) * sizeof(*c->targets));
	for (c->n_targets = 0; c->n_targets < n; c->n_targets++)
		if (!contract_target_parse(a, urls[c->n_targets], &c->targets[c->n_targets], err))
			return false;
	for (size_t i = 0; i < c->n_endpoints; i++) {
		struct contract_endpoint *e = &c->endpoints[i];

		e->targets = arena_alloc(a, e->n_urls * sizeof(*e->targets));
		if (e->key_manager && !add_key_manager(a, c, e, err))
			return false;
		for (size_t k = 0; !e->key_manager && k < e->n_urls; k++) {
			const char **at = bsearch(&e->urls[k], urls, n, sizeof(*urls), by_text);

			e->targets[k] = (size_t)(at - urls);
		}
	}
	return true;
}

bool contract_codes_have(const struct contract_codes *codes, unsigned int status)
{
	for (size_t i = 0; i < codes->n; i++)
		if (codes->at[i] == status)
			return true;
	return false;
}

bool endpoint_url_is_drained(const struct contract_endpoint *e, size_t url)
{
	for (size_t i = 0; i < e->n_whens; i++)
		if (e->whens[i].url == url)
			return false;
	return !endpoint_url_has_share(e, url);
}

/* ---- in the contract's file ---- */

bool breaker_finish(struct loader *l, void *object)
{
	const struct contract_breaker *b = object;

	return (b->window_ms >= b->bucket_ms &&
		       b->window_ms / b->bucket_ms <= CONTRACT_MAX_BUCKETS) ||
	       field_bad(l, "bucketMs", "1 to 100 buckets in a window");
}

static bool login_ok(struct loader *l, const char *key, const char *text, const char *refused)
{
	for (const char *c = text; c && *c; c++)
		if ((unsigned char)*c < ' ' || *c == 0x7f || strchr(refused, *c))
			return field_bad(l, key, "no control characters, no colon in a name");
	return true;
}

static bool weights_are_valid(const struct contract_endpoint *e)
{
	uint32_t sum = 0;

	for (size_t i = 0; i < e->n_weights; i++)
		sum += e->weights[i];
	return e->n_weights == e->n_urls && sum > 0 && !e->failover;
}

bool endpoint_finish(struct loader *l, void *object)
{
	struct contract_endpoint *e = object;
	struct contract_target parsed;

	e->n_urls = e->further_urls.n + 1;
	e->urls = arena_alloc(l->a, e->n_urls * sizeof(*e->urls));
	for (size_t i = 0; i < e->n_urls; i++) {
		e->urls[i] = i == 0 ? e->first_url : e->further_urls.at[i - 1];
		if (!contract_target_parse(l->tmp, e->urls[i], &parsed, l->err))
			return false;
	}
	if (e->key_manager && (e->key_manager->type != SCHEME_OAUTH || e->n_urls != 1))
		return field_bad(l, "scheme", "the number of a scheme of type oauth, and one URL");
	for (const struct contract_endpoint *x = l->c->endpoints; e->key_manager && x < e; x++)
		if (x->key_manager)
			return field_bad(l, "scheme", "one endpoint with it");
	if (e->n_weights > 0 && !weights_are_valid(e))
		return field_bad(l, "weights", "one for each URL, not all 0, and no failover");
	for (size_t i = 0; i < e->n_whens; i++)
		if (e->whens[i].url >= e->n_urls)
			return field_bad(l, "when", "the numbers of existing URLs");
	if (e->password && !e->username)
		return field_bad(l, "username", "a text");
	return login_ok(l, "username", e->username, ":") &&
	       login_ok(l, "password", e->password, "");
}

struct json *endpoint_json(struct arena *a, const struct contract_endpoint *e)
{
	return form_write(a, NULL, &endpoint_form, e);
}

/* ---- logins ---- */

char *login_variable(struct arena *a, size_t number, const char *entry)
{
	return arena_printf(a, LOGIN_VARIABLE "%zu_%s", number, entry);
}

static const char *without_line_break(struct arena *a, const char *text)
{
	size_t n = text ? strlen(text) : 0;

	while (n > 0 && strchr("\r\n", text[n - 1]))
		n--;
	return n > 0 ? arena_dupn(a, text, n) : NULL;
}

static bool read_backends(struct arena *a, const char *text, struct vec *ret)
{
	static const char between[] = ", \r\n";
	struct err ignored;

	for (text += strspn(text, between); *text; text += strspn(text, between)) {
		const char *url = arena_dupn(a, text, strcspn(text, between));
		struct contract_target *t = arena_alloc(a, sizeof(*t));

		if (!contract_target_parse(a, url, t, &ignored) || *t->path)
			return false;
		vec_add(a, ret, t);
		text += strlen(url);
	}
	return ret->n > 0;
}

bool login_read(struct arena *a, const char *backends, const char *username, const char *password,
	struct login *ret, struct err *err)
{
	struct loader l = { .a = a, .err = err };

	*ret = (struct login){ .username = without_line_break(a, username),
		.password = without_line_break(a, password) };
	if (!backends || !read_backends(a, backends, &ret->backends))
		return field_bad(&l, "backends",
			"URLs without a path, such as https://orders.example:8443, between commas");
	if (!ret->username || !ret->password)
		return field_bad(&l, ret->username ? "password" : "username", "a text");
	return login_ok(&l, "username", ret->username, ":") &&
	       login_ok(&l, "password", ret->password, "");
}

static bool login_lists(const struct login *l, const struct contract_target *t)
{
	vec_foreach (const struct contract_target *, b, &l->backends)
		if (b->tls == t->tls && b->port == t->port && str_eq_nocase(b->host, t->host))
			return true;
	return false;
}

bool login_is_for(struct arena *a, const struct login *l, const struct contract_endpoint *e)
{
	struct contract_target t;
	struct err ignored;

	for (size_t i = 0; i < e->n_urls; i++)
		if (!contract_target_parse(a, e->urls[i], &t, &ignored) || !login_lists(l, &t))
			return false;
	return !e->key_manager;
}

/* ---- the environment ---- */

/* "my-shop_prod_endpoint_0", or the same without what shells refuse: "my_shop_prod_endpoint_0". */
static const char *looked_up(struct arena *a, const struct environment *env, const char *name,
	const char *what, const char **ret_variable)
{
	char *variable = arena_printf(a, "%s_%s", name, what);
	const char *value = env->get(env->self, variable);

	*ret_variable = variable;
	if (value || !strpbrk(variable, "-."))
		return value;
	*ret_variable = endpoint_variable_for_shells(a, variable);
	return env->get(env->self, *ret_variable);
}

char *endpoint_variable_for_shells(struct arena *a, const char *variable)
{
	char *ret = arena_dup(a, variable);

	for (char *c = ret; *c; c++)
		if (*c == '-' || *c == '.')
			*c = '_';
	return ret;
}

const char *endpoint_variable_expected(struct arena *a, const char *variable, const char *text)
{
	struct contract_target parsed;
	struct err ignored;
	struct loader l = { .a = a, .err = &ignored };

	if (str_ends(variable, "_basic_password"))
		return login_ok(&l, variable, text, "") ? NULL : "no control characters";
	if (str_ends(variable, "_basic_username"))
		return login_ok(&l, variable, text, ":") ? NULL
							 : "no control characters and no \":\"";
	return contract_target_parse(a, text, &parsed, &ignored)
		       ? NULL
		       : "a URL that begins with http:// or https://";
}

static bool override_urls(struct arena *a, struct contract_endpoint *e,
	const struct environment *env, struct err *err)
{
	for (size_t i = 0; i < e->n_urls; i++) {
		const char *what = arena_printf(a, "endpoint_%zu", i);
		const char *variable;
		const char *url = looked_up(a, env, e->name, what, &variable);
		struct contract_target parsed;

		if (!url)
			continue;
		if (!contract_target_parse(a, url, &parsed, err))
			return err_wrap(err, "%s", variable);
		e->urls[i] = arena_dup(a, url);
	}
	return true;
}

static bool override_login(struct arena *a, struct contract_endpoint *e,
	const struct environment *env, struct err *err)
{
	const char *user_from;
	const char *password_from;
	const char *user = looked_up(a, env, e->name, "basic_username", &user_from);
	const char *password = looked_up(a, env, e->name, "basic_password", &password_from);
	struct loader l = { .a = a, .err = err };

	if (user && !login_ok(&l, user_from, user, ":"))
		return false;
	if (password && !login_ok(&l, password_from, password, ""))
		return false;
	if (user)
		e->username = arena_dup(a, user);
	if (password)
		e->password = arena_dup(a, password);
	return true;
}

/* Call it after the URLs are final. */
static bool give_logins(
	struct arena *a, struct contract *c, const struct environment *env, struct err *err)
{
	for (size_t n = 0;; n++) {
		const char *backends = env->get(env->self, login_variable(a, n, "backends"));
		struct login l;

		if (!backends)
			return true;
		if (!login_read(a, backends, env->get(env->self, login_variable(a, n, "username")),
			    env->get(env->self, login_variable(a, n, "password")), &l, err))
			return err_wrap(err, "%s", login_variable(a, n, "*"));
		for (size_t i = 0; i < c->n_endpoints; i++)
			if (login_is_for(a, &l, &c->endpoints[i])) {
				c->endpoints[i].username = l.username;
				c->endpoints[i].password = l.password;
			}
	}
}

static bool read_key_limit(struct contract *c, const struct environment *env, struct err *err)
{
	static const char variable[] = "GATEWAY_API_KEY_MAX_SECONDS";
	const char *text = env->get(env->self, variable);

	if (str_empty(text))
		return true;
	if (!setting_check(variable, text, err))
		return false;
	c->api_key_max_s = strtoll(text, NULL, 10);
	return true;
}

static const char *object_served(struct arena *a, const struct environment *env)
{
	const char *ns = env->get(env->self, "API_NAMESPACE");
	const char *name = env->get(env->self, "API_NAME");

	return str_empty(ns) || str_empty(name) ? NULL : arena_printf(a, "%s/%s", ns, name);
}

bool contract_override(
	struct arena *a, struct contract *c, const struct environment *env, struct err *err)
{
	c->object = object_served(a, env);
	for (size_t i = 0; i < c->n_endpoints; i++) {
		struct contract_endpoint *e = &c->endpoints[i];

		if (!str_empty(e->name) &&
			(!override_urls(a, e, env, err) || !override_login(a, e, env, err)))
			return false;
	}
	return give_logins(a, c, env, err) && read_key_limit(c, env, err) &&
	       endpoints_link(a, c, err);
}
