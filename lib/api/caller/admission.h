/* Values and rules of a Security that both the operator and gateways interpret. */
#ifndef LIB_API_CALLER_ADMISSION_H
#define LIB_API_CALLER_ADMISSION_H

struct arena;

/* An entry with this `audience` accepts tokens for any audience. */
#define SECURITY_ANY_AUDIENCE "*"

/* The audience of the portal's tokens, and of those of WSO2 API Manager up to 3.1. */
#define SECURITY_GATEWAY_AUDIENCE "http://org.wso2.apimgt/gateway"

/* The claims in which a Security's file stores a consumer's expiry; see expiry.h. */
#define EXPIRY_CLAIM "#expires"	  /* the first second in which the keys are refused */
#define EXPIRY_KEYS_CLAIM "#keys" /* the hashes of expired keys, which the log still names */

/* A closure is the reason why a Security admits nobody. It is stored as the value of a deny entry
 * for this claim, so that a gateway which does not know closures still loads the file. Gateways log
 * the value after the Security's name. */
#define SECURITY_CLOSURE_CLAIM "#closed"
#define SECURITY_DELETED "was deleted"
#define SECURITY_OTHER_TYPE "has another type now"
#define SECURITY_OTHER_KEY_MANAGER "no longer names this key manager"
#define SECURITY_DENY_TOO_LARGE "has a deny list that is too large"

/* Returns whether an entry that requires this claim needs no `audience`. Such a claim names the
 * client, or it names the issuer in order to accept all of its tokens. */
bool claim_replaces_audience(const char *claim);

/* An issuer that serves all customers of a service and lets them choose the audience, as GitHub
 * Actions does. Its entry admits nobody, unless it requires a claim that names an owner. */
struct public_issuer;

/* Returns the public issuer of an entry. Returns NULL if its issuer is not public, or its audience
 * is that of a sign-in for all of the issuer's users. Either argument may be NULL. */
const struct public_issuer *public_issuer_find(const char *issuer, const char *audience);
bool public_issuer_has_owner_claim(const struct public_issuer *p, const char *claim);

/* Returns the message, with its remedy, for an entry that names no owner. */
const char *public_issuer_explain(struct arena *a, const struct public_issuer *p);

#endif
