/* Email addresses. */
#ifndef PORTAL_CORE_EMAIL_H
#define PORTAL_CORE_EMAIL_H

/* Returns whether the text is a single address that is safe to use in a mailto: link, a list, a
 * header and an SMTP command. Accepts NULL. */
bool email_is_valid(const char *text);

#endif
