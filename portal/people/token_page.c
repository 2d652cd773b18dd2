#include "portal/people/token_page.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"
#include "portal/people/page.h"
#include "portal/people/personal.h"
#include "portal/people/session.h"

enum {
	MAX_PAGE = 64 * 1024,
	DAY_S = 86400,
	MS_PER_S = 1000,
	DATE_CHARACTERS = 10,
};

/* Returns the caller's session, or redirects to the sign-in and returns NULL. A REST token is not
 * enough, because its holder could then create personal tokens with a longer lifetime. */
static const struct json *require_session(struct txn *t)
{
	const struct json *s = t->caller.user && !t->caller.scope ? session_get(t) : NULL;

	if (!s && !t->incomplete)
		page_redirect(t, "/auth/login?to=/auth/token");
	return s;
}

static void show_token(struct txn *t, struct str *html, const struct personal_token *token)
{
	str_addf(html,
		"<form method=\"post\" action=\"/auth/token/revoke\">%s, until %.*s"
		"<input type=\"hidden\" name=\"id\" value=\"%s\">"
		"<button>Revoke</button></form>\n",
		html_text(t->arena, token->name), DATE_CHARACTERS,
		clock_rfc3339(t->arena, token->expires_s * MS_PER_S),
		html_text(t->arena, token->id));
}

/* Responds with the form and the list of tokens. `first` is HTML for the top of the page. */
static void show(struct txn *t, int status, const struct vec *all, const char *first)
{
	struct str html;

	str_init(&html, t->arena, MAX_PAGE);
	str_addf(&html,
		"%s<p>A personal token is a password for programs: "
		"<code>apictl login ENVIRONMENT -u %s</code> asks for it.</p>\n"
		"<form method=\"post\" action=\"/auth/token\">\n"
		"<label>Name<input name=\"name\" maxlength=\"%d\" required autofocus></label>\n"
		"<label>Days until it expires<input name=\"days\" type=\"number\" min=\"1\" "
		"max=\"%d\" value=\"90\" required></label>\n"
		"<button>Make a token</button></form>\n",
		first, html_text(t->arena, t->caller.user), PERSONAL_MAX_NAME,
		PERSONAL_MAX_LIFE_S / DAY_S);
	vec_foreach (const struct personal_token *, token, all)
		show_token(t, &html, token);
	page_reply(t, status, "Personal tokens", html.ptr);
}

void token_page(struct txn *t)
{
	struct vec all;

	if (require_session(t) && personal_list(t, t->caller.user, &all))
		show(t, 200, &all, "");
}

static size_t utf8_characters(const char *text)
{
	size_t n = 0;

	for (; *text; text++)
		n += ((unsigned char)*text & 0xc0) != 0x80;
	return n;
}

/* Validates the form. Returns an error message, or NULL if it is valid. */
static const char *form_error(struct arena *a, const struct vec *all, const char *name, long days)
{
	if (str_empty(name) || utf8_characters(name) > PERSONAL_MAX_NAME)
		return arena_printf(a, "The name must have 1 to %d characters.", PERSONAL_MAX_NAME);
	if (days < 1 || days > PERSONAL_MAX_LIFE_S / DAY_S)
		return arena_printf(
			a, "The lifetime must be 1 to %d days.", PERSONAL_MAX_LIFE_S / DAY_S);
	if (all->n >= PERSONAL_MAX)
		return arena_printf(a, "You have %d tokens: revoke one first.", PERSONAL_MAX);
	return NULL;
}

void token_page_add(struct txn *t)
{
	const char *name = web_get(&t->request->form, "name");
	const char *days = web_get(&t->request->form, "days");
	const long n = integer_or(days, 0, INT32_MAX, 0);
	const struct json *s = require_session(t);
	const char *error;
	const char *token;
	struct vec all;

	if (!s || !personal_list(t, t->caller.user, &all))
		return;
	if (t->caller.suspension) {
		show(t, 403, &all,
			"<p role=\"alert\">Your account is suspended, so you can only revoke tokens.</p>\n");
		return;
	}
	error = form_error(t->arena, &all, name, n);
	if (error) {
		show(t, 400, &all, arena_printf(t->arena, "<p role=\"alert\">%s</p>\n", error));
		return;
	}
	token = personal_add(t, t->caller.user, s, &all, name, (int64_t)n * DAY_S);
	if (token)
		page_reply(t, 201, "Your new token",
			arena_printf(t->arena,
				"<p>Copy it now: it is not shown again.</p>\n"
				"<p><code id=\"token\">%s</code></p>\n"
				"<p><a href=\"/auth/token\">All tokens</a></p>",
				token));
}

void token_page_revoke(struct txn *t)
{
	const char *id = web_get(&t->request->form, "id");
	struct vec all;

	if (!require_session(t) || !personal_list(t, t->caller.user, &all))
		return;
	personal_remove(t, t->caller.user, &all, id ? id : "");
	if (!t->incomplete)
		page_redirect(t, "/auth/token");
}
