/* The table of the variables with which a gateway can refuse to start. The launcher reads its
 * settings through it, and api-svc and toolkit check apply it before a rollout. */
#ifndef GATEWAY_CORE_CONTRACT_SETTING_H
#define GATEWAY_CORE_CONTRACT_SETTING_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"

struct err;

struct setting_variable {
	const char *variable;
	bool (*is_valid)(const struct setting_variable *s, const char *text);
	const char *expected;
	const char *meaning;		     /* for --help and the manual */
	const char *default_text;	     /* NULL: none */
	const char *characters;		     /* of a text */
	unsigned int otherwise, least, most; /* of a number */
	const char *companion;		     /* a variable that has to be set, too */
};

extern const struct setting_variable setting_variables[];
extern const size_t setting_variables_n;

/* A variable that is not in the table is valid. err quotes the value. */
bool setting_check(const char *variable, const char *text, struct err *err) MUST_CHECK;

/* The same for a value that must not be shown: what is expected, or NULL if the value is valid. */
const char *setting_expected(const char *variable, const char *text);

/* Fails if a variable is set without another one that it needs. */
bool setting_check_companions(bool (*is_set)(const void *self, const char *variable),
	const void *self, struct err *err) MUST_CHECK;

/* Both fail for a variable that is not in the table, so the launcher cannot have one that api-svc
 * does not check. With text NULL, the result is the default. */
bool setting_read_text(
	const char *variable, const char *text, const char **ret, struct err *err) MUST_CHECK;
bool setting_read_number(
	const char *variable, const char *text, unsigned int *ret, struct err *err) MUST_CHECK;

/* The name is meant to set the URL of a backend, although its case may be wrong. */
bool setting_looks_like_endpoint(const char *name);

#endif
