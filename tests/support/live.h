/* Reads the portal's live list as a gateway does. */
#ifndef TESTS_SUPPORT_LIVE_H
#define TESTS_SUPPORT_LIVE_H

#include <string.h>

#include "gateway/core/auth/live/format.h"
#include "gateway/core/auth/revoked.h"

#define LIVE_PATH "/gateway/live" LIVE_V2_SUFFIX

static inline bool live_text_refuses(struct arena *a, const char *text, const char *jti)
{
	return revoked_judge(revoked_read_live(a, text, strlen(text), NULL), a, jti) != LIVE_VALID;
}

#endif
