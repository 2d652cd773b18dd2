/* The two stages of the Dockerfile that api-svc writes, as data for command "append" (ADR 45).
 *
 * Users can edit the Dockerfile. Its commands are therefore not read, and the file that goes into
 * the image can only be a product of the toolkit.
 */
#ifndef BUILDER_SVC_KANIKO_STAGES_H
#define BUILDER_SVC_KANIKO_STAGES_H

struct arena;
struct json;

struct stages {
	const char *toolkit_image;
	const char *runtime_image;
	const char *source;	 /* a file in /out */
	const char *destination; /* a file in /etc/gateway */
	struct json *labels;	 /* an object of strings */
};

/* Returns NULL unless the last of two stages consists of one `COPY --from=build SOURCE DESTINATION`
 * and any number of `LABEL key="value"`, one on a line, with the value as a JSON string. */
const struct stages *stages_parse(struct arena *a, const char *dockerfile);

#endif
