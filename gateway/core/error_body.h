/* The template of `errorBody` (ADR 186). It is JSON in which a string such as "$detail" stands for
 * a value of the error. Only whole values are replaced, so the JSON writer does all escaping. */
#ifndef GATEWAY_CORE_ERROR_BODY_H
#define GATEWAY_CORE_ERROR_BODY_H

struct arena;
struct err;
struct json;

/* Parses and checks a template. Returns NULL if it is invalid. */
const struct json *error_body_parse(struct arena *a, const char *text, struct err *err);

/* Copies the template, and replaces each placeholder by the member of `values` with its name. */
struct json *error_body_fill(
	struct arena *a, const struct json *template, const struct json *values);

#endif
