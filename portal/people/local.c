#include "portal/people/local.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "portal/core/portal.h"
#include "portal/keys/seal.h"
#include "portal/people/binding.h"
#include "portal/people/people.h"
#include "portal/people/settings.h"

char *secret_new(struct txn *t)
{
	uint64_t bits[3];

	for (size_t i = 0; i < ARRAY_LEN(bits); i++)
		bits[i] = t->clock->random(t->clock->self);
	return base64url_encode(t->arena, bits, sizeof(bits));
}

static struct json *new_local_user(struct txn *t)
{
	struct arena *a = t->arena;
	const char *password = secret_new(t);

	return json_format(a,
		"{'apiVersion':'v1','kind':'Secret','type':'Opaque','metadata':{'namespace':%s,"
		"'name':%s,'labels':{%s:%s}},'data':{'username':%s,'password':%s}}",
		t->portal->ns, PEOPLE_ADMIN_SECRET, LABEL_PART_OF, PART_OF,
		base64_encode(a, "admin", strlen("admin")),
		base64_encode(a, password, strlen(password)));
}

/* Returns an entry of the Secret without the final line break that `echo` and editors add. */
static const char *secret_entry_read(struct txn *t, const struct json *secret, const char *key)
{
	const char *text = data_entry(t->arena, secret, key, NULL);
	size_t n = text ? strlen(text) : 0;

	while (n > 0 && strchr("\r\n", text[n - 1]))
		n--;
	return arena_dupn(t->arena, text ? text : "", n);
}

bool local_user_get(struct txn *t, struct local_user *ret)
{
	const struct json *secret;

	if (!settings_get(t, KIND_SECRET, PEOPLE_ADMIN_SECRET, &secret))
		return false;
	if (!secret) {
		struct json *made = new_local_user(t);

		txn_create(t, made);
		secret = made;
	}
	*ret = (struct local_user){ secret_entry_read(t, secret, "username"),
		secret_entry_read(t, secret, "password") };
	return true;
}

const char *local_password_mac(struct txn *t, const struct local_user *local)
{
	return seal_mac(t, "password of the local user", local->password);
}

bool secret_eq(const char *x, const char *y)
{
	unsigned char a[SHA256_BYTES];
	unsigned char b[SHA256_BYTES];
	unsigned int differ = 0;

	/* Compare hashes, so that the comparison takes the same time for any two secrets. */
	sha256(x, strlen(x), a);
	sha256(y, strlen(y), b);
	for (size_t i = 0; i < SHA256_BYTES; i++)
		differ |= (unsigned int)(a[i] ^ b[i]);
	return differ == 0;
}

void people_ensure_local_user(struct txn *t)
{
	struct local_user user;
	struct binding binding;

	if (!local_user_get(t, &user) || !binding_get(t, user.name, &binding))
		return;
	/* Reserve the local user's name. Otherwise an OpenID account could take that name, and its
	 * applications, after the local user is renamed. */
	if (!binding.user)
		binding_write(t, &(struct binding){ .user = user.name });
	t->response.status = 200;
}
