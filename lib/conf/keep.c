/* Keeps the last valid value of a configuration key that has become missing or invalid, so that a
 * typo does not reset a setting to its default. conf_add_valid collects the valid values under
 * names of the form "CONFIGMAP.KEY". They are stored in the ConfigMap CONF_STATUS, and later reads
 * get them in conf_input.kept. */
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/conf/keys.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"

/* The security-related keys whose value in a new installation differs from that of an unset key. */
static const struct strict_value {
	enum conf_object object;
	const char *key;
	const char *text;
} strict_values[] = {
	{ CONF_CONTROLLER, "buildNamespace", "wso2-builds" },
	{ CONF_CONTROLLER, "imagesWithCredentials", "own" },
	{ CONF_CONTROLLER, "networkPolicies", "true" },
	{ CONF_CONTROLLER, "preserveClientAddress", "true" },
	{ CONF_CONTROLLER, "tenantIsolation", "true" },
	{ CONF_APIM, "apiKeyMaxSeconds", "7776000" },
	{ CONF_APIM, "httpsOnly", "true" },
	{ CONF_APIM, "jwtTokenCacheExpiryTime", "60000" },
};

void conf_input_set(struct conf_input *in, enum conf_object o, const struct json *object,
	const struct json *status)
{
	in->objects[o] = object;
	in->kept[o] = json_get(status, "data");
	in->is_missing[o] = !object;
}

/* Returns whether keys of this type take free text. For them "default" is an ordinary value, and
 * the empty string selects the default. deploy/dist/chart.sh has the same list. */
static bool is_free_text(enum conf_type type)
{
	return type == CONF_TEXT || type == CONF_NAME || type == CONF_HOST || type == CONF_READ;
}

bool conf_is_default(enum conf_type type, const char *text)
{
	return !is_free_text(type) && type != CONF_MODE && str_eq_nocase(text, "default");
}

/* Returns whether the ConfigMap lacks the key. An empty value counts as missing, except for free
 * text. */
static bool is_missing(const struct json *object, const struct conf_key *k)
{
	const char *text = json_str(json_path(object, "data", k->key, NULL));

	return !text || (!*text && !is_free_text(k->type));
}

/* Returns the finding that rejects the key's value, or NULL if the value was accepted. A finding
 * about one entry ("….mgwSecrets[2]") rejects the whole list. */
static const struct finding *refusal_find(const struct findings *found, const char *path)
{
	size_t n = strlen(path);

	vec_foreach (const struct finding *, x, &found->all)
		if (finding_is_fatal(x->kind) && strncmp(x->path, path, n) == 0 &&
			(x->path[n] == '\0' || x->path[n] == '['))
			return x;
	return NULL;
}

/* Quotes a value for a message. Returns "" if the value is long or has several lines. */
static const char *value_quote(struct arena *a, const char *text)
{
	return strchr(text, '\n') || strlen(text) > 100 ? "" : arena_printf(a, " \"%s\"", text);
}

static void note_missing(struct conf_read *r, const char *path, const char *text)
{
	finding_add(r->findings, FINDING_INVALID_FIELD, path,
		"is missing; the last valid value%s stays in force until the key is set",
		value_quote(r->arena, text));
}

static void note_invalid(
	struct conf_read *r, const char *path, const struct finding *x, const char *text)
{
	/* The finding's last clause, after the semicolon, is replaced with our own. */
	const char *end = strrchr(x->message, ';');

	finding_add(r->findings, FINDING_INVALID_FIELD, path,
		"%.*s; the last valid value%s stays in force",
		(int)(end ? end - x->message : (ptrdiff_t)strlen(x->message)), x->message,
		value_quote(r->arena, text));
}

static void note_missing_config_map(struct conf_read *r, enum conf_object o)
{
	finding_add(r->findings, FINDING_INVALID_FIELD, conf_object_name(o),
		"the ConfigMap is missing, so its last valid values or the defaults are in force; create it again "
		"(to return to the strict defaults, delete ConfigMap " CONF_STATUS ")");
}

/* Returns the key that a path "CONFIGMAP.KEY" names, or NULL if ConfigMap o has no such key. */
static const struct conf_key *key_of_path(enum conf_object o, const char *path)
{
	const char *name = conf_object_name(o);
	const size_t prefix = strlen(name) + 1;

	if (strlen(path) <= prefix || !str_starts(path, name))
		return NULL;
	return conf_key_find(name, path + prefix);
}

/* Restores the last valid values in one ConfigMap of `in`, and returns whether it restored any. If
 * `found` is NULL, it restores the missing keys, and otherwise those that the findings reject. */
