/* One request, handled as an optimistic transaction over Kubernetes objects.
 *
 * A handler is a pure function of a struct txn. It reads the portal's cache, records the objects
 * that it wants to read or write, and fills the response. txn_run then does the I/O. If an object
 * has not been read yet, or a write conflicts, txn_run reads the object, discards the handler's
 * results and runs the handler again. The response is sent when everything is written. Requests to
 * other servers are recorded like reads, and each is made only once.
 *
 * Many functions that take a transaction return false or NULL if "the handler must return". They
 * have then either set an error response, or requested a read and set t->incomplete.
 */
#ifndef PORTAL_CORE_TXN_H
#define PORTAL_CORE_TXN_H

#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "lib/base/map.h"
#include "lib/base/vec.h"
#include "portal/web/request.h"

struct clock_ops;
struct fetch_ops;
struct json;
struct kube_ops;
struct portal;
struct router;
struct totals_ops;
struct txn;

typedef void txn_fn(struct txn *t);

/* The roles of callers, in ascending order of privilege. */
enum role {
	ROLE_NONE,     /* a visitor, or a namespace publisher without another role */
	ROLE_CUSTOMER, /* from outside the company: see plans.h */
	ROLE_SUBSCRIBER,
	ROLE_PUBLISHER,
	ROLE_ADMIN,
};

struct caller {
	const char *user; /* NULL for an anonymous caller */
	enum role role;
	struct vec groups; /* const char *, for APIs with restricted visibility */
	/* The space-separated scopes of the REST token. This is NULL for a session, which is
	 * limited only by its role. */
	const char *scope;
	struct vec namespaces; /* const char *: those of a namespace publisher (caller.h) */
	/* The OpenID account, as a stored person without its groups (people/person.h). It is NULL
	 * for the built-in user. */
	const struct json *account;
	/* Identifies the password or personal token that the caller has sent, or that obtained the
	 * REST token. It is NULL for a session. */
	const char *password_mac;
	const char *suspension; /* its reason, or NULL if the caller is not suspended */
};

enum {
	TXN_MAX_PARAMS = 4
};

/* A query for stored usage totals, and its result. See portal/usage/total.h. */
struct txn_totals {
	/* A NATS subject filter, or NULL if there is no query. A query for monthly totals may have
	 * several filters, separated by spaces. */
	const char *filter;
	int64_t since_s; /* only for daily totals */

	bool done;
	const char *failure; /* an error message for the user, or NULL on success */
	struct vec texts;    /* const char *, sorted by subject */
	/* The start of the first day that the daily totals cover. It is 0 if they reach back
	 * beyond since_s, and INT64_MAX if there are none. */
	int64_t first_day_s;
};

struct totals_ops {
	void *self;
	/* Fills failure, or texts and first_day_s. */
	void (*read)(void *self, struct arena *a, struct txn_totals *wanted);
};

struct txn {
	/* Handlers use these members directly. */
	struct arena *arena;   /* a handler's allocations are freed before it runs again */
	struct arena *lasting; /* lives as long as the transaction; txn_run sets it */
	struct portal *portal;
	const struct router *router;
	const struct web_request *request;
	const struct json *json;	    /* the body of a route that takes JSON: an object */
	const char *params[TXN_MAX_PARAMS]; /* the path parameters, in order */
	struct caller caller;
	int64_t now_s;
	struct web_response response;
	const char *cause; /* of a failure, for the log; it may contain internal names */

	/* Handlers fill these members through the functions below. */
	struct vec reads;   /* struct txn_read * */
	struct vec fetches; /* struct txn_fetch * */
	struct vec changes; /* struct txn_change * */
	struct vec events;  /* struct txn_event * */
	struct vec notices; /* struct json *: see portal/mail/notice.h */
	struct txn_totals totals;
	bool incomplete; /* the handler has to run again after a read */

	/* A handler sets has_more if its changes are only one batch of its work. After writing
	 * them, txn_run forgets what it has read, and runs the handler again. */
	bool has_more;
	struct vec batch;    /* const char *: the handler's names for the items of this batch */
	struct map finished; /* the set of those names from the batches that are written */

	struct map blocked_apis; /* a cache of blocked_owners.c, which lasts for one run */

	const struct clock_ops *clock;
	const struct fetch_ops *fetch;
	const struct totals_ops *usage;
};

