/* What the files of lib/conf share while one configuration is read. Internal to lib/conf. */
#ifndef LIB_CONF_READ_H
#define LIB_CONF_READ_H

#include "lib/conf/conf.h"
#include "lib/conf/keys.h"

struct conf_read {
	struct arena *arena;
	const struct conf_input *in;
	struct findings *findings;
};

/* NULL when absent or empty. */
const char *conf_text(const struct conf_read *r, enum conf_object o, const char *key);

/* The same for YAML: as shipped, some hold nothing but comments, which is as good as absent. */
const char *conf_yaml(const struct conf_read *r, enum conf_object o, const char *key);

/* lib/conf/keep.c: keys that are missing, or that `found` refuses, get their last valid value in
 * `in`. What is kept is a finding of r. The message of a refusal ends with what is done instead,
 * after its last semicolon; that is replaced. */
void conf_keep_missing(struct conf_read *r, struct conf_input *in);
bool conf_keep_invalid(struct conf_read *r, struct conf_input *in, const struct findings *found);

/* Adds the valid values of an object, as conf_valid returns them. */
void conf_add_valid(struct arena *a, const struct conf_input *used, const struct findings *found,
	enum conf_object o, struct json *ret);

/* The text of a key of that type asks for the default. */
bool conf_is_default(enum conf_type type, const char *text);

void conf_read_exposure(struct conf_read *r, struct conf *ret);
void conf_read_hosts(struct conf_read *r, struct conf *ret);
/* Removes the keys of inheritedLabels that cannot be inherited, with a finding for each. */
void conf_check_labels(struct conf_read *r, struct vec *keys);
void conf_read_mounts(struct conf_read *r, struct conf *ret);
/* NULL: the key of controller-config is not set, or not valid. */
const struct conf_pod *conf_read_pod(struct conf_read *r, const char *key);
void conf_read_tracing(struct conf_read *r, struct conf_tracing *t);
/* Names between commas; one that is not valid as that of `what` ("a Secret") is a finding at the
 * path. */
void conf_split_names(struct conf_read *r, const char *path, const char *what,
	bool (*is_valid)(const char *name), const char *text, struct vec *ret);

void conf_read_registry(struct conf_read *r, struct conf_registry *ret);

#endif
