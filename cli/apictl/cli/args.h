/* The command line: flags as a table, for parsing, for --help, the manual page and completion.
 *
 * `-n` means what the user of kubectl or of the original apictl expects: after a name it is the
 * namespace (`add api shop -n demo`), without one it is the name (`add api -n shop`).
 *
 * Long names are compared without hyphens, underscores and case, and one hyphen is enough: the
 * original clients spell them in several ways (--api_list, --preserveProvider), their tutorial also
 * as -oas=. A long dash in front of a word, as it gets into a line that was copied from a web page,
 * counts as two hyphens.
 */
#ifndef CLI_APICTL_CLI_ARGS_H
#define CLI_APICTL_CLI_ARGS_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct err;

/* Flags that every command knows. */
#define FLAGS_EVERYWHERE "kubeconfig context insecure verbose help"

/* A text is NULL and a number -1 if its flag was not given. */
struct args {
	const char *name; /* of the API or application */
	struct vec names; /* const char *: all other words that are no flags */

	/* the cluster */
	const char *ns;	  /* NULL: that of the kubeconfig */
	struct vec files; /* const char * */
	int64_t replicas;
	const char *shared_gateway;
	const char *mode;
	struct vec env; /* const char *: NAME=VALUE */
	const char *image;
	const char *hostname;
	struct vec backends; /* const char *: URLs, or names of TargetEndpoints */
	const char *base_path;
	const char *from_service;
	const char *published_version;
	struct vec securities; /* const char * */
	const char *kubeconfig;
	const char *context;
	bool override;
	const char *from; /* a namespace */
	const char *from_context;
	const char *to; /* a digest, or a namespace */
	bool replace;
	bool end;
	bool all_namespaces;
	bool wait;

	/* the portal */
	const char *environment;
	const char *version; /* of the API */
	const char *provider;
	const char *owner;
	const char *username;
	const char *password;
	bool password_stdin;
	bool insecure;
	const char *apim;
	const char *token;
	const char *registration;
	const char *publisher;
	const char *devportal;
	const char *admin;
	const char *ca_cert;
	const char *token_type;
	const char *export_directory;
	int64_t http_request_timeout;
	int64_t timeout;
	struct vec attributes; /* const char *: NAME=VALUE */
	const char *action;

	/* projects and archives */
	const char *oas;
	const char *definition;
	const char *initial_state;
	const char *file;
	const char *params;
	bool force;
	bool update;
	bool preserve_provider; /* true if not given, as preserve_status */
	bool preserve_status;
	bool preserve_owner;
	bool skip_cleanup;
	bool skip_subscriptions;
	bool skip_keys;
	bool with_keys;

	/* events */
	const char *since;
	const char *api;
	const char *output;
	struct vec namespaces; /* const char *: each may have several, between commas */
	bool follow;
	bool dry_run;
	bool strict;
	bool complete;
	bool fail_on_breaking;

	/* logs */
	const char *request_id;
	const char *caller;
	const char *status;

	const char *document; /* of learn */

	/* usage */
	const char *month;
	int64_t days;

	/* lists */
	const char *format;
	struct vec queries; /* const char * */
	int64_t limit;

	bool verbose;
	bool help;
};

struct flag_row {
	const char *name;
	char letter; /* 0: none */
	enum {
		FLAG_TEXT,
		FLAG_LIST,
		FLAG_NUMBER,
		FLAG_YES
	} type;
	size_t offset;
	const char *value; /* how --help calls the value */
	const char *help;
};

/* Reads argv[0..argc-1], all of it behind the command's words. flags: names of those that the
 * command knows, separated by spaces. ERR_INVALID says which word is wrong. Texts are borrowed from
 * argv or live in the arena. */
bool args_parse(struct arena *a, int argc, char **argv, const char *flags, struct args *ret,
	struct err *err) MUST_CHECK;

/* Whether all flags of the list have a value. */
bool args_have(const char *flags, const struct args *args, struct err *err) MUST_CHECK;

/* Calls fn for each flag of the list, in the order of the table. */
void args_each(const char *flags, void (*fn)(void *arg, const struct flag_row *row), void *arg);

#endif
