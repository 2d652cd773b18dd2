/* Finds the Securities of a SharedGateway's members. The gateway reads each Security once, and not
 * each member's copy of it (ADR 152). */
#ifndef API_SVC_SHARED_USED_SECURITIES_H
#define API_SVC_SHARED_USED_SECURITIES_H

#include "lib/base/vec.h"

struct inputs;
struct json;
struct member;
struct needs;
struct pack;

/* A Security's file is named <api>_<security>.json, or _<security>.json if all members share it. */
#define SECURITY_FILE_SUFFIX ".json"
#define SECURITY_VERSION_SUFFIX ".version"

/* The contents of that file, as JSON strings in base64. */
struct security_file {
	const struct json *text;    /* NULL if there is no file */
	const struct json *version; /* NULL for a deny list without credentials */
};

struct used_security {
	const char *name;
	struct vec members;	      /* struct member * */
	const struct member *copier;  /* a member with a copy of its credentials, or NULL */
	const struct json *deny_list; /* a member's copy of its deny list, or NULL */
	bool had_own_default;	      /* see struct inputs; true if it is so for any member */
};

/* Returns the Securities (struct used_security *) that these members use. */
struct vec used_securities_find(const struct inputs *in, const struct vec *members);
void used_securities_need(const struct inputs *in, struct needs *n);

/* Returns the file that pods should have. That of a deleted Security is closed. */
struct security_file used_security_file(const struct inputs *in, const struct used_security *s);

/* Returns the name of a packed member whose deleted default Security closes that file for all
 * members, or NULL. */
const char *used_securities_default_closer(const struct inputs *in, const struct vec *members);

/* Returns the key of a Security's file in a live pack, whichever member it is for, or NULL. */
const char *security_file_find(
	const struct inputs *in, const struct pack *pack, const char *security);

/* Returns the file with that key in a live pack. The key may be NULL. */
struct security_file security_file_read(
	const struct inputs *in, const struct pack *pack, const char *key);

#endif