static bool config_map_restore(struct conf_read *r, struct conf_input *in, enum conf_object o,
	const struct findings *found)
{
	const struct json *object = in->objects[o];
	struct json *data = NULL;

	json_foreach (m, in->kept[o]) {
		const char *path = json_key(m);
		const char *text = json_str(m);
		const struct conf_key *k = key_of_path(o, path);
		const struct finding *refusal = found ? refusal_find(found, path) : NULL;
		bool needs_value;

		if (!k || str_empty(text))
			continue;
		needs_value = found ? refusal != NULL : is_missing(object, k);
		if (!needs_value || str_eq(text, json_str(json_path(object, "data", k->key, NULL))))
			continue;
		/* Copy the ConfigMap's data, if it has any, before the first change. */
		if (!data && object)
			data = json_dup(r->arena, json_get(object, "data"));
		if (!data)
			data = json_object(r->arena);
		json_set_str(r->arena, data, k->key, text);
		if (found)
			note_invalid(r, path, refusal, text);
		else if (object)
			note_missing(r, path, text);
	}
	if (!data)
		return false;
	if (!object)
		note_missing_config_map(r, o);
	in->objects[o] = json_format(r->arena, "{'data':%j}", data);
	return true;
}

/* Returns whether the key chartConfigMaps lists this ConfigMap as one that the Helm chart
 * manages. */
static bool chart_renders(const struct conf_input *in, enum conf_object o)
{
	const char *names =
		json_str(json_path(in->objects[CONF_CONTROLLER], "data", "chartConfigMaps", NULL));

	return names && strstr(names, conf_object_name(o));
}

/* Returns whether the Helm chart rendered this ConfigMap at some earlier time. This is recorded
 * with the last valid values, because Helm removes the name from chartConfigMaps before it deletes
 * the ConfigMap. */
static bool chart_has_rendered(const struct conf_input *in, enum conf_object o)
{
	return json_get(in->kept[o], conf_object_name(o)) != NULL;
}

/* Returns whether the ConfigMap is missing and has no last valid values, so that the strict values
 * of a new installation apply to it. */
static bool conf_takes_strict_values(const struct conf_input *in, enum conf_object o)
{
	bool has_strict_keys = false;

	if (!in->is_missing[o])
		return false;
	json_foreach (m, in->kept[o])
		if (key_of_path(o, json_key(m)))
			return false;
	for (size_t i = 0; i < ARRAY_LEN(strict_values); i++)
		has_strict_keys |= strict_values[i].object == o;
	return has_strict_keys;
}

/* Returns the strict values in the form of last valid ones. They are therefore recorded, and a
 * ConfigMap that is later created with a few keys weakens none of the others. */
static struct json *strict_values_json(struct arena *a, enum conf_object o)
{
	struct json *values = json_object(a);

	for (size_t i = 0; i < ARRAY_LEN(strict_values); i++)
		if (strict_values[i].object == o)
			json_set_str(a, values,
				arena_printf(a, "%s.%s", conf_object_name(o), strict_values[i].key),
				strict_values[i].text);
	return values;
}

/* If Helm has deleted a ConfigMap, as in a rollback, the deletion is intended, and the last valid
 * values are dropped. */
void conf_keep_missing(struct conf_read *r, struct conf_input *in)
{
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++) {
		if (!in->objects[o] && chart_has_rendered(in, o) && !chart_renders(in, o))
			in->kept[o] = NULL;
		if (conf_takes_strict_values(in, o))
			in->kept[o] = strict_values_json(r->arena, o);
		(void)config_map_restore(r, in, o, NULL);
	}
}

bool conf_keep_invalid(struct conf_read *r, struct conf_input *in, const struct findings *found)
{
	bool kept = false;

	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		kept = config_map_restore(r, in, o, found) || kept;
	return kept;
}

/* If the list of findings was truncated, it is unknown which values are valid, so no new value is
 * recorded. */
void conf_add_valid(struct arena *a, const struct conf_input *used, const struct findings *found,
	enum conf_object o, struct json *ret)
{
	/* chart_has_rendered looks for this entry, and ignores its value. */
	if (chart_renders(used, o) || chart_has_rendered(used, o))
		json_set_str(a, ret, conf_object_name(o), "from the chart");
	for (size_t i = 0; i < conf_keys_n; i++) {
		const struct conf_key *k = &conf_keys[i];
		const char *path;
		const char *text;

		if (!str_eq(k->object, conf_object_name(o)) || k->type == CONF_IGNORED)
			continue;
		path = arena_printf(a, "%s.%s", k->object, k->key);
		text = json_str(json_path(used->objects[o], "data", k->key, NULL));
		if (found->left_out > 0 || refusal_find(found, path))
			text = json_get_str(used->kept[o], path);
		if (!str_empty(text) && !conf_is_default(k->type, text))
			json_set_str(a, ret, path, text);
	}
}
