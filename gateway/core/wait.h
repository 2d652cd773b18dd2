/* The asynchronous operations that the decision about a request may have to wait for, such as
 * fetching an issuer's keys.
 *
 * The core does no I/O. It fills in the inputs of a struct wait and calls verdict_await. If the
 * result is not available yet, the verdict is VERDICT_WAIT. The nginx module then performs the
 * operation, stores the result with the request and runs the decision again.
 */
#ifndef GATEWAY_CORE_WAIT_H
#define GATEWAY_CORE_WAIT_H

#include <stddef.h>

#include "gateway/core/contract/contract.h"
#include "lib/base/span.h"

struct answer;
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
	/* A part of a rate limit from another replica; after a timeout, the gateway decides
	 * alone. */
	WAIT_QUOTA,
	WAIT_CHALLENGE, /* the response of an ACME solver; see port80.h */
	WAIT_KINDS,
};

struct wait {
	enum wait_kind kind;
	union {
		struct {
			const struct contract_issuer *issuer; /* its keys may be outdated */
			bool has_kid;	 /* only a token with a key id waits for the fetch */
			bool has_failed; /* the result: whether the last fetch failed */
		} keys;
		struct {
			struct core_question question;
			const struct introspection *result;
		} introspection;
		struct {
			const struct contract_authorization *service;
			const struct contract_operation *operation;
			struct span path;
			struct span claims; /* JSON */
			/* These three are only for forward authentication; see forward_call. */
			const char *host;
			const char *uri;
			const char *return_uri;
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
		struct {
			const struct contract_target *solver;
			const char *host;
			const char *path;
			const struct answer *response; /* the result; NULL if the call failed */
			const char *failure;
		} challenge;
	};
};

#endif
