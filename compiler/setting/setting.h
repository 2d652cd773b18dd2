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

enum {
	/* Each entry of the value protects the API: see lint/guards.h. */
	SETTING_HAS_GUARDS = 1 << 3,
	/* An APIPolicy may have the field. Its reader may then run twice, and the later value
	 * counts. */
	SETTING_IN_POLICY = 1 << 4,
	/* The value is a list of objects: see API_POLICY_PREFIX. */
	SETTING_NAMES_OBJECTS = 1 << 5,
};

/* What two sources of a setting give. */
enum merge_rule {
	MERGE_REPLACES,	     /* the stronger one's value, but a policy's map merges by key */
	MERGE_WHOLE_DEFAULT, /* the same, but a default applies whole or not at all */
	MERGE_MEMBERS,	     /* for each member, the value of the strongest source that has it */
	MERGE_ADDS, /* as MERGE_REPLACES, but the lists of an operation and of an override add to
		       the API's */
};

/* What `toolkit diff` does with a changed value. */
enum diff_rule {
	DIFF_WARNS,    /* the effect on callers depends on other objects, or on a script */
	DIFF_COMPARES, /* diff/diff.c has a rule for its member of the model */
	DIFF_IGNORES,  /* callers notice nothing */
};

/* The source that applies. Its reader writes into m->contract, m->inherited or op->contract. */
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
	/* The first version of a stage that has the field, and an extension x-apim-…. A reader
	 * raises m->need for a member that came later. */
	int since;
	void (*read)(const struct setting *s);
	const char *field; /* below spec, or in a rule of spec.operations; NULL: none */
	enum merge_rule merge;
	size_t flag; /* instead of a reader: the offset of a bool in struct contract_api */
	const char *if_turned_off; /* of a flag: what breaks for callers; NULL: nothing */
};

/* Runs the row's reader, and raises the model's need. */
void setting_read(const struct setting_row *row, const struct setting *s);

/* For a row with a flag. */
bool setting_is_on(const struct model *m, const struct setting_row *row);

struct setting_origin {
	struct place place;
	const struct json *value; /* what the API's stronger sources leave of it; NULL: nothing */
	const struct model_rule *rule; /* NULL: it is no rule */
	const char *policy;	       /* its name; NULL: the source is the API's own */
	bool is_default;	       /* of that policy, and no override */
};

/* struct setting_origin *, the strongest first: the API's own sources at the root (op is NULL) or
 * at an operation. */
struct vec setting_origins(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* What is left of them, as one value. NULL: nothing. */
const struct json *setting_own_value(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* By the name of an extension of the table. */
const struct setting_row *setting_row_get(const struct model *m, const char *name);

/* The strongest source at the root (op is NULL) or at an operation. Its value is NULL if that level
 * has none. */
struct place setting_source(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* The same by the name of an extension of the table. */
struct place setting_place(struct model *m, const struct model_operation *op, const char *name);

bool setting_has_field(const struct model *m, const char *field, enum extension_level level);

/* Calls the readers of the API's fields (op is NULL), or of the operation's rules, and for what
 * those leave of an extension. */
void settings_read_fields(struct model *m, struct model_operation *op);

#endif
