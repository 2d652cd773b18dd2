/* One request, handled as an optimistic transaction over Kubernetes objects.
 *
 * A handler is a pure function of a struct txn: it reads the portal's state, notes the objects that
 * it wants to read or write, and fills the response. txn_run carries that out. If an object was not
 * known yet, or somebody else changed it first, it is read and the handler runs again from the
 * beginning: what an earlier run noted is forgotten. The response is sent when everything is
 * written. Requests to other servers are noted like reads, and each is made once.
 */
#ifndef PORTAL_CORE_TXN_H
#define PORTAL_CORE_TXN_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/api/object.h"
#include "lib/base/attr.h"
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

/* Who asks, as far as the request proves it. */
enum role {
	ROLE_NONE,     /* nobody has signed in */
	ROLE_CUSTOMER, /* from outside the company: see plans.h */
	ROLE_SUBSCRIBER,
	ROLE_PUBLISHER,
	ROLE_ADMIN,
};

struct caller {
	const char *user; /* NULL: nobody */
	enum role role;
	struct vec groups; /* const char *: for APIs that only some may see */
	const char *scope; /* of the REST token, words between blanks; NULL: a session, which may
			      all that its role may */
};

enum {
	TXN_MAX_PARAMS = 4
};

/* Stored totals of usage: see portal/usage/total.h. */
struct txn_totals {
	const char *filter; /* of subjects; NULL: none are wanted */
	int64_t since_s;

	bool done;
	const char *failure; /* why they are not there, for people; NULL: they are */
	struct vec texts;    /* const char *, by subject */
};

struct totals_ops {
	void *self;
	/* Fills failure or texts. */
	void (*read)(void *self, struct arena *a, struct txn_totals *wanted);
};

struct txn {
	/* for handlers */
	struct arena *arena;
	struct portal *portal;
	const struct router *router;
	const struct web_request *request;
	const struct json *json;	    /* the body of a route that takes JSON: an object */
	const char *params[TXN_MAX_PARAMS]; /* of the route's path, in order */
	struct caller caller;
	int64_t now_s;
	struct web_response response;

	/* noted by handlers, through the functions below */
	struct vec reads;   /* struct txn_read * */
	struct vec fetches; /* struct txn_fetch * */
	struct vec changes; /* struct txn_change * */
	struct vec events;  /* struct txn_event * */
	struct vec notices; /* struct json *: see portal/mail/notice.h */
	struct txn_totals totals;
	bool incomplete; /* something has to be read first */

	const struct clock_ops *clock;
	const struct fetch_ops *fetch;
	const struct totals_ops *usage;
};

struct txn_read {
	struct object object;
	bool done;
};

/* An HTTP request to another server, and its response. */
struct txn_fetch {
	const char *url;
	const char *method;	    /* NULL: POST with a body, else GET */
	const char *const *headers; /* "Name: value", ended by NULL; NULL: those of the default */
	const char *form; /* the body, urlencoded unless headers say otherwise; NULL: none */
	size_t form_n;	  /* 0: up to its first NUL */
	const char *authorization; /* value of that header; NULL: none */
	const char *ca;		   /* PEM: trusted beside the system's certificates; NULL: none */
	bool plain_http;	   /* may go without TLS */
	bool any_certificate;	   /* inside the cluster: gateways have certificates of their own */
	int max_age_s;		   /* a response to a GET that is not older may serve again */
	const char *console_user;  /* calls an API from the portal's pages; NULL: the portal's own
				      request */

	bool done;
	int status;	  /* 0: there was no response, and body says why */
	const char *body; /* never NULL once done */
	size_t body_n;
	struct vec lines; /* char *, headers of the response as they came */
	int took_ms;
};

struct fetch_ops {
	void *self;
	/* Fills status, body and body_n. */
	void (*fetch)(void *self, struct arena *a, struct txn_fetch *f);
};

enum change_type {
	CHANGE_CREATE, /* there must be none of that name */
	CHANGE_UPDATE, /* of exactly the version that body was made from */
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
};

/* The object as the API server has it. False: it has to be read first; return at once, the handler
 * runs again. *ret NULL: there is none. */
bool txn_get(struct txn *t, struct ref ref, const struct json **ret) MUST_CHECK;

/* The response to an HTTP request. NULL: it has to be made first; return at once, the handler runs
 * again. It is known again by url and form. */
const struct txn_fetch *txn_fetch(struct txn *t, struct txn_fetch wanted);

/* The totals that were written since then; one filter for a transaction. NULL: t->totals.failure
 * has the reason, or else the handler returns at once and runs again. */
const struct vec *txn_totals(struct txn *t, const char *filter, int64_t since_s);

/* Writes, carried out in this order after the handler has returned. body has kind, apiVersion,
 * metadata.namespace and name. */
void txn_create(struct txn *t, struct json *body);
void txn_update(struct txn *t, const struct json *from, struct json *body);
void txn_delete(struct txn *t, const struct json *object);

/* Creates a ConfigMap that the portal watches, or updates the one that was read. */
void txn_put_config_map(
	struct txn *t, const struct json *from, const char *name, const struct json *data);

void txn_event(struct txn *t, const char *what, const char *subject, struct json *data);

/* A new UUID of version 4. */
char *txn_uuid(struct txn *t);

/* For txn_run: the transaction's entry for an object, added if there is none. */
struct txn_read *txn_read_entry(struct txn *t, struct ref ref);

/* Runs the handler and writes what it decided. Trouble becomes the response: 503 with Retry-After
 * if the API server does not answer, 409 if others keep changing the same object. */
void txn_run(struct txn *t, txn_fn *handler, const struct kube_ops *kube);

#endif
