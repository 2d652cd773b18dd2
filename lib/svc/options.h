/* What every service can be told, by flag or environment variable; one table, also printed by
 * --help. */
#ifndef LIB_SVC_OPTIONS_H
#define LIB_SVC_OPTIONS_H

struct options {
	const char *kubeconfig;
	const char *nats_url;
	const char *nats_user;
	const char *nats_password;
	const char *nats_ca;
	const char *nats_ca_pem;
	const char *system_namespace;
	const char *pod_name;
	const char *listen_port;
	const char *log_level;
	const char *bus_replicas;   /* watcher: copies of each stream */
	const char *bus_volume_gib; /* watcher */
	const char *relist_seconds; /* watcher: time between two complete comparisons */
	const char *portal_listen;  /* portal-svc: path of a Unix socket, or 127.0.0.1:port */
	const char *portal_url;	    /* portal-svc: where people reach it */
	const char *portal_namespace;
	const char *access_dir; /* bus-access: files that nats.conf includes */
	const char *store_dir;	/* bus-access: store_dir of nats.conf */
	const char *quota_store_mib;
};

enum options_result {
	OPTIONS_RUN,
	OPTIONS_EXIT_OK,    /* --help or --version was asked for and printed */
	OPTIONS_EXIT_USAGE, /* the mistake was printed to standard error */
};

/* Flags win over the environment, the environment over defaults. Texts are borrowed from argv and
 * the environment. */
enum options_result options_parse(
	const char *name, const char *about, int argc, char **argv, struct options *ret);

#endif
