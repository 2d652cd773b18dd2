#include "portal/people/sign_in.h"

#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/email.h"
#include "portal/core/txn.h"
#include "portal/keys/seal.h"
#include "portal/people/binding.h"
#include "portal/people/local.h"
#include "portal/people/openid.h"
#include "portal/people/page.h"
#include "portal/people/person.h"
#include "portal/people/personal.h"
#include "portal/people/provider.h"
#include "portal/people/session.h"

enum {
	MAX_URL = 16 * 1024,
	MAX_USER = 200, /* in bytes, because browsers limit cookies to 4096 */
	MAX_ID_TOKEN = 4000,
};

/* Returns the portal's URL for the request's Host header. Sets an error page and returns NULL for
 * an unknown host. */
static const char *own_url(struct txn *t, const struct provider *p)
{
	const char *url = provider_own_url(t, p);
	const char *host = web_header(t->request, "host");

	if (!url)
		page_refuse(t, 400,
			"\"%s\" is not a known host name of the portal. An administrator can add this line to "
			"hosts in ConfigMap " PROVIDER_SETTINGS ".",
			host ? host : "");
	return url;
}

static void add_parameter(struct str *url, const char *name, const char *value)
{
	str_addf(url, "%c%s=", strchr(url->ptr, '?') ? '&' : '?', name);
	percent_add_component(url, value);
}

/* ---- the redirect to the provider ---- */

static const char *verifier_of(struct txn *t, const char *state)
{
	return seal_mac(t, "PKCE verifier", state);
}

static const char *nonce_of(struct txn *t, const char *state)
{
	return seal_mac(t, "OpenID nonce", state);
}

/* Returns the browser's random id. All tabs share it, because several sign-ins may be in
 * progress. */
static const char *browser_id(struct txn *t)
{
	const char *known = web_cookie(t->arena, t->request, SIGN_IN_COOKIE);
	const char *fresh = secret_new(t);

	return known && strlen(known) == strlen(fresh) ? known : fresh;
}

/* Starts the authorization code flow with PKCE. The verifier and the nonce are derived from the
 * encrypted state, so any replica can handle the callback. `to` is the page to show afterwards. */
static void redirect_to_provider(struct txn *t, const struct provider *p,
	const struct json *metadata, const char *portal_url, const char *to, bool is_registration)
{
	const char *browser = browser_id(t);
	const char *state = seal_text(t, SEAL_SIGN_IN,
		json_format(t->arena, "{'browser':%s,'to':%s}", browser, to),
		t->now_s + SIGN_IN_LIFE_S);
	unsigned char challenge[SHA256_BYTES];
	const char *verifier;
	struct str url;

	if (!state)
		return;
	verifier = verifier_of(t, state);
	sha256(verifier, strlen(verifier), challenge);
	str_init(&url, t->arena, MAX_URL);
	str_add(&url, json_get_str(metadata, "authorization_endpoint"));
	add_parameter(&url, "response_type", "code");
	add_parameter(&url, "client_id", p->client_id);
	add_parameter(&url, "redirect_uri", arena_printf(t->arena, "%s/auth/callback", portal_url));
	/* A provider that has the scope "groups" sends the groups claim only on request. */
	add_parameter(&url, "scope",
		json_has_str(json_get(metadata, "scopes_supported"), "groups")
			? "openid profile email groups"
			: "openid profile email");
	/* prompt=create opens the provider's registration page ("Initiating User Registration
	 * 1.0"). Providers without it link to that page from their sign-in page. */
	if (is_registration &&
		json_has_str(json_get(metadata, "prompt_values_supported"), "create"))
		add_parameter(&url, "prompt", "create");
	add_parameter(&url, "state", state);
	add_parameter(&url, "nonce", nonce_of(t, state));
	add_parameter(
		&url, "code_challenge", base64url_encode(t->arena, challenge, sizeof(challenge)));
	add_parameter(&url, "code_challenge_method", "S256");
	page_redirect(t, url.ptr);
	cookie_set(t, SIGN_IN_COOKIE, browser, SIGN_IN_LIFE_S);
}

