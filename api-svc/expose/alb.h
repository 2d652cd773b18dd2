/* Orders Ingresses for the AWS Load Balancer Controller. It sorts a group's Ingresses by an
 * annotation and then by name, and the first rule that matches wins. So that the longest base path
 * wins, each Ingress has only base paths of one depth, and deeper ones come first.
 *
 * These functions have an effect only if the class is "alb", or if the Ingresses have one of that
 * controller's annotations, because it serves classes of any name. */
#ifndef API_SVC_EXPOSE_ALB_H
#define API_SVC_EXPOSE_ALB_H

#include <stddef.h>

struct inputs;
struct json;

bool alb_is_used(const struct inputs *in);

/* Returns whether one Ingress may have both base paths. */
bool alb_paths_share_ingress(const struct inputs *in, const char *x, const char *y);

/* Returns the text that distinguishes the name of the Ingress with this path. It is empty for the
 * Ingress with the base path of the API's first document. */
const char *alb_name_part(const struct inputs *in, const char *path);

/* Sets the order of an Ingress with these base paths. */
void alb_order_set(
	const struct inputs *in, const char *const *paths, size_t n, struct json *ingress);

#endif
