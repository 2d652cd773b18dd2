/* The portal's keys, made once for all tests of a program: three RSA keys take a second. */
#ifndef TESTS_SUPPORT_KEYRING_H
#define TESTS_SUPPORT_KEYRING_H

struct memory;
struct portal;

/* Stores the Secret in the cluster, and shows it to the portal. */
void keyring_put(struct memory *cluster, struct portal *portal);

#endif
