#include "gateway/nginx/fetch/resolv.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/span.h"

static const char blank[] = " \t\r";

/* The next word of a line; *at moves behind it. NULL at the end of the line or at a comment. */
static char *word(struct arena *a, const char **at)
{
	const char *from = *at + strspn(*at, blank);
	size_t n = strcspn(from, " \t\r\n#;");

	*at = from + n;
	return n > 0 ? arena_dupn(a, from, n) : NULL;
}

static const char *next_line(const char *at)
{
	at += strcspn(at, "\n");
	return *at == '\n' ? at + 1 : at;
}

static void read_search(struct arena *a, const char *at, struct resolv *r)
{
	const char *domain;

	r->n_search = 0;
	while (r->n_search < RESOLV_MAX_SEARCH && (domain = word(a, &at))) {
		size_t n = strlen(domain);

		while (n > 0 && domain[n - 1] == '.')
			n--;
		if (n > 0)
			r->search[r->n_search++] = arena_dupn(a, domain, n);
	}
}

static void read_options(struct arena *a, const char *at, struct resolv *r)
{
	const char *option;
	unsigned int n;

	while ((option = word(a, &at)))
		if (sscanf(option, "ndots:%2u", &n) == 1)
			r->ndots = n > 15 ? 15 : n;
}

void resolv_parse(struct arena *a, const char *text, struct resolv *ret)
{
	*ret = (struct resolv){ .ndots = 1 };
	for (const char *at = text; *at; at = next_line(at)) {
		const char *rest = at;
		const char *key = word(a, &rest);
		const char *server;

		if (!key)
			continue;
		if (strcmp(key, "search") == 0 || strcmp(key, "domain") == 0)
			read_search(a, rest, ret);
		else if (strcmp(key, "options") == 0)
			read_options(a, rest, ret);
		else if (strcmp(key, "nameserver") == 0 && ret->n_servers < RESOLV_MAX_SERVERS &&
			 (server = word(a, &rest)))
			ret->servers[ret->n_servers++] = server;
	}
}

/* Moves the first name of a Service to the front. Istio's name server answers for NAME.NAMESPACE
 * under the pod's own search domain, where the name would not be recognised as a Service. */
static void service_move_first(const struct resolv *r, const char **names)
{
	for (size_t i = 0; names[i]; i++) {
		const char *name = names[i];

		if (!resolv_name_is_service(r, name))
			continue;
		memmove(names + 1, names, i * sizeof(*names));
		names[0] = name;
		return;
	}
}

const char **resolv_candidates(struct arena *a, const struct resolv *r, const char *host)
{
	const char **names = arena_alloc(a, (r->n_search + 2) * sizeof(*names));
	size_t n = strlen(host);
	unsigned int dots = 0;
	size_t count = 0;

	if (n > 0 && host[n - 1] == '.') {
		names[0] = arena_dupn(a, host, n - 1);
		return names;
	}
	for (const char *p = host; *p; p++)
		dots += *p == '.';
	if (dots >= r->ndots)
		names[count++] = arena_dup(a, host);
	for (size_t i = 0; i < r->n_search; i++)
		names[count++] = arena_printf(a, "%s.%s", host, r->search[i]);
	if (dots < r->ndots)
		names[count++] = arena_dup(a, host);
	service_move_first(r, dots < r->ndots ? names : names + 1);
	return names;
}

static bool name_is_in_domain(const char *name, const char *domain)
{
	const size_t n = strlen(name), n_domain = strlen(domain);

	return n >= n_domain && strcasecmp(name + n - n_domain, domain) == 0 &&
	       (n == n_domain || name[n - n_domain - 1] == '.');
}

bool resolv_name_is_service(const struct resolv *r, const char *name)
{
	const char *first_dot = strchr(name, '.');
	const char *second_dot = first_dot ? strchr(first_dot + 1, '.') : NULL;
	const char *domain = second_dot ? second_dot + 1 : "";

	if (!span_is_nocase(span_before(span_of(domain), '.'), "svc"))
		return false;
	for (size_t i = 0; i < r->n_search; i++)
		if (name_is_in_domain(r->search[i], domain))
			return true;
	return !strchr(domain, '.') || name_is_in_domain(domain, "local");
}

const char **resolv_hosts(struct arena *a, const char *text, const char *host)
{
	enum {
		MOST = 8
	};
	const char **found = arena_alloc(a, (MOST + 1) * sizeof(*found));
	size_t n = 0;

	for (const char *at = text; *at && n < MOST; at = next_line(at)) {
		const char *rest = at;
		const char *address = word(a, &rest);
		const char *name;

		while (address && (name = word(a, &rest)))
			if (strcasecmp(name, host) == 0) {
				found[n++] = address;
				break;
			}
	}
	return found;
}

bool resolv_has_ipv6(struct arena *a, const char *text)
{
	for (const char *at = text; *at; at = next_line(at)) {
		const char *rest = at;
		const char *scope = NULL;

		for (int column = 0; column < 4; column++)
			scope = word(a, &rest);
		if (scope && strcmp(scope, "10") != 0 && strcmp(scope, "20") != 0)
			return true;
	}
	return false;
}

const char *resolv_read(struct arena *a, const char *path)
{
	struct err ignored;
	size_t n;
	const char *text = file_read(a, path, RESOLV_MAX_FILE, &n, &ignored);

	return text ? text : "";
}
