#include "cli/gateway-local/backends.h"

#include <stdio.h>
#include <string.h>

#include "gateway/core/contract/login.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

/* Matches a backend's host. "orders" also matches orders.shop and orders.shop.svc.cluster.local. */
static bool target_has_name(struct arena *a, const struct contract_target *t, const char *name)
{
	return !name || str_eq(name, t->host) || str_eq(name, t->authority) ||
	       str_starts(t->host, arena_printf(a, "%s.", name));
}

/* Redirects the endpoint's URLs whose host matches `name` to `to`, by adding the variables that
 * override them to env. Returns the number of redirected URLs. */
static size_t endpoint_redirect(struct arena *a, const struct contract *c,
	const struct contract_endpoint *e, const char *name, const struct contract_target *to,
	struct json *env)
{
	size_t n = 0;

	for (size_t i = 0; i < e->n_urls && !e->key_manager; i++) {
		const struct contract_target *from = &c->targets[e->targets[i]];

		if (!target_has_name(a, from, name))
			continue;
		json_set_str(a, env, arena_printf(a, "%s_endpoint_%zu", e->name, i),
			arena_printf(a, "%s://%s%s", to->tls ? "https" : "http", to->authority,
				*to->path ? to->path : from->path));
		n++;
	}
	return n;
}

/* Warns of each Secret that lists a redirected backend, but not its new address. */
static void logins_warn(struct arena *a, const struct contract *c, const char *name,
	const struct contract_target *to, const struct json *env)
{
	for (size_t n = 0; json_get(env, login_variable(a, n, "backends")); n++) {
		const char *entries[LOGIN_ENTRIES];
		bool was_listed = false;
		struct err ignored;
		struct login l;

		for (size_t i = 0; i < LOGIN_ENTRIES; i++)
			entries[i] = json_get_str(env, login_variable(a, n, login_entry_names[i]));
		if (!login_read(a, entries, &l, &ignored) || login_lists_url(a, &l, to->url))
			continue;
		for (size_t i = 0; i < c->n_targets; i++)
			was_listed |= target_has_name(a, &c->targets[i], name) &&
				      login_lists_url(a, &l, c->targets[i].url);
		if (was_listed)
			(void)fprintf(stderr,
				"gateway: warning: --backend: calls to %s go without the Secret of spec.backendSecrets[%zu]; add that backend to its entry backends\n",
				to->url, n);
	}
}

static const char *hosts_text(struct arena *a, const struct contract *c)
{
	const char *text = NULL;

	for (size_t i = 0; i < c->n_targets; i++)
		text = text ? arena_printf(a, "%s, %s", text, c->targets[i].authority)
			    : c->targets[i].authority;
	return text ? text : "none";
}

bool backends_redirect(struct arena *a, const struct vec *flags, const struct contract *c,
	struct json *env, struct err *err)
{
	vec_foreach (const char *, flag, flags) {
		const size_t n = strcspn(flag, "=/");
		const char *name = flag[n] == '=' ? arena_dupn(a, flag, n) : NULL;
		struct contract_target to;
		size_t replaced = 0;

		if (!contract_target_parse(a, name ? flag + n + 1 : flag, &to, err))
			return err_set(err, ERR_INVALID,
				"--backend %.200s: expected a URL such as http://localhost:8000, or HOST=URL",
				flag);
		for (size_t i = 0; i < c->n_endpoints; i++)
			replaced += endpoint_redirect(a, c, &c->endpoints[i], name, &to, env);
		if (name && replaced == 0)
			return err_set(err, ERR_INVALID,
				"--backend %.100s: no backend has that host; the backends are: %.300s",
				flag, hosts_text(a, c));
		logins_warn(a, c, name, &to, env);
	}
	return true;
}
