/* API keys of applications: .../applications/{id}/api-keys/{type}. */
#include <string.h>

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

/* Returns advice on the field that was probably meant instead of an unknown one. */
static const char *field_advice(const char *name)
{
	static const char *const lifetimes[] = { "valid", "expir", "life", "ttl", "duration" };

	for (size_t i = 0; i < ARRAY_LEN(lifetimes); i++)
		if (strcasestr(name, lifetimes[i]))
			return "send the key's lifetime in seconds as validityPeriod";
	if (strcasestr(name, "api") || strcasestr(name, "resource"))
		return "list the ids of the key's APIs in apiIds";
	if (strcasestr(name, "type"))
		return "choose PRODUCTION or SANDBOX in the request's path";
	return "use validityPeriod, apiIds or name";
}

/* Refuses whatever would be ignored, because the key would then never expire and cover every API.
 * WSO2's clients send additionalProperties. */
static bool fields_are_known(struct txn *t)
{
	static const char *const known[] = { "validityPeriod", "apiIds", "name",
		"additionalProperties" };

	if (t->request->query.n > 0) {
		const struct web_pair *p = t->request->query.at[0];

		fault_reply(t, 400,
			"%.50s: this request has no query parameters: in its JSON body, %s",
			p->name, field_advice(p->name));
		return false;
	}
	json_foreach (v, t->json) {
		size_t i = 0;

		while (i < ARRAY_LEN(known) && !str_eq(known[i], json_key(v)))
			i++;
		if (i == ARRAY_LEN(known)) {
			fault_reply(t, 400, "%.50s: API keys do not have this field: %s",
				json_key(v), field_advice(json_key(v)));
			return false;
		}
	}
	return true;
}

/* Reads validityPeriod in seconds. The default is -1, for a key that never expires. */
static bool read_validity(struct txn *t, int64_t *ret)
{
	const struct json *v = json_get(t->json, "validityPeriod");

	*ret = -1;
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
	const struct json *properties = json_get(t->json, "additionalProperties");

	if (properties && !json_is_null(properties) && !json_is_object(properties)) {
		fault_reply(t, 400, "additionalProperties is a %s: leave it out",
			json_type_name(properties));
		return false;
	}
	json_foreach (v, properties)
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

	if (!open_application(t, &app, &type) || !fields_are_known(t) ||
		!read_validity(t, &validity_s) || !has_no_restrictions(t) ||
		!key_name_is_valid(t) || !selection_read(t, &app, type, &resources))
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
