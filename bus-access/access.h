/* The state of one reconcile of bus-access, and its steps. README.md describes the program. */
#ifndef BUS_ACCESS_ACCESS_H
#define BUS_ACCESS_ACCESS_H

#include <stdbool.h>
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
	int replicas;		/* of the server, and so of each stream */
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
 * setting counts only `before_start`. */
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
	const struct json *live;   /* the same for plain subscriptions, which include usage */
};

struct account account_of(const struct access *x, const struct json *subscriber);

/* The accounts of all subscribers, for the server's configuration. */
const char *accounts_text(const struct access *x);

/* ---- gateways.c; pure ---- */

const char *gateways_key(const struct access *x);  /* for entry BUS_GATEWAY_KEY */
const char *gateways_text(const struct access *x); /* their users, for the server */

/* ---- subscriber.c ---- */

/* To the server of this pod, as the user who manages an account's stream. */
struct bus *admin_connect(
	const struct access *x, const char *user, const char *password, struct err *err) MUST_CHECK;

/* Writes stream, Secret and status, and returns whether the subscriber is Ready. The server has the
 * account already. tls_failure is the error of tls_sync, or NULL. */
bool subscriber_reconcile(
	const struct access *x, const struct json *subscriber, const struct err *tls_failure);

/* The server has the account still. */
bool subscriber_delete_stream(
	const struct access *x, const struct json *subscriber, struct err *err) MUST_CHECK;

/* ---- store.c ---- */

/* Before the server starts: adopts streams of earlier releases, and deletes those of subscribers
 * that no longer exist and of namespaces without APIs. */
bool store_prepare(const struct access *x, struct err *err) MUST_CHECK;

/* The volume has the stream that an earlier release made for the namespace's quotas. */
bool store_has_earlier_quotas(const struct access *x, const char *ns);

#endif
