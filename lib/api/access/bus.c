#include "lib/api/access/bus.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"

enum {
	PASSWORD_BYTES = 20,
};

char *bus_derive(struct arena *a, const char *key, const char *purpose)
{
	unsigned char mac[SHA256_BYTES];

	hmac_sha256(key, strlen(key), purpose, strlen(purpose), mac);
	return hex(a, mac, PASSWORD_BYTES);
}

char *bus_gateway_user(struct arena *a, const char *ns)
{
	return arena_printf(a, "gateway-%s", ns);
}

char *bus_quota_user(struct arena *a, const char *ns)
{
	return arena_printf(a, "quotas-%s", ns);
}
