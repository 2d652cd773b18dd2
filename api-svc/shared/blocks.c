/* The file has the format of the live list. A comment with a member's name precedes its lines. */
#include "api-svc/shared/blocks.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/shared/members.h"
#include "api-svc/shared/packs.h"
#include "lib/api/object.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	SHARES_BYTES = 64 * 1024, /* about 1,000 documents */
};

/* Returns the lines between the heading and the next one, or NULL if the file lacks the heading. */
static const char *section_find(struct arena *a, const char *file, const char *heading)
{
	const char *start = file ? strstr(file, heading) : NULL;

	if (!start)
		return NULL;
	start += strlen(heading);
	return arena_dupn(a, start, strcspn(start, "#"));
}

void blocks_pack(const struct inputs *in, const struct vec *members, struct pack *pack)
{
	struct arena *a = in->arena;
	const char *packed = data_entry(a, pack->live, PORTAL_BLOCKS_FILE, NULL);
	struct str text;

	str_init(&text, a, SIZE_MAX);
	vec_foreach (const struct member *, m, members) {
		const char *heading = arena_printf(a, "# %s\n", m->name);
		const struct json *secret;
		const char *lines;

		if (member_source(in, m, names_deny_lists(a, m->name), &secret) == SOURCE_AWAITED)
			lines = section_find(a, packed, heading);
		else
			lines = data_entry(a, secret, PORTAL_BLOCKS_FILE, NULL);
		if (str_empty(lines))
			continue;
		str_add(&text, heading);
		if (strlen(lines) <= SHARES_BYTES / members->n)
			str_add(&text, lines);
		else
			str_addf(&text, "api:%s/%s blocked\n", in->ns, m->name);
	}
	if (text.len > 0)
		json_set_str(
			a, pack->data, PORTAL_BLOCKS_FILE, base64_encode(a, text.ptr, text.len));
	pack->bytes += text.len;
}
