/* The part of a contract that describes backends: their URLs, and how calls are spread and retried.
 */
#ifndef GATEWAY_CORE_CONTRACT_BACKENDS_H
#define GATEWAY_CORE_CONTRACT_BACKENDS_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/contract/limits.h"
#include "gateway/core/contract/lists.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct contract_scheme;
struct err;
struct login;

/* One place of a backend. */
struct contract_target {
	const char *url; /* as written: scheme://host[:port][/path] */
	bool tls;
	const char *host;
	uint16_t port;
	const char *authority; /* for "Host": with the port, unless it is the scheme's own */
	const char *path;      /* "" or "/x": put before the forwarded path */
	const struct contract_scheme *key_manager; /* its certificate is checked as where that
						      scheme asks; NULL: a backend's */
	/* contract_override sets these two, which are never written. */
	bool is_local;	     /* its host is loopback, or a name without a domain */
	bool routes_by_host; /* it could send a call with another Host to another application */
	const struct login *client; /* has the client certificate; NULL: none. Never written */
};

/* Splits and checks an absolute http or https URL. User info, query, fragment, dot segments are
 * refused. */
bool contract_target_parse(
	struct arena *a, const char *url, struct contract_target *ret, struct err *err) MUST_CHECK;

/* When calls mostly fail, none are made for a while. */
struct contract_breaker {
	uint32_t window_ms; /* what is looked at: the last window_ms, in steps of bucket_ms */
	uint32_t bucket_ms;
	uint32_t volume;  /* calls in the window below which it never opens */
	uint32_t percent; /* of failures above which it opens */
	uint32_t reset_ms;
	struct contract_codes codes; /* count as failures, besides no answer at all */
	uint32_t
		in_a_row; /* not 0: so many failures open it, instead of the window. Not in files */
};

/* See upstream/ejection.h. */
struct contract_ejection {
	uint32_t failures;
	uint32_t seconds;
};

/* See upstream/affinity.h. */
struct contract_affinity {
	enum limit_per per; /* the value that is hashed, or LIMIT_PER_NOTHING for a cookie */
	const char *name;   /* the cookie, the claim, or the header in lower case */
	const char *list;   /* identifies the endpoint within its API, across edits */
	const char *alias;  /* optional: a second identity, for a `list` that is a position */
};

/* Requests with this header go to one URL of an endpoint, whatever the weights. */
struct contract_when {
	uint32_t url;	    /* index into the endpoint's */
	const char *header; /* in lower case */
	const char *value;  /* NULL: any */
};

/* A backend as operations name it: one place or several. */
struct contract_endpoint {
	const char *name; /* "inventory_prod": what environment variables call it; see endpoint.h */
	const char **urls; /* at least one, at most CONTRACT_MAX_TARGETS */
	size_t n_urls;
	const char *first_url; /* the same as the file has them */
	struct contract_words further_urls;
	uint32_t *weights;	     /* one for each URL; 0 drains it */
	size_t n_weights;	     /* 0: the URLs have equal shares */
	struct contract_when *whens; /* the first that matches applies */
	size_t n_whens;
	bool failover;	     /* the first that works; else all in turn */
	uint32_t timeout_ms; /* 0: 60 s */
	uint32_t retries;    /* further attempts, besides those that several places bring */
	struct contract_codes retry_codes;
	struct contract_breaker *breaker;	   /* NULL: none */
	struct contract_ejection *ejection;	   /* NULL: none */
	struct contract_affinity *affinity;	   /* NULL if sessions are not sticky */
	const char *username;			   /* NULL: the backend asks for no credentials */
	const char *password;			   /* NULL: given at run time */
	const struct contract_scheme *key_manager; /* whose /token and so on this is; NULL: it is a
						      backend. One has one URL */
	struct vec logins; /* struct login *: those that list one of its URLs. Never written */
	size_t *targets;   /* filled by the loader: indices into contract.targets, by url */
};

#endif
