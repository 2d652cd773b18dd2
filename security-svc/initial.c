#include "security-svc/initial.h"

#include <string.h>

#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

#define VARIABLE "INITIAL_SECURITY"

const char *const initial_security_env[] = { VARIABLE, NULL };

bool initial_security_create(const struct runtime *rt, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct ref security = { KIND_SECURITY, rt->system_ns, DEFAULT_SECURITY };
	const char *text = json_get_str(rt->env, VARIABLE);
	/* The Security's first reconcile writes this ConfigMap. If it exists, the Security was
	 * created before, and must not come back after an administrator has deleted it. */
	struct object record = { .ref = { KIND_CONFIG_MAP, rt->system_ns, CONF_STATUS } };
	const struct json *manifest;
	const struct json *live;

	if (str_empty(text))
		return true;
	manifest = json_parse(a, text, strlen(text), err);
	if (!manifest)
		return err_wrap(err, VARIABLE);
	if (!ref_eq(ref_of(manifest), security))
		return err_set(err, ERR_INVALID, VARIABLE ": is not the manifest of %s",
			ref_text(a, security));
	if (!rt->kube.get(rt->kube.self, a, &record, 1, err))
		return false;
	if (record.json)
		return true;
	if (!rt->kube.create(rt->kube.self, a, manifest, rt->service->name, &live, err))
		return err->code == ERR_CONFLICT;
	log_info("created the default Security", kv_str("object", ref_text(a, security)));
	return true;
}
