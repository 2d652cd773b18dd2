/* Reports the state of a build: the result beside its request, a wake for api-svc, and events. */
#ifndef BUILDER_SVC_BUILD_RESULT_H
#define BUILDER_SVC_BUILD_RESULT_H

#include <stdint.h>

struct plan;
struct scene;

void note_publish_ready(
	const struct scene *s, struct plan *p, const char *digest, const char *cause);
void note_ready(const struct scene *s, struct plan *p, const char *digest, const char *source);
void note_waiting(const struct scene *s, struct plan *p, const char *reason, const char *message);
void note_pending(const struct scene *s, struct plan *p, int64_t since, const char *message);
void note_started(const struct scene *s, struct plan *p, const char *job);
void note_failed(const struct scene *s, struct plan *p);
void note_rootless(const struct scene *s, struct plan *p);
void note_ready_again(const struct scene *s, struct plan *p);
void note_build_namespace(const struct scene *s, struct plan *p);

#endif
