#include "portal/token/oauth/inquirer.h"

#include "lib/base/arena.h"
#include "portal/core/application.h"
#include "portal/core/txn.h"
#include "portal/people/people.h"
#include "portal/token/oauth/oauth.h"

static bool is_client_id(struct arena *a, const char *name)
{
	const char *application;
	enum key_type type;

	return client_id_parse(a, name, &application, &type);
}

bool inquirer_is_known(struct txn *t)
{
	struct caller caller;
	struct oauth_client c;
	const char *password;
	const char *name;
	int64_t wait_s = 0;

	if (!web_basic(t->arena, t->request, &name, &password) || is_client_id(t->arena, name))
		return oauth_client_read(t, &c);
	switch (people_password(t, name, password, &caller, &wait_s)) {
	case PEOPLE_OK:
		if (caller.suspension)
			oauth_refuse(t, 401, "invalid_client",
				"the account is suspended: use another user's password");
		return !t->incomplete && !caller.suspension;
	case PEOPLE_WRONG:
		if (!t->incomplete)
			oauth_refuse(t, 401, "invalid_client", "wrong user name or password");
		return false;
	case PEOPLE_THROTTLED:
		oauth_refuse(t, 429, "invalid_client",
			"too many wrong passwords: try again in %lld s", (long long)wait_s);
		return false;
	}
	return false;
}
