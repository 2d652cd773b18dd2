/* A row of the table of settings in compiler/extension.c. */
#ifndef COMPILER_SETTING_ROW_H
#define COMPILER_SETTING_ROW_H

#include "compiler/openapi/model.h"

struct diff;
struct line_writer;
struct merged;
struct model_policy;
struct policy_subject;
struct rule_use;
struct setting_origin;

enum extension_level {
	EXTENSION_AT_ROOT,
	EXTENSION_AT_PATH,
	EXTENSION_AT_OPERATION
};

/* Flags for setting_row.levels, above the three bits of enum extension_level. */
enum {
	/* An APIPolicy may have the field. Its reader may then run twice, and the later value
	 * counts. */
	SETTING_IN_POLICY = 1 << 3,
	/* The value is a list of object names. See API_POLICY_PREFIX. */
	SETTING_NAMES_OBJECTS = 1 << 4,
	/* as_field removes unknown members, so a merged value is read as strictly as a field. */
	SETTING_MERGES_TO_FIELD = 1 << 5,
	/* The setting matters even for a hidden operation, because it locates that operation at the
	 * backend, where other calls must not reach it. */
	SETTING_APPLIES_IF_HIDDEN = 1 << 6,
	/* The value is checked against a caller's credentials, so an open route cannot have it. */
	SETTING_NEEDS_CREDENTIALS = 1 << 7,
	/* Each value may admit further callers, so a rule for a tag or a prefix cannot have it. */
	SETTING_OPENS = 1 << 8,
	SETTING_OPENS_IF_TRUE = 1 << 9, /* the same, but only for the value true */
	/* The setting keeps all calls from the backend, so a rule for "*" beats a route's value. */
	SETTING_CLOSES = 1 << 10,
	SETTING_FOR_ONE_PATH = 1 << 11, /* no value fits the operations of several paths */
	SETTING_NOT_IN_ROUTE = 1 << 12, /* although a rule may have the field */
	/* The audit of `apictl explain` lists the setting in its column `traffic`. */
	SETTING_OF_TRAFFIC = 1 << 13,
	/* A rule for a prefix does not replace a route's value. The reader runs for both, and a
	 * caller must satisfy both. */
	SETTING_JOINS_ROUTE = 1 << 14,
};

/* How two sources of a setting are combined. */
enum merge_rule {
	MERGE_REPLACES,	     /* the stronger value wins, but a policy's map merges by key */
	MERGE_WHOLE_DEFAULT, /* like MERGE_REPLACES, but a default is never merged by key */
	MERGE_MEMBERS,	     /* for each member, the value of the strongest source that has it */
	/* Like MERGE_REPLACES, but the lists of an operation and of an override are added to the
	 * API's list. */
	MERGE_ADDS,
	/* Like MERGE_REPLACES, but a rule replaces only the entries that it names. The row's
	 * `remainder` returns the others. */
	MERGE_BY_NAME,
};

/* What `toolkit diff` does with a changed value. */
enum diff_rule {
	DIFF_WARNS,    /* the effect on callers depends on other objects, or on a script */
	DIFF_COMPARES, /* the row's functions or diff/diff.c compare its effect */
	DIFF_IGNORES,  /* callers notice nothing */
};

/* The argument of a setting's reader, with the source that applies. The reader writes into
 * m->contract, m->inherited, op->contract or the result of setting_traffic. */
struct setting {
	struct reader *r;
	struct model *m;
	struct model_operation *op; /* NULL at the root */
	struct place p;
	bool is_default; /* only the defaults of APIPolicies have given the value */
};

/* Two values of a setting that are about to be merged. Neither is NULL. */
struct setting_pair {
	const struct json *weak;
	const struct json *strong;
	bool has_two_authors; /* an API and a policy, or two policies */
};

/* The defaults of a setting for which it matters whether the API has a document. Each is a value of
 * the field, such as "true" or "problem". */
struct setting_defaults {
	const char *with_document;
	const char *without_document;
	/* Sets the default without a document if no value of the field expresses it, and is
	 * otherwise NULL. Both texts then describe the defaults in words. */
	void (*apply_without_document)(struct model *m);
};

/* One setting. Code that walks the table never compares a row's name: whatever is special about a
 * setting is a flag or one of the functions here. Each function may be NULL. */
struct setting_row {
	const char *name;    /* of the extension */
	unsigned int levels; /* a bit for each enum extension_level, and SETTING_* */
	enum diff_rule diff;
	/* Although a rule may have the field, the extension is ignored at an operation. Documents
	 * that have it there would otherwise change their behaviour. */
	bool is_root_extension;
	void (*read)(const struct setting *s);
	const char *field; /* the key in spec or in a rule of spec.operations, or NULL */
	enum merge_rule merge;
	size_t flag;	     /* instead of a reader: the offset of a bool in struct contract_api */
	size_t traffic_flag; /* the same in struct contract_traffic */
	/* Describes what breaks for callers if the flag is turned off, or NULL. */
	const char *if_turned_off;
	struct setting_defaults defaults; /* empty if a document makes no difference */

	/* ---- why a level is missing ---- */

	/* Each text continues "because". A row without a field has no_field, and any other row has
	 * a text for each level that its field lacks. */
	const char *not_in_api;
	const char *not_in_rule;
	const char *not_in_policy;
	const char *no_field;

	/* ---- merging ---- */

	/* Returns the part of the weak value that is merged with the strong one, or NULL. */
	const struct json *(*remainder)(struct arena *a, const struct setting_pair *pair);
	/* Converts the extension at p to the form of the field. */
	struct json *(*as_field)(struct reader *r, struct place p);
	/* Replaces precedence_merge_policies (policy/precedence.h). */
	void (*merge_policies)(const struct policy_subject *s, const struct model_policy *trial,
		struct merged *ret);
	/* Returns the policy whose override names a service in addition to the API's, or NULL. */
	const struct model_policy *(*find_adding_policy)(
		struct model *m, const struct model_policy *trial);
	/* Gives an operation the value of an earlier one with the same rules, after the policies.
	 * A large value is then merged once, even if its rule matches thousands of operations. */
	void (*share)(
		struct arena *a, const struct model_operation *from, struct model_operation *to);
	/* Removes a policy's default from an operation whose backend has its own value. */
	void (*yield_to_backend)(
		struct contract_operation *op, const struct contract_endpoint *backend);

	/* ---- rules without an effect ---- */

	/* Returns why a rule's value has no effect on an operation (lint/obstacle.h), or NULL. */
	const char *(*find_obstacle)(const struct rule_use *use);

	/* ---- `explain` and `diff` ---- */

	/* Replaces describe_value (explain/settings.h). */
	void (*describe)(const struct line_writer *w, const struct setting_row *row);
	/* Returns the text for one entry of a list, which then gets a line of its own. */
	const char *(*describe_entry)(const struct line_writer *w, const char *entry);
	/* Report how a change affects the callers of the whole API, or of one operation. */
	void (*compare)(struct diff *d);
	void (*compare_operations)(struct diff *d, const struct model_operation *old,
		const struct model_operation *fresh);
};

#endif
