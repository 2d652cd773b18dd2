#include "portal/web/request.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

void web_add(struct arena *a, struct vec *pairs, const char *name, const char *value)
{
	struct web_pair *p = arena_alloc(a, sizeof(*p));

	p->name = arena_dup(a, name);
	p->value = value ? arena_dup(a, value) : "";
	vec_add(a, pairs, p);
}

const char *web_get(const struct vec *pairs, const char *name)
{
	vec_foreach (const struct web_pair *, p, pairs)
		if (str_eq(p->name, name))
			return p->value;
	return NULL;
}

size_t web_count(const struct vec *pairs, const char *name)
{
	size_t n = 0;

	vec_foreach (const struct web_pair *, p, pairs)
		n += str_eq(p->name, name);
	return n;
}

const char *web_header(const struct web_request *r, const char *name)
{
	vec_foreach (const struct web_pair *, p, &r->headers)
		if (str_eq_nocase(p->name, name))
			return p->value;
	return NULL;
}

const char *web_cookie(struct arena *a, const struct web_request *r, const char *name)
{
	const char *p = web_header(r, "cookie");
	size_t n = strlen(name);

	while (p && *p) {
		size_t length = strcspn(p, ";");

		if (length > n && strncmp(p, name, n) == 0 && p[n] == '=')
			return arena_dupn(a, p + n + 1, length - n - 1);
		p += length;
		p += strspn(p, "; ");
	}
	return NULL;
}

/* Returns the credentials in the Authorization header, or NULL if it has another scheme. Scheme
 * names are case-insensitive (RFC 9110, 11.1). */
static const char *credentials(const struct web_request *r, const char *scheme)
{
	const char *value = web_header(r, "authorization");
	size_t n = strlen(scheme);

	if (!value || strncasecmp(value, scheme, n) != 0 || value[n] != ' ')
		return NULL;
	value += n;
	return value + strspn(value, " ");
}

bool web_basic(struct arena *a, const struct web_request *r, const char **ret_user,
	const char **ret_password)
{
	const char *sent = credentials(r, "basic");
	char *text;
	char *colon;
	size_t n;

	text = sent ? base64_decode(a, sent, strlen(sent), &n) : NULL;
	if (!text || strlen(text) != n || !(colon = strchr(text, ':')))
		return false;
	*colon = '\0';
	*ret_user = text;
	*ret_password = colon + 1;
	return true;
}

const char *web_bearer(const struct web_request *r)
{
	const char *token = credentials(r, "bearer");

	return str_empty(token) ? NULL : token;
}

void web_reply_json(struct arena *a, struct web_response *r, int status, const struct json *body)
{
	r->status = status;
	r->type = NULL;
	r->body = json_text(a, body);
	r->body_n = strlen(r->body);
}

void web_reply_text(struct web_response *r, int status, const char *type, const char *text)
{
	r->status = status;
	r->type = type;
	r->body = text;
	r->body_n = strlen(text);
}

void web_reply_header(struct arena *a, struct web_response *r, const char *name, const char *value)
{
	web_add(a, &r->headers, name, value);
}
