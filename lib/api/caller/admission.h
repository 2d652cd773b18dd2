/* Values in a Security's file that both the operator and gateways interpret. */
#ifndef LIB_API_CALLER_ADMISSION_H
#define LIB_API_CALLER_ADMISSION_H

/* An entry with this `audience` accepts tokens for any audience. */
#define SECURITY_ANY_AUDIENCE "*"

/* The audience of the portal's tokens, and of those of WSO2 API Manager up to 3.1. */
#define SECURITY_GATEWAY_AUDIENCE "http://org.wso2.apimgt/gateway"

/* A closure is the reason why a Security admits nobody. It is stored as the value of a deny entry
 * for this claim, so that a gateway which does not know closures still loads the file. Gateways log
 * the value after the Security's name. */
#define SECURITY_CLOSURE_CLAIM "#closed"
#define SECURITY_DELETED "was deleted"
#define SECURITY_OTHER_TYPE "has another type now"
#define SECURITY_OTHER_KEY_MANAGER "no longer names this key manager"
#define SECURITY_DENY_TOO_LARGE "has a deny list that is too large"

#endif
