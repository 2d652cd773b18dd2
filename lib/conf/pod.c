#include "lib/conf/pod.h"

#include <string.h>

#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

enum {
	/* A pod's annotations are limited to 256 KiB, and may also hold the API's settings. */
	MAX_TEXT = 32 * 1024,
};

struct conf_pod {
	const struct json *members;
};

/* ---- reading ---- */

static bool annotation_is_valid(const struct json *entry)
{
	return json_is_str(entry) && name_is_annotation(json_key(entry)) &&
	       !str_starts(json_key(entry), "apim.wso2.com/");
}

/* Checks an entry of nodeSelector or labels. A label's key has the syntax of an annotation's key.
 * Its value is empty, or has that syntax without a prefix. */
static bool selector_is_valid(const struct json *entry)
{
	const char *value = json_str(entry);

	return value && name_is_annotation(json_key(entry)) &&
	       (!*value || (name_is_annotation(value) && !strchr(value, '/')));
}

static bool label_is_valid(const struct json *entry)
{
	return annotation_is_valid(entry) && selector_is_valid(entry) &&
	       !str_eq(json_key(entry), "app");
}

static bool variable_is_valid(const struct json *entry)
{
	const char *name = json_get_str(entry, "name");

	return name && name_is_env(name) && json_get_str(entry, "value") && json_len(entry) == 2;
}

static bool name_is_valid(const struct json *value)
{
	return json_is_str(value) && name_is_subdomain(json_str(value));
}

static const struct member {
	const char *key;
	const char *parent; /* its parent in the pod template, or NULL for a field of a container */
	bool (*is_valid)(const struct json *value);
	bool (*entry_is_valid)(const struct json *entry); /* NULL for a string */
	const char *expected;
} members[] = {
	{ "labels", "metadata", json_is_object, label_is_valid,
		"a mapping of labels to strings, without app and apim.wso2.com/" },
	{ "annotations", "metadata", json_is_object, annotation_is_valid,
		"a mapping of annotations to strings, without apim.wso2.com/" },
	{ "nodeSelector", "spec", json_is_object, selector_is_valid,
		"a mapping of labels to strings" },
	{ "tolerations", "spec", json_is_array, json_is_object, "a list as in a pod" },
	{ "affinity", "spec", json_is_object, json_is_object, "a mapping as in a pod" },
	{ "priorityClassName", "spec", name_is_valid, NULL, "a valid object name" },
	{ "serviceAccountName", "spec", name_is_valid, NULL, "a valid object name" },
	{ "env", NULL, json_is_array, variable_is_valid, "a list of name and value, both strings" },
};

static const struct member *member_find(const char *key)
{
	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if (str_eq(members[i].key, key))
			return &members[i];
	return NULL;
}

static bool member_check(struct arena *a, const struct json *value, struct err *err)
{
	const struct member *m = member_find(json_key(value));
	size_t i = 0;

	if (!m)
		return err_set(err, ERR_INVALID,
			"%.64s is unknown, expected labels, annotations, nodeSelector, tolerations, "
			"affinity, priorityClassName, serviceAccountName or env",
			json_key(value));
	if (!m->is_valid(value))
		return err_set(
			err, ERR_INVALID, "%s is not valid, expected %s", m->key, m->expected);
	json_foreach (entry, value) {
		if (!m->entry_is_valid(entry))
			return err_set(err, ERR_INVALID, "%s[%.100s] is not valid, expected %s",
				m->key,
				json_is_object(value) ? json_key(entry) : arena_printf(a, "%zu", i),
				m->expected);
		i++;
	}
	return true;
}

static bool settings_parse(struct arena *a, const char *text, struct conf_pod *ret, struct err *err)
{
	if (strlen(text) > MAX_TEXT)
		return err_set(err, ERR_INVALID, "has %zu bytes, expected at most %d", strlen(text),
			MAX_TEXT);
	ret->members = yaml_parse(a, text, strlen(text), NULL, err);
	if (!ret->members)
		return false;
	if (!json_is_object(ret->members))
		return err_set(err, ERR_INVALID, "is not a YAML mapping");
	json_foreach (value, ret->members)
		if (!member_check(a, value, err))
			return false;
	return true;
}

const struct conf_pod *conf_read_pod(struct conf_read *r, const char *key)
{
	const char *text = conf_yaml(r, CONF_CONTROLLER, key);
	struct conf_pod *settings;
	struct err err;

	if (!text)
		return NULL;
	settings = arena_alloc(r->arena, sizeof(*settings));
	if (settings_parse(r->arena, text, settings, &err))
		return settings;
	finding_add(r->findings, FINDING_INVALID_FIELD,
		arena_printf(r->arena, "%s.%s", conf_object_name(CONF_CONTROLLER), key),
		"%s; the key is ignored", err.msg);
	return NULL;
}

/* ---- applying ---- */

/* Returns whether the list has an entry of the same name or, for an entry without a name, an equal
 * entry. */
static bool list_has(const struct json *list, const struct json *entry)
{
	const char *name = json_get_str(entry, "name");

	json_foreach (other, list)
		if (name ? str_eq(json_get_str(other, "name"), name) : json_equal(other, entry))
			return true;
	return false;
}

/* Merges `value` into the parent's member of the same name. Existing values win, and lists and
 * objects gain the entries that they lack. */
static void member_merge(struct arena *a, struct json *parent, const struct json *value)
{
	const struct json *existing = json_get(parent, json_key(value));
	struct json *all;

	/* An empty list or mapping adds nothing. */
	if (!json_is_str(value) && json_len(value) == 0)
		return;
	all = json_dup(a, existing && !json_is_null(existing) ? existing : value);
	json_foreach (entry, value)
		if (json_is_array(all) && !list_has(all, entry))
			json_add(all, json_dup(a, entry));
		else if (json_is_object(all) && !json_get(all, json_key(entry)))
			json_set(a, all, json_key(entry), json_dup(a, entry));
	json_set(a, parent, json_key(value), all);
}

/* Merges `value` into the container called `name`, if the pod's `list` of containers has one. */
static void containers_merge(struct arena *a, struct json *spec, const char *list,
	const struct json *value, const char *name)
{
	struct json *all = json_array(a);

	json_foreach (container, json_get(spec, list)) {
		struct json *copy = json_dup(a, container);

		if (str_eq(json_get_str(container, "name"), name))
			member_merge(a, copy, value);
		json_add(all, copy);
	}
	if (json_len(all) > 0)
		json_set(a, spec, list, all);
}

void conf_pod_apply_to(struct arena *a, const struct conf_pod *settings, struct json *template,
	const char *container)
{
	if (!settings)
		return;
	for (size_t i = 0; i < ARRAY_LEN(members); i++) {
		const struct json *value = json_get(settings->members, members[i].key);
		struct json *spec = json_sub(a, template, "spec");

		if (!value)
			continue;
		if (members[i].parent) {
			member_merge(a, json_sub(a, template, members[i].parent), value);
		} else {
			containers_merge(a, spec, "initContainers", value, container);
			containers_merge(a, spec, "containers", value, container);
		}
	}
}