struct txn_read {
	struct object object;
	struct arena *arena; /* owns object.json */
	bool done;
};

/* An HTTP request to another server, and its response. */
struct txn_fetch {
	const char *url;
	const char *method; /* defaults to POST if there is a body, and otherwise to GET */
	/* A NULL-terminated list of "Name: value", or NULL for the default headers. */
	const char *const *headers;
	const char *form; /* the body, or NULL; urlencoded unless the headers name another type */
	size_t form_n;	  /* 0 if the body is a C string */
	const char *authorization; /* the value of that header, or NULL */
	const char *ca;	      /* a PEM certificate to trust in addition to the system's, or NULL */
	bool plain_http;      /* allows a URL without TLS */
	bool any_certificate; /* skips verification, for self-signed gateways in the cluster */
	int max_age_s;	      /* allows a cached response to a GET up to this age */
	/* The user who calls an API from the portal's console, or NULL for the portal's own
	 * requests. */
	const char *console_user;

	bool done;
	int status;	    /* 0 if there was no response, and body then has the reason */
	bool is_too_large;  /* the status is 0 because the response's body exceeded the limit */
	bool is_timeout;    /* the status is 0 because the response took too long */
	bool is_over_limit; /* the status is 0 because the console has too many calls */
	const char *body;   /* never NULL once done */
	size_t body_n;
	struct vec lines; /* char *, the raw header lines of the response */
	int took_ms;
};

struct fetch_ops {
	void *self;
	/* Fills status, body and body_n. */
	void (*fetch)(void *self, struct arena *a, struct txn_fetch *f);
};

enum change_type {
	CHANGE_CREATE, /* conflicts if the object exists */
	CHANGE_UPDATE, /* conflicts if the object has changed since it was read */
	CHANGE_DELETE,
};

struct txn_change {
	enum change_type type;
	struct ref ref;
	const char *uid;
	struct json *body;
};

/* A CloudEvent for evt.portal.<what>, published after the changes. */
struct txn_event {
	const char *what;    /* "subscription.created" */
	const char *subject; /* "admin/default-apictl-app" */
	struct json *data;
	const char *api; /* "<namespace>/<name>" of the API that it concerns, or NULL */
	bool is_only_logged;
};

/* Gets an object from the API server. *ret is NULL if it does not exist. Returns false if the
 * object has to be read first: the handler must then return at once, and runs again. */
bool txn_get(struct txn *t, struct ref ref, const struct json **ret) MUST_CHECK;

/* Returns the response to an HTTP request, which is identified by its url and form. Returns NULL if
 * the request has to be made first: the handler must then return at once, and runs again. */
const struct txn_fetch *txn_fetch(struct txn *t, struct txn_fetch wanted);

/* Returns the usage totals that were written since since_s. A run can make only one query.
 * Returns NULL on a failure, which t->totals.failure describes, or if the totals have to be read
 * first: the handler must then return at once, and runs again. */
const struct vec *txn_totals(struct txn *t, const char *filter, int64_t since_s);

/* These functions queue writes, which are carried out in order after the handler has returned. A
 * body needs kind, apiVersion, metadata.namespace and metadata.name. */
void txn_create(struct txn *t, struct json *body);
void txn_update(struct txn *t, const struct json *from, struct json *body);
void txn_delete(struct txn *t, const struct json *object);

/* Creates a ConfigMap that the portal watches, or updates the one that was read. */
void txn_put_config_map(
	struct txn *t, const struct json *from, const char *name, const struct json *data);

/* Queues an event. If it concerns an API, the subject or the member "api" of the data is its id. */
void txn_event(struct txn *t, const char *what, const char *subject, struct json *data);

/* Queues a line for the log of changes, without publishing an event. */
void txn_log(struct txn *t, const char *what, const char *subject, const char *api);

/* Returns a new version 4 UUID. */
char *txn_uuid(struct txn *t);

/* Returns the entry of t->reads for an object, and adds one if necessary. txn_run uses it. */
struct txn_read *txn_read_entry(struct txn *t, struct ref ref);

/* Runs the handler and carries out its writes. Responds with 503 and Retry-After if the API server
 * is unavailable, and with 409 if the writes keep conflicting. */
void txn_run(struct txn *t, txn_fn *handler, const struct kube_ops *kube);

#endif
