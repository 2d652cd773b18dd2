#include "api-svc/image/dockerfile.h"

#include <ctype.h>
#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"

#define LABEL "LABEL org.opencontainers.image."

/* A document's text must not become an instruction or a variable. */
static char *label_value(struct arena *a, const char *text)
{
	char *value = arena_printf(a, "%.200s", text ? text : "");

	for (char *c = value; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr(" ._+-", *c))
			*c = '_';
	return value;
}

char *dockerfile_text(const struct inputs *in, const char *documents_sha256)
{
	struct arena *a = in->arena;
	const struct toolkit_scanned *first = &in->scan.documents[0];

	/* clang-format off */
	return arena_printf(a,
		"FROM %s AS build\n"
		"ARG DOCUMENTS_SHA256\n"
		"COPY swagger/ /in/swagger/\n"
		"COPY mgwconf/ /in/mgwconf/\n"
		"RUN [\"/usr/bin/build-gateway\", \"/in\", \"/out\"]\n"
		"\n"
		"FROM %s\n"
		LABEL "title=\"%s\"\n"
		LABEL "version=\"%s\"\n"
		LABEL "revision=\"%s\"\n"
		LABEL "vendor=\"" BUILT_BY "\"\n"
		"COPY --from=build /out/documents.jsonl /etc/gateway/documents.jsonl\n",
		in->conf.toolkit_image, in->conf.runtime_image, label_value(a, first->title),
		label_value(a, first->version), documents_sha256);
	/* clang-format on */
}