static void sign_in_begin(struct txn *t, bool is_registration)
{
	const char *to = page_own_path(web_get(&t->request->query, "to"));
	const struct json *metadata;
	struct provider p;
	const char *error;
	const char *portal_url;
	struct str url;

	if (!provider_get(t, &p))
		return;
	if (is_registration && !provider_offers_registration(&p)) {
		page_refuse(t, 404,
			"This portal has no registration. Ask its administrator for an account.");
		return;
	}
	if (!p.issuer) {
		str_init(&url, t->arena, MAX_URL);
		str_add(&url, "/auth/password");
		add_parameter(&url, "to", to);
		page_redirect(t, url.ptr);
		return;
	}
	error = provider_error(t->arena, &p);
	if (error) {
		page_refuse(t, 500, "ConfigMap " PROVIDER_SETTINGS " %s.", error);
		return;
	}
	portal_url = own_url(t, &p);
	if (!portal_url)
		return;
	metadata = openid_metadata(t, &p);
	if (metadata)
		redirect_to_provider(t, &p, metadata, portal_url, to, is_registration);
}

void sign_in(struct txn *t)
{
	sign_in_begin(t, false);
}

void sign_up(struct txn *t)
{
	sign_in_begin(t, true);
}

/* ---- the callback ---- */

/* Verifies that this browser began the sign-in, and returns the state's content {browser, to}.
 * Returns NULL if the handler must return (see txn.h). */
static const struct json *state_open(struct txn *t, const char *state)
{
	const char *browser = web_cookie(t->arena, t->request, SIGN_IN_COOKIE);
	const struct json *content = browser ? seal_open(t, SEAL_SIGN_IN, state) : NULL;

	if (content && secret_eq(browser, json_get_str(content, "browser")))
		return content;
	if (!t->incomplete)
		page_refuse(t, 400,
			"This sign-in began in another browser, or more than half an hour ago. Sign in again.");
	return NULL;
}

/* Takes the name of a new user from the claims, and validates it. Returns NULL if the handler must
 * return (see txn.h). */
static const char *user_of(struct txn *t, const struct provider *p, const struct json *claims)
{
	const char *user = json_str(openid_claim(t, claims, p->user_claim));

	if (str_empty(user)) {
		user = json_get_str(claims, "sub");
	} else if (str_eq(p->user_claim, "email") &&
		   !openid_claim_has(t, claims, "email_verified", "true")) {
		page_refuse(t, 403,
			"The address \"%s\" is not verified (claim email_verified). Verify it at the OpenID "
			"provider. An administrator can choose another claim: userClaim in ConfigMap " PROVIDER_SETTINGS
			".",
			user);
		return NULL;
	}
	if (strlen(user) > MAX_USER) {
		page_refuse(t, 403, "The user name is longer than %d bytes.", MAX_USER);
		return NULL;
	}
	/* A colon would break Basic authentication, and the token endpoint reads a space as "+"
	 * (portal/token/oauth/grant.c). */
	if (strpbrk(user, " :") || !name_is_title(user)) {
		page_refuse(t, 403,
			"The user name \"%s\" contains a space, a colon or a control character. An "
			"administrator can choose another claim: userClaim in ConfigMap " PROVIDER_SETTINGS
			".",
			user);
		return NULL;
	}
	return user;
}

/* Returns the name that is bound to the person, or else a free name, in which case ret_bound->user
 * is NULL. Returns NULL if the handler must return (see txn.h). */
static const char *user_resolve(struct txn *t, const struct provider *p, const struct json *claims,
	struct binding *ret_bound)
{
	const char *subject = json_get_str(claims, "sub");
	struct local_user local;
	struct binding binding;
	const char *user;

