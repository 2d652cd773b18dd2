/* The routes below /auth. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/route.h"
#include "portal/people/binding.h"
#include "portal/people/page.h"
#include "portal/people/people.h"
#include "portal/people/provider.h"
#include "portal/people/session.h"
#include "portal/people/sign_in.h"
#include "portal/people/token_page.h"

/* ---- the page of the local user ---- */

static void show_form(struct txn *t, int status, const char *to, const char *error)
{
	struct arena *a = t->arena;

	page_reply(t, status, "Sign in",
		arena_printf(a,
			"%s<form method=\"post\" action=\"/auth/password\">\n"
			"<input type=\"hidden\" name=\"to\" value=\"%s\">\n"
			"<label>User<input name=\"user\" autocomplete=\"username\" required "
			"autofocus></label>\n"
			"<label>Password<input name=\"password\" type=\"password\" "
			"autocomplete=\"current-password\" required></label>\n"
			"<button class=\"main\">Sign in</button></form>",
			error ? arena_printf(a, "<p role=\"alert\">%s</p>\n", error) : "",
			html_text(a, to)));
}

static void password_form(struct txn *t)
{
	show_form(t, 200, page_own_path(web_get(&t->request->query, "to")), NULL);
}

static void password_form_submit(struct txn *t)
{
	const struct vec *form = &t->request->form;
	const char *to = page_own_path(web_get(form, "to"));
	const char *user = web_get(form, "user");
	const char *password = web_get(form, "password");
	enum people_result result;
	int64_t wait_s;

	if (!request_is_own(t)) {
		page_refuse(
			t, 403, "The form was submitted from another site. Sign in on this page.");
		return;
	}
	result = people_local_password(t, user ? user : "", password ? password : "", &wait_s);
	if (t->incomplete)
		return;
	if (result == PEOPLE_OK) {
		if (session_begin_local(t))
			page_redirect(t, to);
	} else if (result == PEOPLE_WRONG) {
		show_form(t, 401, to, "User or password is wrong.");
	} else {
		const char *seconds = arena_printf(t->arena, "%lld", (long long)wait_s);

		show_form(t, 429, to,
			arena_printf(t->arena, "Too many wrong passwords: try again in %s seconds.",
				seconds));
		web_reply_header(t->arena, &t->response, "Retry-After", seconds);
	}
}

/* ---- the current user and the sign-in options ---- */

static void me(struct txn *t)
{
	const struct vec *namespaces = &t->caller.namespaces;
	struct binding binding;

	if (!binding_get(t, t->caller.user, &binding))
		return;
	web_reply_json(t->arena, &t->response, 200,
		json_prune(json_format(t->arena,
			"{'user':%s,'role':%s,'groups':%j,'namespaces':%j,'email':%s,'suspensionReason':%s}",
			t->caller.user, role_name(t->caller.role),
			json_of_texts(t->arena, &t->caller.groups),
			namespaces->n > 0 ? json_of_texts(t->arena, namespaces) : NULL,
			binding.email, t->caller.suspension)));
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

static void options(struct txn *t)
{
	struct provider p;

	if (provider_get(t, &p))
		web_reply_json(t->arena, &t->response, 200,
			json_format(
				t->arena, "{'registration':%b}", provider_offers_registration(&p)));
}

static const struct route routes[] = {
	{ .method = "GET",
		.path = "/auth/login",
		.summary = "sign-in at the OpenID provider, or the page for a password; then to",
		.handle = sign_in },
	{ .method = "GET",
		.path = "/auth/register",
		.summary =
			"registration at the OpenID provider, if the default role is customer; then to",
		.handle = sign_up },
	{ .method = "GET",
		.path = "/auth/options",
		.summary = "whether /auth/register is offered",
		.handle = options },
	{ .method = "GET",
		.path = "/auth/callback",
		.summary = "where the OpenID provider sends people back",
		.handle = sign_in_callback },
	{ .method = "GET",
		.path = "/auth/logout",
		.summary = "ends the session, at the OpenID provider too",
		.handle = sign_out },
	{ .method = "GET",
		.path = "/auth/token",
		.summary = "the page for personal tokens",
		.handle = token_page },
	{ .method = "POST",
		.path = "/auth/token",
		.body = BODY_FORM,
		.summary = "makes a personal token: name, days",
		.handle = token_page_add },
	{ .method = "POST",
		.path = "/auth/token/revoke",
		.body = BODY_FORM,
		.summary = "revokes a personal token: id",
		.handle = token_page_revoke },
	{ .method = "GET",
		.path = "/auth/password",
		.summary = "the sign-in page of the portal's own user",
		.handle = password_form },
	{ .method = "POST",
		.path = "/auth/password",
		.body = BODY_FORM,
		.summary = "what that page sends: user, password, to",
		.handle = password_form_submit },
	{ .method = "GET",
		.path = "/auth/me",
		.role = ROLE_CUSTOMER,
		.summary =
			"who has signed in: user, role, groups, namespaces, a verified email, and suspensionReason",
		.handle = me },
};

const struct route_table people_routes = { routes, ARRAY_LEN(routes) };
