/* The certificate authorities of a libcurl handle. Only for lib/http. */
#ifndef LIB_HTTP_TRUST_H
#define LIB_HTTP_TRUST_H

#include <curl/curl.h>

/* ca: PEM, trusted beside the system's certificates. */
void trust_add(CURL *curl, const char *ca);

#endif
