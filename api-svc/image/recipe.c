#include "api-svc/image/recipe.h"

#include <ctype.h>
#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

/* Sanitizes a document's text, so that it cannot become an instruction or a variable in the
 * Dockerfile. */
static char *label_value(struct arena *a, const char *text)
{
	char *value = arena_printf(a, "%.200s", text ? text : "");

	for (char *c = value; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr(" ._+-", *c))
			*c = '_';
	return value;
}

const struct build_recipe *recipe_make(const struct inputs *in, const char *documents_sha256)
{
	struct arena *a = in->arena;
	const struct toolkit_scanned *first = &in->scan.documents[0];
	struct build_recipe *r = arena_alloc(a, sizeof(*r));
	struct json *labels = json_object(a);

	/* The order of the labels is part of the input hash. */
	json_set_str(a, labels, IMAGE_LABEL "title", label_value(a, first->title));
	json_set_str(a, labels, IMAGE_LABEL "version", label_value(a, first->version));
	json_set_str(a, labels, IMAGE_LABEL "revision", documents_sha256);
	json_set_str(a, labels, IMAGE_LABEL "vendor", BUILT_BY);
	*r = (struct build_recipe){ in->conf.toolkit_image, in->conf.runtime_image, labels };
	return r;
}
