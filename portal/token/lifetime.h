/* How long an access token is valid. */
#ifndef PORTAL_TOKEN_LIFETIME_H
#define PORTAL_TOKEN_LIFETIME_H

enum {
	/* This must be shorter than the time for which a retired signing key is still published, or
	 * valid tokens could no longer be verified. */
	ACCESS_MAX_LIFE_S = 30 * 24 * 3600,
};

#endif
