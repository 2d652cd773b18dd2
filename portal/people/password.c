/* Checks passwords and personal tokens, with a backoff against guessing, and the REST tokens that
 * they have obtained. See people.h. */
#include <string.h>

#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "portal/keys/rest.h"
#include "portal/people/guesses.h"
#include "portal/people/local.h"
#include "portal/people/people.h"
#include "portal/people/person.h"
#include "portal/people/personal.h"

/* Returns this replica's table of wrong guesses. The local user has a table of its own: guesses for
 * other names cannot displace the counts that protect its password. */
static struct guesses *guesses_table(const struct txn *t, bool is_local_user)
{
	static struct guesses *tables[2];

	if (!tables[is_local_user])
		tables[is_local_user] = guesses_new(t->clock->random(t->clock->self));
	return tables[is_local_user];
}

static bool matches_local_user(
	const struct local_user *local, const char *user, const char *password)
{
	const bool same = secret_eq(local->password, password);

	return same && !str_empty(password) && str_eq(local->name, user);
}

static bool credentials_are_valid(struct txn *t, const struct local_user *local, const char *user,
	const char *password, bool accepts_tokens, struct caller *ret)
{
	if (!matches_local_user(local, user, password))
		return accepts_tokens && personal_check(t, user, password, ret);
	*ret = (struct caller){ .user = local->name,
		.role = ROLE_ADMIN,
		.password_mac = local_password_mac(t, local) };
	return ret->password_mac != NULL;
}

static enum people_result check_with_backoff(struct txn *t, const char *user, const char *password,
	bool accepts_tokens, struct caller *ret, int64_t *ret_wait_s)
{
	const char *peer = t->request->peer;
	struct local_user local;
	struct guesses *g;
	bool ok;

	if (!local_user_get(t, &local))
		return PEOPLE_WRONG;
	g = guesses_table(t, str_eq(user, local.name));
	*ret_wait_s = guesses_wait_s(g, user, peer, t->now_s);
	/* Accept a correct password during the backoff if it is too long to be guessed. Clients
	 * behind a proxy share one address, so one client's wrong guesses would otherwise lock out
	 * the others. */
	if (*ret_wait_s > 0)
		return strlen(password) >= PEOPLE_LONG_PASSWORD &&
				       credentials_are_valid(
					       t, &local, user, password, accepts_tokens, ret)
			       ? PEOPLE_OK
			       : PEOPLE_THROTTLED;
	ok = credentials_are_valid(t, &local, user, password, accepts_tokens, ret);
	if (ok)
		guesses_end(g, user, peer);
	else if (!t->incomplete)
		guesses_add(g, user, peer, t->now_s);
	return ok ? PEOPLE_OK : PEOPLE_WRONG;
}

enum people_result people_password(struct txn *t, const char *user, const char *password,
	struct caller *ret, int64_t *ret_wait_s)
{
	return check_with_backoff(t, user, password, true, ret, ret_wait_s);
}

enum people_result people_local_password(
	struct txn *t, const char *user, const char *password, int64_t *ret_wait_s)
{
	struct caller ignored;

	return check_with_backoff(t, user, password, false, &ignored, ret_wait_s);
}

/* ---- REST tokens ---- */

static bool local_password_is_current(struct txn *t, const struct caller *c)
{
	struct local_user local;

	return !c->account && local_user_get(t, &local) && str_eq(c->user, local.name) &&
	       str_eq(local_password_mac(t, &local), c->password_mac);
}

bool people_token(struct txn *t, const char *token, struct caller *ret)
{
	if (!rest_token_read(t, token, ret))
		return false;
	/* The grants of earlier releases do not name their password, and expire within a day. */
	if (ret->password_mac && !local_password_is_current(t, ret) &&
		!personal_is_valid(t, ret->user, ret->password_mac))
		return false;
	/* Only the built-in user is an administrator without being in a group. */
	const bool is_local = !ret->account && ret->role == ROLE_ADMIN && ret->groups.n == 0;

	return is_local || person_resolve(t, ret);
}