	/* A binding reserves a user name for one OpenID account. Look it up by account to find the
	 * name, and then by name to see who owns that name. */
	if (!binding_find(t, p->issuer, subject, &binding))
		return NULL;
	user = binding.user ? binding.user : user_of(t, p, claims);
	if (!user || !local_user_get(t, &local) || !binding_get(t, user, &binding))
		return NULL;
	if (str_eq(user, local.name)) {
		page_refuse(t, 403,
			"\"%s\" is reserved for the portal's built-in user. An administrator can rename that "
			"user: username in Secret wso2apim-admin.",
			user);
		return NULL;
	}
	if (binding.user && !binding_is_for(&binding, p->issuer, subject)) {
		page_refuse(t, 403,
			"The user name \"%s\" belongs to another account. To give you the name with its "
			"applications, an administrator can delete ConfigMap %s.",
			user, binding_object(t, user));
		return NULL;
	}
	*ret_bound = binding;
	return user;
}

/* Returns whether the provider left the groups out. For a user with more than 200 groups, Entra ID
 * sends only a reference to them (OpenID Connect Core 1.0, 5.6.2). */
static bool groups_are_withheld(struct txn *t, const struct provider *p, const struct json *claims)
{
	return !openid_claim(t, claims, p->groups_claim) &&
	       json_get(json_get(claims, "_claim_names"), p->groups_claim);
}

#define GROUPS_WITHHELD                                                                              \
	"The OpenID provider did not send your groups, because you have too many. An administrator " \
	"can use application roles instead: groupsClaim in ConfigMap " PROVIDER_SETTINGS "."

/* Returns a group that makes the person a publisher, preferably a global one, or else NULL. */
static const char *publisher_group_find(const struct provider *p, const struct json *person)
{
	const char *found = NULL;

	json_foreach (group, json_get(person, "groups"))
		if (provider_group_publishes(p, json_str(group)) ||
			(!found && provider_group_has_namespace(p, json_str(group))))
			found = json_str(group);
	return found;
}

/* Stores the person's groups, verified address and publisher group. A refused person loses the last
 * two, and so gets no more mail. */
static void binding_renew(struct txn *t, const struct provider *p, const struct json *claims,
	const struct json *person, const struct binding *bound)
{
	const char *email = json_get_str(claims, "email");
	/* If the provider sends no email_verified, the setting trustEmail decides. */
	const bool is_verified = json_get(claims, "email_verified")
					 ? openid_claim_has(t, claims, "email_verified", "true")
					 : str_eq(p->trust_email, "true");
	struct binding b = { .user = json_get_str(person, "user"),
		.issuer = p->issuer,
		.subject = json_get_str(claims, "sub"),
		.groups = bound->user ? bound->groups : "[]",
		.object = bound->object };

	if (!groups_are_withheld(t, p, claims))
		b.groups = json_text(t->arena, json_get(person, "groups"));
	if (email_is_valid(email) && is_verified && !person_refusal(t, p, person))
		b.email = email;
	if (b.email)
		b.publisher_group = publisher_group_find(p, person);
	/* Write the binding only if it is new or has changed. */
	if (!bound->user || !str_eq(bound->email, b.email) || !str_eq(bound->groups, b.groups) ||
		!str_eq(bound->publisher_group, b.publisher_group))
		binding_write(t, &b);
}

/* Completes a sign-in: binds the user name, updates the personal tokens, and sets the session's
 * cookies unless the settings refuse the person. */
