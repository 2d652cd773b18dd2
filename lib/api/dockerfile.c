#include "lib/api/dockerfile.h"

#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

char *dockerfile_head(struct arena *a, const struct build_recipe *r)
{
	return arena_printf(a,
		"FROM %s AS build\n"
		"ARG DOCUMENTS_SHA256\n"
		"COPY swagger/ /in/swagger/\n"
		"COPY mgwconf/ /in/mgwconf/\n"
		"RUN [\"/usr/bin/build-gateway\", \"/in\", \"/out\"]\n"
		"\n"
		"FROM %s\n",
		r->toolkit_image, r->runtime_image);
}

char *dockerfile_text(struct arena *a, const struct build_recipe *r)
{
	struct str text;

	str_init(&text, a, SIZE_MAX);
	str_add(&text, dockerfile_head(a, r));
	json_foreach (label, r->labels)
		str_addf(&text, "LABEL %s=\"%s\"\n", json_key(label), json_str(label));
	str_add(&text, "COPY --from=build " BUNDLE_OUTPUT " " BUNDLE_IN_IMAGE "\n");
	return text.ptr;
}

/* --chown makes root the owner of the bundle. Without it, Kaniko would make the gateway's user the
 * owner. */
char *dockerfile_last_stage(struct arena *a, const struct build_recipe *r)
{
	return arena_printf(a,
		"FROM %s\nCOPY --chown=0:0 " BUNDLE_IN_CONTEXT " " BUNDLE_IN_IMAGE "\n",
		r->runtime_image);
}
