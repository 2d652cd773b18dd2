/* The actions of the transitions in state.c. */
#ifndef BUILDER_SVC_BUILD_ACTION_H
#define BUILDER_SVC_BUILD_ACTION_H

struct build;
struct needs;
struct plan;

/* These delegate to the builder. */
void action_start(const struct build *b, struct plan *p);
void action_discard(const struct build *b, struct plan *p);

/* These record an image and publish image-ready. The image comes from the attempt, the registry or
 * an earlier forced build. */
void action_take_built(const struct build *b, struct plan *p);
void action_take_existing(const struct build *b, struct plan *p);
void action_take_forced(const struct build *b, struct plan *p);
void action_repeat_ready(const struct build *b, struct plan *p);

/* These recover when gateways cannot pull, because the registry has pruned the image or their token
 * has expired. */
void action_rebuild(const struct build *b, struct plan *p);
void action_rebuild_unseen(const struct build *b, struct plan *p);
void action_renew_secret(const struct build *b, struct plan *p);

/* These record why the image is not ready. */
void action_report_config(const struct build *b, struct plan *p);
void action_report_pull(const struct build *b, struct plan *p);
void action_report_registry(const struct build *b, struct plan *p);
void action_report_queued(const struct build *b, struct plan *p);
void action_report_blocked(const struct build *b, struct plan *p);
void action_report_running(const struct build *b, struct plan *p);

/* Deletes the objects that a namespace's APIs shared, once the last API is gone. */
void action_clean_up(const struct build *b, struct plan *p);
void action_clean_up_need(const struct build *b, struct needs *n);

#endif
