/* API keys of applications: .../applications/{id}/api-keys/{type}. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/selection.h"
#include "portal/rest/handlers.h"
#include "portal/token/longkey.h"

enum {
	MAX_VALIDITY_S = 50 * 366 * 24 * 3600, /* fifty years */
};

/* Reads the key type and loads the caller's application, which are both named in the request's
 * path. Returns false if the handler must return (see txn.h). */
static bool open_application(struct txn *t, struct application *app, enum key_type *type)
{
	return key_type_read(t, t->params[2], type) && application_load_owned(t, t->params[1], app);
}

/* Reads validityPeriod in seconds. The default is -1, for a key that never expires. */
static bool read_validity(struct txn *t, int64_t *ret)
{
	/* Other routes have these names. Ignoring them would issue a key that never expires. */
	static const char *const other_names[] = { "validityDays", "validityTime" };
	const struct json *v = json_get(t->json, "validityPeriod");

	*ret = -1;
	for (size_t i = 0; !v && i < ARRAY_LEN(other_names); i++)
		if (json_get(t->json, other_names[i])) {
			fault_reply(t, 400,
				"%s: API keys do not have this field: send their lifetime in seconds as validityPeriod",
				other_names[i]);
			return false;
		}
	if (!v || json_is_null(v) ||
		(json_int(v, ret) && *ret >= -1 && *ret != 0 && *ret <= MAX_VALIDITY_S))
		return true;
	fault_reply(t, 400,
		"validityPeriod: expected seconds, up to %d, or -1 for a key that does not expire",
		MAX_VALIDITY_S);
	return false;
}

/* Refuses the restrictions to addresses and referrers that later WSO2 versions support. Ignoring
 * them would issue a key with more access than was requested. */
static bool has_no_restrictions(struct txn *t)
{
	json_foreach (v, json_get(t->json, "additionalProperties"))
		if (!json_is_null(v) && !str_eq(json_str(v), "")) {
			fault_reply(t, 400,
				"additionalProperties.%.50s: this portal does not support that restriction of API keys: leave it out",
				json_key(v));
			return false;
		}
	return true;
}

void rest_api_key_generate(struct txn *t)
{
	struct long_key *key;
	struct application app;
	enum key_type type;
	struct vec resources;
	int64_t validity_s;
	const char *text;

	if (!read_validity(t, &validity_s) || !has_no_restrictions(t) || !key_name_is_valid(t) ||
		!open_application(t, &app, &type) || !selection_read(t, &app, type, &resources))
		return;
	key = long_key_issue(t, &app, type, &resources, validity_s, &text);
	if (!key)
		return;
	key->label = key_label_make(t, text);
	application_write(t, &app);
	api_key_queue_event(t, &app, type, key->id, "apikey.generated");
	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena, "{'apikey':%s,'validityTime':%l}", text, validity_s));
}

void rest_api_key_revoke(struct txn *t)
{
	const char *text = json_get_str(t->json, "apikey");
	struct application app;
	enum key_type type;
	const char *id;

	if (str_empty(text)) {
		fault_reply(t, 400, "apikey is missing: send the API key to revoke");
		return;
	}
	if (!open_application(t, &app, &type))
		return;
	id = long_key_revoke(t, &app, type, text);
	if (!id)
		return;
	application_write(t, &app);
	api_key_queue_event(t, &app, type, id, "apikey.revoked");
	web_reply_json(t->arena, &t->response, 200, json_object(t->arena));
}
