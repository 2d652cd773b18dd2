#include "gateway/core/auth/introspection.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *text(const struct json *o, const char *key)
{
	const char *s = json_get_str(o, key);

	return s ? s : "";
}

/* The claims that a portal's JWT has, too. Other key managers know of no subscriptions. */
static void read_subscriptions(struct arena *a, const struct json *o, struct token *t)
{
	const struct json *apis = json_get(o, "subscribedAPIs");

	if (!apis)
		return;
	t->needs_subscription = true;
	t->subscribed = token_subscribed(a, apis);
	if (json_is_object(json_get(o, "application")))
		token_read_application(a, o, json_get(o, "application"), t);
}

static void read_active(
	struct arena *a, const struct json *o, int64_t now_s, struct introspection *ret)
{
	struct token *t = &ret->token;
	const char *user = text(o, "username");
	int64_t exp = 0;
	bool has_exp;

	ret->is_active = true;
	t->payload = o;
	t->subject = *user ? user : span_of(json_id(a, json_get(o, "sub"))).at;
	t->id = text(o, "jti");
	t->issuer = text(o, "iss");
	t->client = text(o, "client_id");
	token_read_application(a, o, NULL, t);
	t->application_tier = "Unlimited";
	token_read_scopes(a, o, t);
	t->audience = token_audience(a, json_get(o, "aud"));
	t->sandbox = str_eq(json_get_str(o, "keytype"), "SANDBOX");
	token_read_purpose(o, t);
	read_subscriptions(a, o, t);
	if (!token_read_time(o, "exp", &has_exp, &exp) || (has_exp && exp <= now_s))
		ret->is_active = false;
	else if (has_exp && exp < t->exp)
		t->exp = exp;
}

bool introspection_begin(
	struct arena *a, int status, int64_t now_s, int64_t believe_s, struct introspection *ret)
{
	*ret = (struct introspection){ .token = token_empty() };
	ret->token.has_exp = true;
	ret->token.exp = now_s + believe_s;
	if (status != 200)
		ret->failure = arena_printf(a, "key manager: status %d%s", status,
			status == 401 || status == 403
				? ", it refuses the gateway's own credentials"
				: "");
	return status == 200;
}

void introspection_end(int64_t now_s, int64_t believe_s, struct introspection *ret)
{
	if (!ret->is_active)
		ret->token.exp =
			now_s + (believe_s < INTROSPECTION_BAD_S ? believe_s : INTROSPECTION_BAD_S);
}

void introspection_read(struct arena *a, int status, struct span body, int64_t now_s,
	int64_t believe_s, struct introspection *ret)
{
	struct err ignored;
	const struct json *o;

	if (!introspection_begin(a, status, now_s, believe_s, ret))
		return;
	o = json_parse_exact(a, body.at, body.n, &ignored);
	if (!json_is_bool(json_get(o, "active"))) {
		ret->failure = "key manager: no answer of RFC 7662";
		return;
	}
	if (json_get_bool(o, "active", false)) {
		read_active(a, o, now_s, ret);
		ret->token.introspected = (struct texts){ arena_dupn(a, body.at, body.n), body.n };
	}
	introspection_end(now_s, believe_s, ret);
}

struct span introspection_question(struct arena *a, struct span token)
{
	struct str s;

	str_init(&s, a, 3 * token.n + 64);
	str_add(&s, "token=");
	percent_add_component(&s, arena_dupn(a, token.at, token.n));
	str_add(&s, "&token_type_hint=access_token");
	return (struct span){ s.ptr, s.len };
}
