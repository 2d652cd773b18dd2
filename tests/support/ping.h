/* The simplest request to an API server, for tests of connections and credentials. */
#ifndef TESTS_SUPPORT_PING_H
#define TESTS_SUPPORT_PING_H

struct err;
struct kube;

/* Requests /readyz. 403 is a success, too, because the server has then authenticated the client. */
bool kube_ping(struct kube *k, struct err *err);

#endif
