#include "api-svc/expose/alb.h"

#include <stdlib.h>

#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define ANNOTATION_PREFIX "alb.ingress.kubernetes.io/"
#define ANNOTATION_ORDER ANNOTATION_PREFIX "group.order"

enum {
	MAX_ORDER = 1000, /* the controller accepts -1000 to 1000 */
};

bool alb_is_used(const struct inputs *in)
{
	json_foreach (annotation, in->conf.ingress.annotations)
		if (str_starts(json_key(annotation), ANNOTATION_PREFIX))
			return true;
	return str_eq(in->conf.ingress.class, "alb");
}

/* Returns the number of segments, which is 0 for "/". */
static long path_depth(const char *path)
{
	long depth = 0;

	for (const char *c = path; *c; c++)
		depth += c[0] == '/' && c[1] != '\0';
	return depth;
}

bool alb_paths_share_ingress(const struct inputs *in, const char *x, const char *y)
{
	return !alb_is_used(in) || path_depth(x) == path_depth(y);
}

/* The dot keeps the name apart from those of other APIs. */
const char *alb_name_part(const struct inputs *in, const char *path)
{
	return alb_paths_share_ingress(in, path, in->scan.documents[0].base_path)
		       ? ""
		       : arena_printf(in->arena, ".depth-%ld", path_depth(path));
}

/* Returns the order of "/". An administrator may have set one, to place the APIs before or after
 * other Ingresses of the group. */
static long root_order(const struct inputs *in)
{
	const char *text = json_get_str(in->conf.ingress.annotations, ANNOTATION_ORDER);

	return integer_or(text, -MAX_ORDER, MAX_ORDER, 0);
}

/* During a rollout, an Ingress also keeps its former base paths. The shallowest one decides, so
 * that it never takes the calls of another API. */
void alb_order_set(
	const struct inputs *in, const char *const *paths, size_t n, struct json *ingress)
{
	struct arena *a = in->arena;
	long order = -MAX_ORDER;

	if (!alb_is_used(in))
		return;
	for (size_t i = 0; i < n; i++)
		if (root_order(in) - path_depth(paths[i]) > order)
			order = root_order(in) - path_depth(paths[i]);
	json_set_str(a, json_sub(a, json_sub(a, ingress, "metadata"), "annotations"),
		ANNOTATION_ORDER, arena_printf(a, "%ld", order));
}
