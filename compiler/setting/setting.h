/* A setting of the gateway, and which of its sources applies.
 *
 * A setting has up to two sources: an extension of the document, and a field of the API. From the
 * weakest to the strongest: the root's extension, the operation's extension, the API's field, and
 * the last matching rule of spec.operations. setting/extension.c has the table of all settings.
 * APIPolicies add defaults below these and overrides above them: see policy/apply.h.
 */
#ifndef COMPILER_SETTING_SETTING_H
#define COMPILER_SETTING_SETTING_H

#include "compiler/openapi/model.h"

enum extension_level {
	EXTENSION_AT_ROOT,
	EXTENSION_AT_PATH,
	EXTENSION_AT_OPERATION
};

/* Flags for setting_row.levels, above the three bits of enum extension_level. */
enum {
	/* Each entry of the value protects the API: see lint/guards.h. */
	SETTING_HAS_GUARDS = 1 << 3,
	/* An APIPolicy may have the field. Its reader may then run twice, and the later value
	 * counts. */
	SETTING_IN_POLICY = 1 << 4,
	/* The value is a list of object names. See API_POLICY_PREFIX. */
	SETTING_NAMES_OBJECTS = 1 << 5,
};

/* How two sources of a setting are combined. */
enum merge_rule {
	MERGE_REPLACES,	     /* the stronger value wins, but a policy's map merges by key */
	MERGE_WHOLE_DEFAULT, /* like MERGE_REPLACES, but a default is never merged by key */
	MERGE_MEMBERS,	     /* for each member, the value of the strongest source that has it */
	/* Like MERGE_REPLACES, but the lists of an operation and of an override are added to the
	 * API's list. */
	MERGE_ADDS,
};

/* What `toolkit diff` does with a changed value. */
enum diff_rule {
	DIFF_WARNS,    /* the effect on callers depends on other objects, or on a script */
	DIFF_COMPARES, /* diff/diff.c has a rule for its member of the model */
	DIFF_IGNORES,  /* callers notice nothing */
};

/* The argument of a setting's reader, with the source that applies. The reader writes into
 * m->contract, m->inherited or op->contract. */
struct setting {
	struct reader *r;
	struct model *m;
	struct model_operation *op; /* NULL at the root */
	struct place p;
};

struct setting_row {
	const char *name;    /* of the extension */
	unsigned int levels; /* a bit for each enum extension_level, and SETTING_* */
	enum diff_rule diff;
	/* The first version of the gateway's settings format (the "stage") that supports this field
	 * or x-apim-… extension. For a member that was added later, `read` raises m->need itself.
	 */
	int since;
	void (*read)(const struct setting *s);
	const char *field; /* the key in spec or in a rule of spec.operations, or NULL */
	enum merge_rule merge;
	size_t flag; /* instead of a reader: the offset of a bool in struct contract_api */
	/* Describes what breaks for callers if the flag is turned off, or NULL. */
	const char *if_turned_off;
};

/* Runs the row's reader, and raises the stage version that the model needs. */
void setting_read(const struct setting_row *row, const struct setting *s);

/* Returns the value of a row's flag. */
bool setting_is_on(const struct model *m, const struct setting_row *row);

struct setting_origin {
	struct place place;
	/* The part that the API's stronger sources do not replace, or NULL. */
	const struct json *value;
	const struct model_rule *rule; /* NULL unless the source is a rule */
	const char *policy; /* the policy's name, or NULL for one of the API's own sources */
	bool is_default;    /* the value is the policy's default rather than its override */
};

/* Returns the API's own sources (struct setting_origin *) for an operation or, if op is NULL, for
 * the root. The strongest comes first. */
struct vec setting_origins(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* Returns the merged value of those sources, or NULL if there is none. */
const struct json *setting_own_value(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* Returns the row of an extension, which must be in the table. */
const struct setting_row *setting_row_get(const struct model *m, const char *name);

/* Returns the strongest source at the root (op is NULL) or at an operation. Its value is NULL if
 * that level has none. */
struct place setting_source(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* Works like setting_source, but takes the name of an extension. */
struct place setting_place(struct model *m, const struct model_operation *op, const char *name);

bool setting_has_field(const struct model *m, const char *field, enum extension_level level);

/* Calls the readers of the API's fields (op is NULL), or of the operation's rules. Also reads the
 * members of an extension that these do not replace. */
void settings_read_fields(struct model *m, struct model_operation *op);

#endif
