/* Compiles the user's files into a directory that the gateway's launcher serves.
 *
 * Kubernetes manifests are processed by the same code as in the operator. If there are only OpenAPI
 * documents, `toolkit build` compiles them with the files that GATEWAY_CONF and GATEWAY_POLICY
 * name.
 */
#ifndef CLI_GATEWAY_LOCAL_SOURCE_H
#define CLI_GATEWAY_LOCAL_SOURCE_H

struct arena;
struct json;

struct source {
	struct arena *arena; /* owns ns */
	const char *path;    /* a folder or one file */
	const char *api;     /* the API to serve; may be NULL if there is only one */
	const char *ns;	     /* of the API that was last compiled; NULL if it names none */
	const char *toolkit; /* the path of the program */
	const char
		*key_seed; /* Signs API keys, unless the manifests contain the Secret for that. */
};

/* Returns a fingerprint that changes whenever a file that source_compile reads is edited. */
const char *source_version(struct arena *a, const struct source *s);

/* Writes contract.json and the mounted files to dir, and the gateway's variables to the object env.
 * Prints errors and warnings, and returns an exit status. */
int source_compile(struct arena *a, struct source *s, const char *dir, struct json *env);

#endif
