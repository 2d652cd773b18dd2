#include "compiler/compile/advice/credential_places.h"

#include "compiler/compile/requirement.h"
#include "compiler/setting/setting.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* What the Securities of an API accept. */
struct accepted_kinds {
	bool has_tokens;
	bool has_keys;
	const char *with_passwords; /* the name of such a Security, or NULL */
};

static void security_add(const struct toolkit_security *s, struct accepted_kinds *to)
{
	if (security_is_key(s))
		to->has_keys = true;
	else if (s && str_eq_nocase(s->type, "basic"))
		to->with_passwords = s->name;
	else
		to->has_tokens = true;
}

static void list_add(struct arena *a, const struct toolkit_inputs *in,
	const struct model_security *list, struct accepted_kinds *to)
{
	if (!list || list->names.n == 0) {
		security_add(security_find(in, in->settings.default_security), to);
		return;
	}
	vec_foreach (const struct model_name *, n, &list->names)
		security_add(security_of_name(a, in, n), to);
}

/* Warns if one of the API's own sources asks for the token. A policy's value is meant for many
 * APIs, and the author could not remove it. op is NULL for the whole API. */
static void forward_token_warn(struct model *m, const struct model_operation *op)
{
	const struct place p = setting_place(m, op, "x-apim-forward-token");

	if (json_is_true(p.at))
		reader_warn(&m->reader, "NoTokenAccepted", p,
			"forwards only verified tokens, but no Security of the API accepts tokens, so it just removes the caller's Authorization header; "
			"remove the setting, or add a Security of type JWT or Oauth");
}

static void token_settings_warn(struct model *m)
{
	if (m->contract.token_cookie || m->contract.token_query)
		reader_warn(&m->reader, "NoTokenAccepted",
			setting_place(m, NULL, "x-apim-token-from"),
			"finds only tokens, but no Security of the API accepts tokens, so an API key or password there gets 401; "
			"remove the setting, or add a Security of type JWT or Oauth");
	forward_token_warn(m, NULL);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			forward_token_warn(m, op);
}

void credential_places_warn(const struct toolkit_inputs *in, struct model *m)
{
	const char *header = m->contract.auth_header;
	struct accepted_kinds kinds = { 0 };
	struct arena *a = m->reader.a;

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (model_checks_credentials(op))
				list_add(a, in, op->security, &kinds);
	if (kinds.with_passwords && header && !str_eq_nocase(header, "authorization"))
		reader_warn(&m->reader, "PasswordHeaderMoved",
			setting_place(m, NULL, "x-wso2-auth-header"),
			"also moves the passwords of Security \"%.253s\" to the header %.128s, but a browser's prompt sends them in Authorization; "
			"if people sign in with a browser, remove the header's name, or serve their paths from another API",
			kinds.with_passwords, header);
	if (m->securities)
		list_add(a, in, m->securities, &kinds);
	if (!kinds.has_tokens && (kinds.has_keys || kinds.with_passwords))
		token_settings_warn(m);
}
