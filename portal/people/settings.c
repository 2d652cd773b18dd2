#include "portal/people/settings.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/plan/reasons.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

bool settings_get(struct txn *t, enum kind kind, const char *name, const struct json **ret)
{
	const struct json *known =
		indexer_get(portal_indexer(t->portal, kind), t->arena, t->portal->ns, name);

	if (str_eq(meta_label(known, LABEL_PART_OF), PART_OF)) {
		*ret = known;
		return true;
	}
	return txn_get(t, (struct ref){ kind, t->portal->ns, name }, ret);
}

const char *settings_first_line(struct arena *a, const char *text)
{
	size_t n;

	if (!text)
		return NULL;
	text += strspn(text, " \r\n\t");
	for (n = strcspn(text, "\r\n"); n > 0 && strchr(" \t", text[n - 1]);)
		n--;
	return n > 0 ? arena_dupn(a, text, n) : NULL;
}

const char *settings_line(struct arena *a, const struct json *settings, const char *key)
{
	return settings_first_line(a, data_entry(a, settings, key, NULL));
}
