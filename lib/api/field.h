/* Members of a JSON object into members of a struct, by a table.
 *
 * Absent, null and "" leave the struct's member as it is. A member of another type, out of range or
 * not a name is a finding of kind FINDING_INVALID_FIELD and leaves it as it is, too.
 */
#ifndef LIB_API_FIELD_H
#define LIB_API_FIELD_H

#include <stddef.h>
#include <stdint.h>

struct arena;
struct findings;
struct json;

enum field_type {
	FIELD_STRING,	/* const char * */
	FIELD_STRINGS,	/* struct vec of const char * */
	FIELD_INT,	/* int64_t in [min, max] */
	FIELD_BOOL,	/* bool */
	FIELD_QUANTITY, /* const char *, of a string or a whole number */
	FIELD_OBJECT,	/* const struct json *, passed on to Kubernetes */
	FIELD_LIST,	/* the same */
};

enum field_flags {
	FIELD_REQUIRED = 1 << 0,
	FIELD_NAME = 1 << 1,	/* strings must be names that objects can have */
	FIELD_BY_HAND = 1 << 2, /* listed, but not read: the decoder looks at it, or nothing does */
	FIELD_SETTING = 1 << 3, /* of the gateway: the compiler reads and checks the value */
};

struct field {
	const char *key;
	size_t offset;
	enum field_type type;
	unsigned int flags;
	int64_t min;
	int64_t max;
};

enum {
	FIELD_MAX_ITEMS = 256, /* of a list of strings */
};

/* path: of the object, for findings ("spec.deploy"). object may be NULL or of any type. */
void fields_read(struct findings *f, const char *path, const struct json *object,
	const struct field *fields, size_t n, void *ret);

/* ---- the spec of a kind ---- */

/* The most that an edit causes. */
enum effect {
	EFFECT_NOTHING,
	EFFECT_UPDATE,	 /* of other objects; no pod is replaced */
	EFFECT_IN_PLACE, /* running pods take a new stage */
	EFFECT_ROLLOUT,
	EFFECT_BUILD,
	EFFECT_REFUSAL,
};

/* What the author of an object may do with a field under tenantIsolation (docs/security.md).
 * api-svc/validate/isolation.c enforces it for the kind API. */
enum tenant_rule {
	TENANTS_REFUSED, /* the object is not accepted if it has the field */
	TENANTS_CHECKED, /* some values are refused; without a check in isolation.c, all are */
	TENANTS_ALLOWED, /* no value reaches a Secret, or anything of another namespace */
};

/* A row of a kind's table, which ends with a row without a key. tests/unit/lib/api/test_tables.c
 * checks schema and manual against it. */
struct spec_field {
	struct field field; /* key: a path below spec, as "deploy.name" */
	enum effect effect;
	enum tenant_rule tenants; /* of a group: for all its members */
	const struct field
		*members; /* of an object or of a list's items, which the decoder reads itself */
	size_t n_members;
};

/* Rows of a decoder that reads into its struct written. After the rule for tenants come the type,
 * flags and bounds. A row without that rule does not compile. */
/* clang-format off */
#define SPEC_TENANTS(rule) SPEC_RULE_##rule
#define SPEC_RULE_TENANTS_REFUSED TENANTS_REFUSED
#define SPEC_RULE_TENANTS_CHECKED TENANTS_CHECKED
#define SPEC_RULE_TENANTS_ALLOWED TENANTS_ALLOWED
#define SPEC_FIELD(path, member, effect_, tenants_, ...) \
	{ .field = { .key = (path), offsetof(struct written, member), __VA_ARGS__ }, (effect_), \
	  SPEC_TENANTS(tenants_) }
#define SPEC_UNUSED(path, type) \
	{ .field = { .key = (path), 0, (type), FIELD_BY_HAND }, .tenants = TENANTS_ALLOWED }
#define SPEC_SETTING(path, tenants_, type) \
	{ .field = { .key = (path), 0, (type), FIELD_BY_HAND | FIELD_SETTING }, EFFECT_IN_PLACE, \
	  SPEC_TENANTS(tenants_) }
#define SPEC_GROUP(path, effect, tenants, fields) \
	{ { .key = (path), .flags = FIELD_BY_HAND }, (effect), SPEC_TENANTS(tenants), (fields), \
	  ARRAY_LEN(fields) }
/* clang-format on */

extern const struct spec_field api_fields[];
extern const struct spec_field api_policy_fields[];
extern const struct spec_field rate_limiting_fields[];
extern const struct spec_field security_fields[];
extern const struct spec_field shared_gateway_fields[];
extern const struct spec_field target_endpoint_fields[];

void spec_read(
	struct findings *f, const struct json *spec, const struct spec_field *table, void *ret);

/* Returns the row's path, as "spec.deploy.name" or "spec.ports", if spec has that field or group.
 * Otherwise NULL. */
const char *spec_path_if_given(
	struct arena *a, const struct json *spec, const struct spec_field *row);

/* The member is there and neither null nor "". */
bool field_given(const struct json *object, const char *key);

/* "path.key", in the arena of f. */
char *field_path(const struct findings *f, const char *path, const char *key);

#endif
