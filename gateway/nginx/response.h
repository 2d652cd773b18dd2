/* Every response of every listener goes through the steps that response.c lists. */
#ifndef GATEWAY_NGINX_RESPONSE_H
#define GATEWAY_NGINX_RESPONSE_H

#include "gateway/nginx/apim.h"

void response_init(void);

#endif
