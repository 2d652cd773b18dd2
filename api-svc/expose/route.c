#include "api-svc/expose/route.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

char *route_url_path(struct arena *a, const char *base_path)
{
	struct str s;

	str_init(&s, a, 3 * strlen(base_path) + 1);
	for (const char *c = base_path; *c; c++)
		if (strchr("/:@!$&'()*+,;=", *c))
			str_addc(&s, *c);
		else
			str_add_url(&s, (const char[]){ *c, '\0' });
	return s.ptr;
}

struct ref route_gateway_ref(const struct inputs *in, enum kind kind, const char *text)
{
	const char *slash = strchr(text, '/');

	if (!slash)
		return (struct ref){ kind, in->ns, text };
	return (struct ref){ kind, arena_dupn(in->arena, text, (size_t)(slash - text)), slash + 1 };
}
