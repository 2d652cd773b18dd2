#include "gateway/core/http/https_proxy.h"

#include "gateway/core/http/pair.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

const struct https_proxy *https_proxy_parse(struct arena *a, const char *url, const char *no_proxy)
{
	struct span user = span_of("");
	struct https_proxy *p;
	struct err ignored;
	const char *at;

	if (!url || !*url)
		return NULL;
	p = arena_alloc(a, sizeof(*p));
	p->no_proxy = arena_printf(
		a, "localhost,127.0.0.1,[::1],svc,cluster.local,%s", span_of(no_proxy).at);
	if (span_starts_nocase(span_of(url), "http://"))
		url += strlen("http://");
	at = strrchr(url, '@');
	/* Refuse a scheme other than http, badly escaped credentials and an invalid host. The
	 * message omits the URL, which may contain a password. */
	if (strstr(url, "://") ||
		(at && !text_unescape(a, (struct span){ url, (size_t)(at - url) }, ESCAPING_PATH,
			       &user)) ||
		!contract_target_parse(
			a, arena_printf(a, "http://%s", at ? at + 1 : url), &p->target, &ignored))
		p->error =
			"https_proxy is not valid; use http://HOST:PORT or http://USER:PASSWORD@HOST:PORT";
	p->login = at ? arena_printf(a, "Proxy-Authorization: Basic %s\r\n",
				base64_encode(a, user.at, user.n))
		      : "";
	return p;
}

/* Returns whether the name is the domain itself or one of its subdomains. */
static bool name_is_within(const char *name, struct span domain)
{
	for (const char *dot; !span_is_nocase(domain, name); name = dot + 1) {
		dot = strchr(name, '.');
		if (!dot)
			return false;
	}
	return domain.n > 0;
}

bool https_proxy_applies(const struct https_proxy *p, const struct contract_target *to)
{
	/* A host without a dot or a colon is a name inside the cluster. */
	if (!p || !to->tls || !strpbrk(to->host, ".:"))
		return false;
	for (struct span list = span_of(p->no_proxy), entry; span_next(&list, ',', &entry);) {
		if (span_is(entry, "*"))
			return false;
		while (entry.n > 0 && (*entry.at == '*' || *entry.at == '.'))
			entry = span_from(entry, 1);
		if (name_is_within(to->host, entry) || name_is_within(to->authority, entry))
			return false;
	}
	return true;
}
