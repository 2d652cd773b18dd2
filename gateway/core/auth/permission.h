/* Decides what a caller may do. Each kind of credential only establishes who the caller is, as a
 * struct token with issuer, subject, claims and scopes. All guards are applied here (ADR 140). */
#ifndef GATEWAY_CORE_AUTH_PERMISSION_H
#define GATEWAY_CORE_AUTH_PERMISSION_H

#include "gateway/core/auth/jwt/token.h"

struct decision;

enum credential_kind {
	CREDENTIAL_CERTIFICATE,
	CREDENTIAL_SESSION, /* a forward service verifies it afterwards */
	CREDENTIAL_PASSWORD,
	CREDENTIAL_JWT,
	CREDENTIAL_OPAQUE_TOKEN,
	CREDENTIAL_CONSUMER_KEY,
	CREDENTIAL_GATEWAY_KEY,
	CREDENTIAL_PORTAL_KEY,
};

/* A credential that is genuine, and neither expired nor revoked. */
struct credential {
	enum credential_kind kind;
	const struct token *token;
	struct contract_words required_scopes; /* by the entry of `security` that is being tried */
	bool needs_subscription;
	/* An API key that is required besides the credential that identifies the caller. */
	bool is_additional;
};

struct permission {
	enum refusal_id refusal; /* REFUSAL_NONE if the call is permitted */
	const char *detail;	 /* for the log; may be NULL */
};

/* Applies the guards of the request's operation: deny lists, the API's state, claims, scopes and
 * the subscription, in this order. */
struct permission permission_decide(const struct decision *d, const struct credential *c);

/* Applies the deny list of each of the operation's Securities that could know the caller, even if
 * another Security has verified the credential. This is the first step of permission_decide. */
struct permission deny_lists_match(const struct decision *d, const struct credential *c);

#endif
