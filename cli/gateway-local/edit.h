/* Applies an edit to a running gateway, as api-svc and the kubelet do in a cluster. */
#ifndef CLI_GATEWAY_LOCAL_EDIT_H
#define CLI_GATEWAY_LOCAL_EDIT_H

#include "lib/base/attr.h"

struct arena;
struct contract;
struct err;
struct json;

/* Returns the equivalent of a pod template for the configuration compiled to dir. An edit that
 * changes this text needs a new gateway. */
const char *edit_template(
	struct arena *a, const struct contract *c, const struct json *env, const char *dir);

/* Folders that source_compile has written. */
struct edit {
	const char *gateway_dir; /* the configuration that the gateway was started with */
	const char *served_dir;	 /* the configuration that it serves now */
	const char *dir;	 /* the edited configuration */
	int metrics_fd;		 /* the gateway's listening socket */
};

/* Applies the edit, and waits until all workers serve it. Fails if they refuse it, or if a
 * termination signal is pending. */
bool edit_apply(const struct edit *e, struct err *err) MUST_CHECK;

#endif
