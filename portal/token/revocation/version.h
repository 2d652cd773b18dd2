/* The versions of the live list. */
#ifndef PORTAL_TOKEN_REVOCATION_VERSION_H
#define PORTAL_TOKEN_REVOCATION_VERSION_H

enum live_version {
	LIVE_V1, /* for the gateway images of earlier releases */
	LIVE_V2,
	LIVE_VERSIONS,
};

#endif
