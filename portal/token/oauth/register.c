/* POST /client-registration/{version}/register gives any user with a valid password a client for
 * the REST API. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/keys/rest.h"
#include "portal/people/people.h"
#include "portal/token/endpoints.h"

enum {
	MAX_NAME = 200,
};

static void reply_client(struct txn *t, const char *user, const char *name)
{
	const char *id = rest_client_id(t, user, name);
	const char *callback = json_get_str(t->json, "callbackUrl");

	if (!id)
		return;
	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena,
			"{'clientId':%s,'clientName':%s,'callBackURL':%s,'clientSecret':%s,"
			"'isSaasApplication':true,'appOwner':%s,"
			"'jsonString':'{\\\"grant_types\\\":\\\"password refresh_token\\\"}'}",
			id, name, callback ? callback : "", rest_client_secret(t, id), user));
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

void endpoint_register(struct txn *t)
{
	const char *name = json_get_str(t->json, "clientName");
	struct caller caller = { .user = NULL };
	enum people_result result = PEOPLE_WRONG;
	const char *password;
	const char *user;
	int64_t wait_s = 0;

	if (str_empty(name) || strlen(name) > MAX_NAME) {
		fault_reply(t, 400, "clientName: expected 1 to %d characters", MAX_NAME);
		return;
	}
	if (web_basic(t->arena, t->request, &user, &password))
		result = people_password(t, user, password, &caller, &wait_s);
	if (t->incomplete)
		return;
	if (result == PEOPLE_OK) {
		reply_client(t, caller.user, name);
	} else if (result == PEOPLE_WRONG) {
		fault_reply(t, 401, "wrong user name or password");
		web_reply_header(t->arena, &t->response, "WWW-Authenticate",
			"Basic realm=\"wso2apim\", charset=\"UTF-8\"");
	} else {
		fault_reply(
			t, 429, "too many wrong passwords: try again in %lld s", (long long)wait_s);
		web_reply_header(t->arena, &t->response, "Retry-After",
			arena_printf(t->arena, "%lld", (long long)wait_s));
	}
}
