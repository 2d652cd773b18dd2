/* What a decision needs from outside, and the typed result.
 *
 * A step fills in the question and calls verdict_await, which polls the caller of the core. If the
 * result is not there yet, the verdict is VERDICT_WAIT. The caller then gets the result, keeps it
 * with the request and decides again. So nothing is asked twice for one request. */
#ifndef GATEWAY_CORE_WAIT_H
#define GATEWAY_CORE_WAIT_H

#include <stdbool.h>
#include <stddef.h>

#include "gateway/core/contract/contract.h"
#include "lib/base/span.h"

struct body_check;
struct body_result;
struct authorization;
struct introspection;

/* What a key manager is asked. */
struct core_question {
	size_t scheme; /* index into contract.schemes */
	struct span token;

	/* The use of it that is asked about; NULL: the token is good for all or for none. */
	const struct contract_api *api;
	const struct contract_path *path;
	const struct contract_operation *operation;
};

enum wait_kind {
	WAIT_LOGIN_BUDGET, /* the client's budget for credentials that no cache knows */
	WAIT_ISSUER_KEYS,
	WAIT_INTROSPECTION,
	WAIT_AUTHORIZATION,
	WAIT_BODY, /* the result is core_request.body */
	WAIT_VALIDATION,
	WAIT_QUOTA, /* of other replicas; after this wait, the limit is decided without them */
	WAIT_KINDS,
};

struct wait {
	enum wait_kind kind;
	union {
		struct {
			const struct contract_issuer *issuer; /* its keys may be outdated */
			bool has_kid;	 /* otherwise the token is not worth waiting for a fetch */
			bool has_failed; /* result: the last fetch */
		} keys;
		struct {
			struct core_question question;
			const struct introspection *result;
		} introspection;
		struct {
			struct span path;
			struct span claims; /* JSON */
			const struct authorization *result;
		} authorization;
		struct {
			size_t max_bytes;
		} body;
		struct {
			const struct body_check *check;
			struct span body; /* unless it is streamed */
			struct body_result *result;
		} validation;
	};
};

#endif
