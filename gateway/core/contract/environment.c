/* Applies environment variables to the contract, the gateway's compiled configuration. They
 * override the URLs and credentials of backends, describe the gateway's surroundings, and limit the
 * lifetime of API keys. */
#include <arpa/inet.h>

#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/login.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* Returns the value of an endpoint's variable, such as "my-shop_prod_endpoint_0". If that is not
 * set, it tries the spelling that shells accept, "my_shop_prod_endpoint_0". */
static const char *variable_lookup(struct arena *a, const struct environment *env, const char *name,
	const char *suffix, const char **ret_variable)
{
	char *variable = arena_printf(a, "%s_%s", name, suffix);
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

/* Validates the value of an endpoint's variable. Returns a description of what is expected, or NULL
 * if the value is valid. */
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
		const char *suffix = arena_printf(a, "endpoint_%zu", i);
		const char *variable;
		const char *url = variable_lookup(a, env, e->name, suffix, &variable);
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
	const char *user = variable_lookup(a, env, e->name, "basic_username", &user_from);
	const char *password = variable_lookup(a, env, e->name, "basic_password", &password_from);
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

static bool host_is_local(const char *host)
{
	struct in_addr address;

	if (inet_pton(AF_INET, host, &address) == 1)
		return ntohl(address.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
	return host[0] == '[' ? str_eq(host, "[::1]") : !strchr(host, '.');
}

static bool host_is_listed(const char *host, struct span list)
{
	for (struct span entry; span_next(&list, ',', &entry);)
		if (span_is(entry, "*") || span_is_nocase(entry, host))
			return true;
	return false;
}

static void targets_locate(struct contract *c, const struct environment *env)
{
	const struct span list = span_of(env->get(env->self, SETTING_ROUTED_BY_HOST));

	for (struct contract_target *t = c->targets; t < c->targets + c->n_targets; t++) {
		t->is_local = host_is_local(t->host);
		t->routes_by_host = host_is_listed(t->host, list);
	}
}

static const char *api_object_name(struct arena *a, const struct environment *env)
{
	const char *ns = env->get(env->self, "API_NAMESPACE");
	const char *name = env->get(env->self, "API_NAME");

	return str_empty(ns) || str_empty(name) ? NULL : arena_printf(a, "%s/%s", ns, name);
}

bool contract_override(
	struct arena *a, struct contract *c, const struct environment *env, struct err *err)
{
	c->object = api_object_name(a, env);
	for (size_t i = 0; i < c->n_endpoints; i++) {
		struct contract_endpoint *e = &c->endpoints[i];

		if (!str_empty(e->name) &&
			(!override_urls(a, e, env, err) || !override_login(a, e, env, err)))
			return false;
	}
	if (!read_key_limit(c, env, err) || !endpoints_link(a, c, err))
		return false;
	targets_locate(c, env);
	return logins_assign(a, c, env, err);
}
