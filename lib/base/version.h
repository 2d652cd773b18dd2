/* The version of all programs, images and packages. Scripts read it with deploy/dist/version.sh. */
#ifndef LIB_BASE_VERSION_H
#define LIB_BASE_VERSION_H

#define APIM_VERSION "0.12.0"

/* The only release from which running gateways can be upgraded to this version. */
#define APIM_PREVIOUS_VERSION "0.11.0"

#endif
