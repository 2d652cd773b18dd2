/* How long an access token is valid. */
#ifndef PORTAL_TOKEN_LIFETIME_H
#define PORTAL_TOKEN_LIFETIME_H

enum {
	ACCESS_LIFE_S = 3600,
	/* Shorter than the time for which a retired signing key is still published. */
	ACCESS_MAX_LIFE_S = 30 * 24 * 3600,
};

#endif
