/* Strict reading of JSON into structs, and writing them, by tables: a form has one row for each
 * member. Messages begin with the path. format.c has the forms of the contract. */
#ifndef GATEWAY_CORE_CONTRACT_FIELD_H
#define GATEWAY_CORE_CONTRACT_FIELD_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"

struct arena;
struct contract;
struct err;
struct json;
struct schema_set;

/* The members of shared rows, for all revisions of a contract that have the same schemas. */
struct contract_shared {
	struct arena *arena;
	unsigned char sha256[SHA256_BYTES]; /* of the JSON of all its members */
	struct map members;		    /* by a hash of the row's key and JSON */
	size_t pattern_bytes;		    /* outside of the arena */
	size_t n_users;
};

struct loader {
	struct arena *a;   /* the contract's */
	struct arena *tmp; /* JSON, dead when the contract is loaded */
	struct contract *c;
	struct err *err;
	struct schema_set *schemas;	/* NULL until the first is read */
	struct contract_shared *shared; /* NULL: the contract owns all its members */
};

/* Both return false. The first puts a place before a message: "paths[3]" + "method: …"; the second
 * is "key: expected …". */
bool field_within(struct err *err, const char *name, size_t i);
bool field_bad(struct loader *l, const char *key, const char *expected);

/* An object with no other members than these: a field this loader does not know might protect
 * something, and an older gateway must not start with it. */
bool field_object(
	struct loader *l, const struct json *v, const char *const *names, size_t n) MUST_CHECK;

bool field_text(
	struct loader *l, const struct json *o, const char *key, const char **ret) MUST_CHECK;
bool field_flag(struct loader *l, const struct json *o, const char *key, bool *ret) MUST_CHECK;
bool field_list(struct loader *l, const struct json *o, const char *key, size_t max,
	size_t *ret_n) MUST_CHECK;

enum row_type {
	ROW_TEXT,      /* const char *, of max bytes, or else CONTRACT_MAX_TEXT */
	ROW_FLAG,      /* bool */
	ROW_TOGGLE,    /* enum toggle, written as a boolean */
	ROW_NUMBER,    /* an integer from min to max; unsigned unless it has 64 bits */
	ROW_WORD,      /* an enum, written as words[value]; there are max words */
	ROW_INDEX,     /* size_t, into a list of the contract; absent is SIZE_MAX */
	ROW_REFERENCE, /* a pointer into a list of the contract, written as an index */
	ROW_OBJECT,    /* a struct of that form */
	ROW_POINTER,   /* a pointer to one */
	ROW_CUSTOM,
};

struct row {
	const char *key;
	enum row_type type;
	size_t offset;
	size_t size;	     /* of the member, or of one element of a list */
	size_t most;	     /* not 0: the member points to a list of so many elements at most, */
	size_t count_offset; /* and their number stands here */
	bool required;	     /* else it is not written while it has the value `absent` */
	bool not_empty;	     /* of a list */
	bool is_shared;	     /* a list or pointer that depends only on its JSON and the schemas */
	int64_t absent;
	int64_t min, max;
	const char *const *words;
	const struct form *form;
	size_t list_offset, list_count_offset, list_size; /* in struct contract */
	bool (*is_valid)(const char *text);
	const char *expected; /* for the message about a wrong text, word or index */
	bool (*is_written)(const void *object); /* instead of the rule for `absent` */
	bool (*read)(struct loader *l, const struct json *v, void *member);
	struct json *(*write)(struct arena *a, const void *member);
};

struct form {
	const struct row *rows; /* read in this order; the last has no key */
	size_t size;
	bool (*finish)(struct loader *l, void *object); /* optional: checks and derives members */
};

/* object is zeroed. */
bool form_read(
	struct loader *l, const struct form *f, const struct json *v, void *object) MUST_CHECK;
struct json *form_write(
	struct arena *a, const struct contract *c, const struct form *f, const void *object);

#endif
