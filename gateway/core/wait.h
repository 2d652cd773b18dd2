/* The operations that a decision may have to wait for, each with its inputs and its result.
 *
 * A step fills in the question and calls verdict_await, which polls the caller of the core. If the
 * result is not there yet, the verdict is VERDICT_WAIT. The caller then gets the result, keeps it
 * with the request and decides again. So nothing is asked twice for one request.
 */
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

/* A request to a key manager to introspect a token. */
struct core_question {
	size_t scheme; /* index into contract.schemes */
	struct span token;

	/* The operation for which the token is checked. These are NULL if the result is the same
	 * for all operations. */
	const struct contract_api *api;
	const struct contract_path *path;
	const struct contract_operation *operation;
};

enum wait_kind {
	WAIT_LOGIN_BUDGET, /* the client's budget for checking uncached credentials */
	WAIT_ISSUER_KEYS,
	WAIT_INTROSPECTION,
	WAIT_AUTHORIZATION,
	WAIT_BODY, /* the result is core_request.body */
	WAIT_VALIDATION,
	WAIT_QUOTA, /* a lease from another replica; on a timeout, this one decides alone */
	WAIT_KINDS,
};

struct wait {
	enum wait_kind kind;
	union {
		struct {
			const struct contract_issuer *issuer; /* its keys may be outdated */
			bool has_kid;	 /* otherwise the token is not worth waiting for a fetch */
			bool has_failed; /* the result: whether the last fetch failed */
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