static void begin_session(struct txn *t, const struct provider *p, const struct json *claims,
	const char *id_token, const char *to)
{
	const bool is_withheld = groups_are_withheld(t, p, claims);
	struct binding bound = { .user = NULL };
	const char *user = user_resolve(t, p, claims, &bound);
	const bool is_new = !bound.user;
	struct json *person;
	const char *refusal;
	bool has_account;

	if (!user)
		return;
	person = person_json(t, p, user, claims);
	/* The binding keeps its groups for running programs, but this sign-in does not prove them.
	 */
	if (is_withheld)
		json_set_bool(t->arena, person, PERSON_WITHOUT_GROUPS, true);
	refusal = person_refusal(t, p, person);
	/* A person who is refused at the first sign-in does not reserve a user name. */
	has_account = !refusal || !is_new;
	if (has_account)
		binding_renew(t, p, claims, person, &bound);
	/* Update the personal tokens even if the person is refused, so that the tokens do not keep
	 * claims that the person has lost. */
	if (!is_withheld && has_account && !personal_renew(t, user, person))
		return;
	if (refusal) {
		page_refuse(t, 403, "%s%s", refusal, is_withheld ? " " GROUPS_WITHHELD : "");
		return;
	}
	if (!session_begin(t, person))
		return;
	if (strlen(id_token) <= MAX_ID_TOKEN)
		cookie_set(t, ID_TOKEN_COOKIE, id_token, SESSION_LIFE_S);
	if (is_withheld)
		page_reply(t, 200, "Signed in without groups",
			arena_printf(t->arena,
				"<p role=\"alert\">" GROUPS_WITHHELD
				"</p>\n<p><a href=\"%s\">Continue</a></p>",
				html_text(t->arena, to)));
	else
		page_redirect(t, to);
}

void sign_in_callback(struct txn *t)
{
	const struct vec *query = &t->request->query;
	const char *state = web_get(query, "state");
	const char *code = web_get(query, "code");
	const char *error = web_get(query, "error");
	const char *description = web_get(query, "error_description");
	const struct json *content = state_open(t, state);
	const struct json *claims;
	const char *id_token;
	struct provider p;
	const char *portal_url;

	if (!content || !provider_get(t, &p))
		return;
	if (!code || !p.issuer || !p.client_id) {
		page_refuse(t, 403, "The OpenID provider did not sign you in: %s. %s",
			error ? error : "it sent no authorization code",
			description ? description : "");
		return;
	}
	if (!(portal_url = own_url(t, &p)))
		return;
	claims = openid_claims(t, &p,
		&(struct openid_code){ .code = code,
			.redirect_uri = arena_printf(t->arena, "%s/auth/callback", portal_url),
			.verifier = verifier_of(t, state),
			.nonce = nonce_of(t, state) },
		&id_token);
	if (claims)
		begin_session(t, &p, claims, id_token, page_own_path(json_get_str(content, "to")));
}

/* ---- sign-out ---- */

/* Returns the URL that ends the provider's own session, so that the next sign-in asks for a
 * password. Returns NULL if there is none or t->incomplete is set. */
static const char *provider_logout_url(struct txn *t, const struct provider *p)
{
	const char *id_token = web_cookie(t->arena, t->request, ID_TOKEN_COOKIE);
	const char *portal_url = provider_own_url(t, p);
	const char *at;
	struct str url;

	if (p->logout_url)
		return str_eq(p->logout_url, PROVIDER_NO_LOGOUT) ? NULL : p->logout_url;
	at = portal_url ? json_get_str(openid_metadata(t, p), "end_session_endpoint") : NULL;
	if (!at)
		return NULL;
	str_init(&url, t->arena, MAX_URL);
	str_add(&url, at);
	add_parameter(&url, "client_id", p->client_id);
	add_parameter(&url, "post_logout_redirect_uri",
		arena_printf(t->arena, "%s/auth/logout", portal_url));
	if (!str_empty(id_token))
		add_parameter(&url, "id_token_hint", id_token);
	return url.ptr;
}

void sign_out(struct txn *t)
{
	const bool is_openid_session = json_get(session_get(t), "issuer") != NULL;
	const char *url = NULL;
	struct provider p;

	if (t->incomplete || !provider_get(t, &p))
		return;
	if (is_openid_session && p.issuer && !provider_error(t->arena, &p))
		url = provider_logout_url(t, &p);
	if (t->incomplete)
		return;
	/* Discard any error page about the provider, because the portal's session ends anyway. */
	t->response = (struct web_response){ .status = 0 };
	if (url)
		page_redirect(t, url);
	else
		page_reply(t, 200, "Signed out", "<p><a href=\"/auth/login\">Sign in</a></p>");
	/* End the session last: curl 7.88 deletes only the last cookie of a response from its
	 * jar. */
	cookie_set(t, ID_TOKEN_COOKIE, "", 0);
	session_end(t);
}
