/* The certificate authorities of a libcurl handle. Only for lib/http. */
#ifndef LIB_HTTP_TRUST_H
#define LIB_HTTP_TRUST_H

#include <curl/curl.h>

/* Makes the handle trust the PEM certificates in `ca`, in addition to the system's. */
void trust_add(CURL *curl, const char *ca);

#endif
