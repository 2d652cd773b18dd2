/* A lock that the launcher of the portal's nginx holds. The two containers of a pod share no
 * processes, so portal-svc learns from this lock that nginx has ended. */
#ifndef PORTAL_SERVER_NGINX_LOCK_H
#define PORTAL_SERVER_NGINX_LOCK_H

#include "lib/base/attr.h"

/* Takes the lock until the process ends. Sets errno if it fails. */
bool nginx_lock_take(void) MUST_CHECK;

bool nginx_lock_is_held(void);

#endif
