/* bus-access is the sidecar of the NATS server, and manages its TLS files, accounts and stored
 * quotas. This header has the state and the steps of one reconcile. */
#ifndef BUS_ACCESS_ACCESS_H
#define BUS_ACCESS_ACCESS_H

#include <stdint.h>

#include "lib/base/clock.h"
#include "lib/base/vec.h"
#include "lib/kube/ops.h"

#define BUS_ACCESS "bus-access"
#define OPERATOR_ACCOUNT "APIM" /* as in deploy/bus/nats.conf */
#define GATEWAY_ACCOUNT "GATEWAYS"
#define ACCOUNT_PREFIX "subscriber-"

struct bus;
struct options;

struct access {
	struct arena *arena;
	const struct options *options;
	struct kube_ops kube;
	int64_t now_s;
	int replicas;		/* the number of NATS servers, and of replicas of each stream */
	struct vec subscribers; /* struct object * */
	struct vec namespaces;	/* const char *: those that have APIs, or had some lately */

	/* set by tls_sync */
	bool requires_tls;
	const char *external_address; /* host:port, or NULL */
	const char *certificate;
	const char *ca;
};

static inline int64_t monotonic_ms(void)
{
	const struct clock_ops clock = clock_real();

	return clock.monotonic_us(clock.self) / 1000;
}

/* ---- tls.c ---- */

/* Reads the settings, creates a certificate if none exists, writes it for the server, and publishes
 * the CA to the operator's clients. The server cannot reload whether TLS is required, so that
 * setting is read only if before_start is set. */
bool tls_sync(struct access *x, bool before_start, struct err *err) MUST_CHECK;

/* Writes the certificate for the routes between servers. All pods derive the same CA. */
bool tls_prepare_routes(const struct access *x, struct err *err) MUST_CHECK;

/* ---- account.c: the NATS account of an EventSubscriber; pure ---- */

struct account {
	const char *name;
	const char *user;
	const char *password;
	const char *admin; /* manages the stream */
	const char *admin_password;
	const char *deliver;	   /* prefix on which the stream receives events */
	const struct json *stored; /* list of subjects in the stream */
	const struct json *live;   /* subjects for live subscriptions: `stored` plus usage events */
};

struct account account_of(const struct access *x, const struct json *subscriber);

/* Returns the server configuration for the accounts of all subscribers. */
const char *accounts_text(const struct access *x);

/* ---- gateways.c; pure ---- */

/* The value of the Secret's entry BUS_GATEWAY_KEY. */
const char *gateways_key(const struct access *x);
const char *gateways_text(const struct access *x); /* the server configuration for their users */

/* ---- subscriber.c ---- */

/* Connects to this pod's server as the administrator of an account. */
struct bus *admin_connect(
	const struct access *x, const char *user, const char *password, struct err *err) MUST_CHECK;

/* Writes the subscriber's stream, Secret and status, and returns whether it is Ready. The server
 * must have loaded its account. tls_failure is the error of tls_sync, or NULL. */
bool subscriber_reconcile(
	const struct access *x, const struct json *subscriber, const struct err *tls_failure);

/* Deletes a subscriber's stream. Call it before the account is removed from the server. */
bool subscriber_delete_stream(
	const struct access *x, const struct json *subscriber, struct err *err) MUST_CHECK;

/* ---- store.c ---- */

/* Runs before the server starts. Adopts streams of earlier releases, and deletes those of
 * subscribers that no longer exist and of namespaces without APIs. */
bool store_prepare(const struct access *x, struct err *err) MUST_CHECK;

/* Deletes the streams that a single server has left on the volume, if store_dir is the folder of
 * one of three servers. Returns whether there were any. */
bool store_remove_single_server(const char *store_dir);

/* Reports whether the volume still has a quota stream that an earlier release created for the
 * namespace. */
bool store_has_earlier_quotas(const struct access *x, const char *ns);

#endif
