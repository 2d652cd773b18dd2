/* The headers that an API sets and removes, in requests or in responses. */
#ifndef GATEWAY_CORE_HTTP_HEADER_RULES_H
#define GATEWAY_CORE_HTTP_HEADER_RULES_H

#include "gateway/core/verdict.h"

struct token;

enum {
	HEADER_RULES_MAX = 64, /* entries of one list */
	HEADER_RULES_MAX_WITHHELD = 256,
	HEADER_RULES_MAX_NAME = 128,
};

enum header_action {
	HEADER_SET_IN_REQUEST,
	HEADER_REMOVE_FROM_REQUEST,
	HEADER_CHANGE_IN_RESPONSE,
};

/* The values of `fromRequest`. */
enum request_value {
	REQUEST_ADDRESS,
	REQUEST_URI,
	REQUEST_URL,
	REQUEST_PREFIX,
	REQUEST_ID,
	REQUEST_VALUE_UNKNOWN,
};

struct header_rules {
	struct answer_header *set;
	size_t n_set;
	struct answer_header *from_claims; /* the value is the claim's name; only in requests */
	size_t n_from_claims;
	/* Only in requests. The value is the name of an enum request_value. */
	struct answer_header *from_request;
	size_t n_from_request;
	struct contract_words remove;
	/* Only in requests: names that the gateway fills on another operation of the backend. The
	 * gateway supplies them without a value, so that no check sees the caller's either. */
	struct contract_words withheld;
	/* Only in requests: names that an APIPolicy has decided, and hooks cannot change. */
	struct contract_words locked;
	bool locks_service; /* the authorization service cannot change them either */

	/* The loader fills these. */
	struct span *names; /* set, from_claims, from_request, withheld and remove */
	size_t n_names;
	bool replaces_forwarded_for; /* X-Forwarded-For has only the client's address */
};

/* These return why a rule cannot use this name or value, with a remedy, or NULL if it can. */
const char *header_rule_name_error(const char *name, enum header_action action);
const char *header_rule_value_error(const char *value);

enum request_value request_value_parse(const char *name); /* `name` may be NULL */

/* Works like header_rule_name_error for an entry of `fromRequest`, where the value matters too. */
const char *header_rule_request_error(const char *name, enum request_value value);

/* Returns whether the rules replace or remove a header of this name, in any spelling that backends
 * treat as the same. */
bool header_rules_replace(const struct header_rules *rules, struct span name);

/* Returns whether the rules keep a caller's header from the backend. Unlike header_rules_replace,
 * it reads a final "*" in `remove` as any rest of a name, and covers the whole family of an
 * identity header that comes from a claim. */
bool header_rules_strip(const struct header_rules *rules, struct span name);

/* Returns whether the rules set this header, whatever the value's source. `rules` may be NULL. */
bool header_rules_set(const struct header_rules *rules, const char *name);

/* Works like header_rules_replace, but also before the rules are loaded. `rules` may be NULL. */
bool header_rules_name(const struct header_rules *rules, struct span name);

/* Returns a header that `needed` sets or removes, and that `given` does not treat in the same way.
 * Returns NULL if there is none. Both may be NULL. */
const char *header_rules_find_lacking(
	const struct header_rules *needed, const struct header_rules *given);

/* Returns whether an APIPolicy has locked this header. `rules` may be NULL. */
bool header_rules_lock(const struct header_rules *rules, const char *name);

/* Returns one value for each entry of from_claims, in the arena. A value is empty if the claim is
 * missing, or if a header cannot carry it unchanged. t may be NULL. */
struct span *header_rules_claims(
	struct arena *a, const struct header_rules *rules, const struct token *t);

/* Compares two loaded sets of response rules. NULL equals only NULL. */
bool header_rules_eq(const struct header_rules *x, const struct header_rules *y);

#endif
