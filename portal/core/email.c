#include "portal/core/email.h"

#include <string.h>

enum {
	MAX_BYTES = 254, /* RFC 5321, 4.5.3.1.3 */
};

bool email_is_valid(const char *text)
{
	const char *at = text ? strchr(text, '@') : NULL;

	if (!at)
		return false;
	for (const char *c = text; *c; c++)
		if ((unsigned char)*c <= ' ' || *c == 0x7f || strchr("\"(),:;<>[\\]", *c))
			return false;
	return at != text && at[1] && !strchr(at + 1, '@') && strlen(text) <= MAX_BYTES;
}
