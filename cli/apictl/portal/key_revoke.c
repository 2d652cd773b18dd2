/* `apictl key revoke`: revokes a leaked API key at the portal that issued it. */
#include <string.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/portal/session.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"

#define PORTAL_KEY_AUDIENCE "http://org.wso2.apimgt/apikey"
#define BLANKS " \t\r\n"

enum {
	MAX_KEY_BYTES = 16 * 1024, /* gateways refuse longer headers */
};

static bool key_read(struct arena *a, const char **ret, struct err *err)
{
	char *text = arena_alloc(a, MAX_KEY_BYTES + 1);
	const size_t n = fread(text, 1, MAX_KEY_BYTES, stdin);
	char *rest;

	*ret = strtok_r(text, BLANKS, &rest);
	if (*ret && n < MAX_KEY_BYTES && !strtok_r(NULL, BLANKS, &rest))
		return true;
	return err_set(err, ERR_INVALID,
		"standard input must contain one key and nothing else: run 'apictl key revoke <FILE'");
}

/* Decodes the part of a JSON Web Token with which the text begins, or returns NULL. */
static const struct json *part_decode(struct arena *a, const char *text)
{
	struct err ignored;
	size_t n;

	text = base64url_decode(a, text, strcspn(text, "."), &n);
	return text ? json_parse(a, text, n, &ignored) : NULL;
}

/* Prints the edit that stops a credential which is not a portal's API key. */
static void edit_print(struct cli *cli, const char *key, const struct json *claims)
{
	const char *claim = json_get_str(claims, "jti") ? "jti" : "sub";

	if (json_get_str(claims, claim))
		(void)fprintf(cli->out,
			"Add this to spec.deny of each Security that accepts it:\n  - {claim: %s, values: [%s]}\n",
			claim, json_text(cli->arena, json_get(claims, claim)));
	else
		(void)fprintf(cli->out,
			"If this is a consumer's key, remove its hash from spec.consumers[].keySha256 of its Security:\n  %s\n",
			sha256_hex(cli->arena, key, strlen(key)));
}

/* Checks that the environment's portal publishes the signing key. The claim iss would not do,
 * because installations with the default URL share it. */
static bool issuer_check(struct cli *cli, const struct args *args, const char *kid, struct err *err)
{
	const struct json *keys;
	struct portal p;
	bool ok;

	if (!portal_connect(cli, args, args->environment, &p, err))
		return false;
	ok = portal_signing_keys(&p, &keys, err);
	portal_close(&p);
	if (!ok)
		return false;
	json_foreach (key, keys)
		if (str_eq(json_get_str(key, "kid"), kid))
			return true;
	return err_set(err, ERR_NOT_FOUND,
		"portal %s did not issue this key: choose another environment with -e",
		args->environment);
}

/* Sets args->environment to the only configured portal that has issued the key. */
static bool issuer_find(struct cli *cli, struct args *args, const char *kid, struct err *err)
{
	const char *found = NULL;
	struct config c;

	if (!config_read(cli->arena, &c, err))
		return false;
	json_foreach (environment, json_get(c.root, "environments")) {
		struct err why;

		args->environment = json_key(environment);
		if (!issuer_check(cli, args, kid, &why)) {
			if (why.code != ERR_NOT_FOUND)
				(void)fprintf(stderr, "Warning: %s\n", why.msg);
			continue;
		}
		/* A copy that was restored from a backup has the same keys. */
		if (found)
			return err_set(err, ERR_CONFLICT,
				"portals %s and %s both accept this key: revoke it at each, with -e",
				found, args->environment);
		found = args->environment;
	}
	args->environment = found;
	return found ||
	       err_set(err, ERR_NOT_FOUND,
		       "no reachable portal of 'apictl list envs' issued this key: add its portal with 'apictl add-env'");
}

static bool key_send(struct cli *cli, const struct args *args, const char *key, struct err *err)
{
	const struct portal_request q = { .part = SITE,
		.method = "POST",
		.path = "/keys/revoke",
		.body = json_format(cli->arena, "{'apikey':%s}", key) };
	struct portal_response r;
	struct portal p;
	bool ok;

	if (!session_open(cli, args, &p, err))
		return false;
	ok = portal_send(&p, &q, &r, err);
	portal_close(&p);
	if (!ok)
		return false;
	if (!json_get_str(r.json, "id") || !json_get_str(r.json, "application") ||
		!json_get_str(r.json, "owner"))
		return err_set(err, ERR_UNAVAILABLE,
			"portal %s did not confirm the revocation; check the URL: apictl list envs",
			args->environment);
	(void)fprintf(cli->out, "Revoked key %s of application \"%s\" (%s) in portal %s.\n",
		json_get_str(r.json, "id"), json_get_str(r.json, "application"),
		json_get_str(r.json, "owner"), args->environment);
	return true;
}

bool key_revoke_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct args chosen = *args;
	const struct json *claims;
	const char *key, *kid, *dot;

	if (!key_read(cli->arena, &key, err))
		return false;
	dot = strchr(key, '.');
	claims = dot ? part_decode(cli->arena, dot + 1) : NULL;
	kid = json_get_str(part_decode(cli->arena, key), "kid");
	if (!kid || !str_eq(json_get_str(claims, "aud"), PORTAL_KEY_AUDIENCE)) {
		edit_print(cli, key, claims);
		return err_set(err, ERR_INVALID,
			"nothing was revoked, because this is not an API key of a portal: make the edit above, or find other kinds of credentials in docs/how-to/stop-a-leaked-credential.md");
	}
	if (args->environment ? !issuer_check(cli, args, kid, err)
			      : !issuer_find(cli, &chosen, kid, err))
		return false;
	return key_send(cli, &chosen, key, err);
}
