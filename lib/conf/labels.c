/* The key inheritedLabels of controller-config. */
#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/base/str.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"

/* Returns whether the operator or a controller of Kubernetes recognizes its objects by this label.
 */
static bool label_is_reserved(const char *key)
{
	static const char *const reserved[] = { "app.kubernetes.io/managed-by", "pod-template-hash",
		"controller-uid", "job-name" };

	for (size_t i = 0; i < ARRAY_LEN(reserved); i++)
		if (str_eq(key, reserved[i]))
			return true;
	return str_starts(key, "apim.wso2.com/") || str_starts(key, "batch.kubernetes.io/");
}

void conf_check_labels(struct conf_read *r, struct vec *keys)
{
	static const char path[] = "controller-config.inheritedLabels";
	struct vec valid = { 0 };

	vec_foreach (char *, key, keys) {
		if (!name_is_annotation(key))
			finding_add(r->findings, FINDING_INVALID_FIELD, path,
				"\"%.100s\" is not the key of a label, expected a list such as \"team, example.com/cost-center\"; the entry is ignored",
				key);
		else if (label_is_reserved(key))
			finding_add(r->findings, FINDING_ADJUSTED, path,
				"\"%.100s\" is not inherited, because the operator or Kubernetes sets that label; remove the entry",
				key);
		else
			vec_add(r->arena, &valid, key);
	}
	*keys = valid;
}

struct vec conf_inherited_labels(
	struct arena *a, const struct json *controller, const struct json *status)
{
	struct conf_input in = { 0 };
	struct findings ignored;
	struct conf conf;

	in.objects[CONF_CONTROLLER] = controller;
	in.kept[CONF_CONTROLLER] = json_get(status, "data");
	findings_init(&ignored, a);
	conf_read(a, &in, &conf, &ignored);
	return conf.inherited_labels;
}
