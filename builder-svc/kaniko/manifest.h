/* The manifest of a build's Job. */
#ifndef BUILDER_SVC_KANIKO_MANIFEST_H
#define BUILDER_SVC_KANIKO_MANIFEST_H

struct arena;
struct job;
struct json;

struct json *job_manifest(struct arena *a, const struct job *j);

#endif
