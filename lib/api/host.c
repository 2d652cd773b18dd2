#include "lib/api/host.h"

#include <stdlib.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_LABEL_BYTES = 63,
	MAX_LIST_BYTES = MAX_HOSTS * 3 * (MAX_HOST_BYTES + 1),
};

/* ---- names ---- */

/* This is a table, because it is read for each character of each request's host. */
static bool character_is_normal(unsigned char c)
{
	__extension__ static const bool is_normal[256] = {
		['0' ... '9'] = true,
		['a' ... 'z'] = true,
		['-'] = true,
		['_'] = true,
	};

	return is_normal[c];
}

struct span host_fold(struct span name, char buffer[static MAX_HOST_BYTES])
{
	const size_t n = name.n > 0 && name.at[name.n - 1] == '.' ? name.n - 1 : name.n;

	if (n == 0 || n > MAX_HOST_BYTES)
		return span_of("");
	memcpy(buffer, name.at, n);
	for (size_t i = 0; i < n; i++) {
		const char c = buffer[i];

		if (character_is_normal((unsigned char)c))
			continue;
		if (c >= 'A' && c <= 'Z')
			buffer[i] = (char)(c - 'A' + 'a');
		else if (c != '.' || i == 0 || i == n - 1 || buffer[i - 1] == '.')
			return span_of("");
	}
	return (struct span){ buffer, n };
}

bool host_is_wildcard(const char *name)
{
	return str_starts(name, "*.");
}

/* A name whose last label is a number would be read as an IPv4 address. */
static bool labels_fit_dns(const char *name)
{
	struct span rest = span_of(name), label = rest;

	while (span_next(&rest, '.', &label))
		if (label.n > MAX_LABEL_BYTES)
			return false;
	return strspn(label.at, "0123456789") < label.n;
}

char *host_normalize(struct arena *a, const char *text)
{
	const char *prefix = text && host_is_wildcard(text) ? "*." : "";
	char buffer[MAX_HOST_BYTES];
	const struct span folded = host_fold(span_from(span_of(text), strlen(prefix)), buffer);
	char *name = arena_printf(a, "%s%.*s", prefix, (int)folded.n, folded.at);
	const char *domain = name + strlen(prefix);

	if (strlen(name) > MAX_HOST_BYTES || !name_is_subdomain(domain) || !labels_fit_dns(domain))
		return NULL;
	return name;
}

const char *host_expected(const char *text, const char *otherwise)
{
	for (; text && *text; text++)
		if ((unsigned char)*text >= 0x80)
			return "the name's ASCII form (Punycode), such as xn--bcher-kva.example for bücher.example";
	return otherwise;
}

const char *hosts_first_exact(const struct vec *names)
{
	vec_foreach (const char *, name, names)
		if (!host_is_wildcard(name))
			return name;
	return NULL;
}

bool hosts_overlap(const struct vec *x, const struct vec *y)
{
	vec_foreach (const char *, name, x)
		if (vec_has_str(y, name))
			return true;
	return x->n == 0 || y->n == 0;
}

/* A wildcard's key begins with its dot, as no folded name does. */
struct span host_key(const char *name)
{
	return span_of(host_is_wildcard(name) ? name + 1 : name);
}

struct span host_wildcard_key(struct span folded)
{
	return span_from(folded, span_before(folded, '.').n);
}

/* ---- the gateway's list ---- */

static int hosts_compare(const void *x, const void *y)
{
	const struct host *first = x, *second = y;

	return strcmp(first->name, second->name);
}

char *host_list_write(struct arena *a, const struct vec *hosts)
{
	struct host *sorted = arena_alloc(a, (hosts->n + 1) * sizeof(*sorted));
	struct str text;

	for (size_t i = 0; i < hosts->n; i++)
		sorted[i] = *(const struct host *)hosts->at[i];
	qsort(sorted, hosts->n, sizeof(*sorted), hosts_compare);
	str_init(&text, a, MAX_LIST_BYTES);
	for (const struct host *h = sorted; h < sorted + hosts->n; h++) {
		str_addf(&text, "%s%s", h == sorted ? "" : ",", h->name);
		if (h->tls_secret)
			str_addf(&text, "=%s", h->tls_secret);
		if (h->redirect_to)
			str_addf(&text, ">%s", h->redirect_to);
	}
	return text.ptr;
}

/* Ends a text at the separator, and returns what followed it, or NULL if it has none. */
static char *suffix_cut(char *text, char separator)
{
	char *at = strchr(text, separator);

	if (!at)
		return NULL;
	*at = '\0';
	return at + 1;
}

static bool name_is_normal(struct arena *a, const char *name)
{
	return str_eq(name, host_normalize(a, name));
}

bool host_list_read(struct arena *a, const char *text, struct vec *ret)
{
	struct span rest = span_of(text);

	*ret = (struct vec){ 0 };
	for (struct span entry; rest.n > 0 && span_next(&rest, ',', &entry);) {
		struct host *h = arena_alloc(a, sizeof(*h));
		char *name = arena_dupn(a, entry.at, entry.n);

		h->redirect_to = suffix_cut(name, '>');
		h->tls_secret = suffix_cut(name, '=');
		h->name = name;
		if (ret->n == MAX_HOSTS || !name_is_normal(a, name) ||
			(h->tls_secret && !name_is_subdomain(h->tls_secret)) ||
			(h->redirect_to && !name_is_normal(a, h->redirect_to)))
			return false;
		vec_add(a, ret, h);
	}
	return true;
}
