/* `apictl key new`: generates an API key for a consumer of a Security. */
#include <errno.h>
#include <string.h>
#include <sys/random.h>

#include "cli/apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The prefix lets secret scanners recognize a key, and distinguishes a key from its hash. */
#define KEY_PREFIX "apim_"

enum {
	KEY_BYTES = 32,
};

bool key_new_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct arena *a = cli->arena;
	unsigned char bytes[KEY_BYTES];
	const char *key, *hash;

	if (args->output && !str_eq(args->output, "json"))
		return cli_misused(cli, err, "--output is \"%.32s\", expected json", args->output);
	if (getrandom(bytes, sizeof(bytes), 0) != (ssize_t)sizeof(bytes))
		return err_set(err, ERR_UNAVAILABLE, "cannot get random bytes: %s",
			strerrordesc_np(errno));
	key = arena_printf(a, KEY_PREFIX "%s", base64url_encode(a, bytes, sizeof(bytes)));
	hash = sha256_hex(a, key, strlen(key));
	if (args->output)
		(void)fprintf(cli->out, "%s\n",
			json_text(a, json_format(a, "{'key':%s,'keySha256':%s}", key, hash)));
	else
		(void)fprintf(cli->out, "key: %s\nkeySha256: [\"%s\"]\n", key, hash);
	return true;
}
