#include "portal/mail/settings.h"

#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/http/url.h"
#include "portal/core/email.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/settings.h"

static struct vec addresses_split(struct arena *a, const char *text)
{
	char *rest = arena_dup(a, text);
	struct vec all = { .n = 0 };
	char *address;

	while ((address = strsep(&rest, ", \t\r\n")))
		if (*address)
			vec_add(a, &all, address);
	return all;
}

/* Returns an error message for the first invalid setting, or NULL if all are valid. */
static const char *entries_check(struct arena *a, const struct mail_settings *s, const char *tls)
{
	if (strchr(s->server, '@'))
		return "server contains credentials: put them into the Secret that secretName names";
	if (!str_starts(s->server, "smtp://") && !str_starts(s->server, "smtps://"))
		return arena_printf(a,
			"server is \"%.100s\": use smtp://host:587 or smtps://host:465", s->server);
	if (!email_is_valid(s->from))
		return arena_printf(a,
			"from is \"%.100s\": use an address such as apis@example.com",
			s->from ? s->from : "");
	if (tls && !s->without_tls && !str_eq(tls, "required"))
		return arena_printf(a, "tls is \"%.100s\": use required or none", tls);
	vec_foreach (const char *, address, &s->requests_to)
		if (!email_is_valid(address))
			return arena_printf(a,
				"requestsTo has \"%.100s\": write one address on each line",
				address);
	return NULL;
}

/* Appends the portal's host to the server's URL, because libcurl sends the URL's path as the EHLO
 * domain. Without a path, libcurl sends the pod's name, which strict servers refuse (RFC 5321,
 * 4.1.4). An IPv4 address is enclosed in percent-encoded brackets. */
static const char *server_with_domain(const struct txn *t, const char *server)
{
	const char *path = strchrnul(strstr(server, "//") + 2, '/');
	struct url url;

	if (!url_parse(t->arena, t->portal->url, &url) || *url.host == '[' || strlen(path) > 1)
		return server;
	return arena_printf(t->arena,
		url.host[strspn(url.host, "0123456789.")] ? "%.*s/%s" : "%.*s/%%5B%s%%5D",
		(int)(path - server), server, url.host);
}

static bool credentials_get(struct txn *t, const char *name, struct mail_settings *s)
{
	const struct json *secret = NULL;

	if (name_is_subdomain(name) && !settings_get(t, KIND_SECRET, name, &secret))
		return false;
	s->user = settings_line(t->arena, secret, "username");
	s->password = settings_line(t->arena, secret, "password");
	if (s->without_tls)
		s->error =
			"tls is \"none\", so the password would be sent unencrypted: remove tls or secretName";
	else if (!s->user || !s->password)
		s->error = arena_printf(t->arena,
			"secretName is \"%.100s\": create that Secret in the portal's namespace, with the keys username and password",
			name);
	return true;
}

bool mail_settings_get(struct txn *t, struct mail_settings *ret)
{
	struct arena *a = t->arena;
	const struct json *entries;
	const char *secret;
	const char *tls;

	if (!settings_get(t, KIND_CONFIG_MAP, MAIL_SETTINGS, &entries))
		return false;
	tls = settings_line(a, entries, "tls");
	secret = settings_line(a, entries, "secretName");
	*ret = (struct mail_settings){ .server = settings_line(a, entries, "server"),
		.from = settings_line(a, entries, "from"),
		.without_tls = str_eq(tls, "none"),
		.ca = data_entry(a, entries, "ca.crt", NULL),
		.requests_to = addresses_split(a, data_entry(a, entries, "requestsTo", NULL)) };
	if (ret->server)
		ret->error = entries_check(a, ret, tls);
	else if (entries)
		ret->error = "server is missing: use smtp://host:587, or delete the ConfigMap";
	if (ret->server && !ret->error)
		ret->server = server_with_domain(t, ret->server);
	return !secret || ret->error || credentials_get(t, secret, ret);
}
