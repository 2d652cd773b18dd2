/* Sign-in at the company's OpenID provider: authorization code with PKCE (RFC 7636, RFC 9700).
 *
 * Nothing is stored between the redirect to the provider and the callback. The state parameter is a
 * sealed text, from which the verifier and the nonce are derived. A cookie binds the state to the
 * browser that began the sign-in, which prevents login CSRF.
 */
#ifndef PORTAL_PEOPLE_SIGN_IN_H
#define PORTAL_PEOPLE_SIGN_IN_H

struct txn;

enum {
	SIGN_IN_LIFE_S = 1800, /* leaves time to find a second factor or choose a new password */
};

#define SIGN_IN_COOKIE "__Host-apim-sign-in"
#define ID_TOKEN_COOKIE "__Host-apim-id-token" /* for the sign-out */

/* Handlers of /auth/login, /auth/register, /auth/callback and /auth/logout. */
void sign_in(struct txn *t);
void sign_up(struct txn *t);
void sign_in_callback(struct txn *t);
void sign_out(struct txn *t);

#endif
