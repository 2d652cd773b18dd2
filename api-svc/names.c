#include "api-svc/names.h"

#include <string.h>

#include "lib/api/derived_name.h"
#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"

char *names_dockerfile(struct arena *a, const char *api)
{
	return arena_printf(a, "%s-dockerfile", api);
}

char *names_gateway_conf(struct arena *a, const char *api)
{
	return arena_printf(a, "%s-mgw-conf", api);
}

char *names_stub(struct arena *a, const char *api)
{
	return arena_printf(a, "%s-stub", api);
}

static bool is_named_after(const char *definition, const char *api)
{
	const char *rest = definition + strlen(api);

	return str_starts(definition, api) && (*rest == '\0' || *rest == '-');
}

char *names_processed(struct arena *a, const char *api, const char *definition)
{
	if (is_named_after(definition, api))
		return name_fit(a, definition, "-mgw", SUBDOMAIN_MAX_CHARS);
	return names_processed_long(a, api, definition);
}

char *names_processed_long(struct arena *a, const char *api, const char *definition)
{
	return name_fit(a, arena_printf(a, "%s-mgw-%s", api, definition), "", SUBDOMAIN_MAX_CHARS);
}

char *names_document(struct arena *a, const char *api, const char *processed)
{
	char *prefix = arena_printf(a, "%s-mgw-", api);
	size_t n = strlen(processed);

	if (str_starts(processed, prefix))
		return arena_dup(a, processed + strlen(prefix));
	/* Copies of what administrators mount may end like that, too. */
	if (!str_ends(processed, "-mgw") ||
		str_starts(processed, arena_printf(a, "%s" CONF_MOUNT_COPY, api)))
		return NULL;
	return arena_dupn(a, processed, n - strlen("-mgw"));
}

char *names_portal_api(struct arena *a, const char *api, size_t document)
{
	return document == 0 ? arena_dup(a, api) : arena_printf(a, "%s.%zu", api, document + 1);
}

char *names_credentials(struct arena *a, const char *api, const char *security)
{
	return arena_printf(a, "%s-credentials-%s", api, security);
}

char *names_deny_lists(struct arena *a, const char *api)
{
	return arena_printf(a, "%s-deny-lists", api);
}

char *names_stage(struct arena *a, const char *api, const char *hash)
{
	return arena_printf(a, "%s-stage-%s", api, hash);
}

char *names_member(struct arena *a, const char *api, const char *gateway)
{
	return arena_printf(a, "%s.member-of.%s", api, gateway);
}

char *names_gateway_state(struct arena *a, const char *gateway)
{
	return arena_printf(a, "%s.state", gateway);
}

char *names_gateway_container(struct arena *a, const char *api)
{
	const size_t room = LABEL_MAX_CHARS - strlen(GATEWAY_CONTAINER_PREFIX);

	return arena_printf(a, GATEWAY_CONTAINER_PREFIX "%s", name_fit(a, api, "", room));
}

struct ref names_target_endpoint(struct arena *a, const char *ns, const char *name)
{
	const char *dot = strrchr(name, '.');

	if (!dot || dot == name || !dot[1])
		return (struct ref){ KIND_TARGET_ENDPOINT, ns, name };
	return (struct ref){ KIND_TARGET_ENDPOINT, arena_dup(a, dot + 1),
		arena_dupn(a, name, (size_t)(dot - name)) };
}
