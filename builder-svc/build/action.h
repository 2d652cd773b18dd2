/* The actions of the transitions in state.c. */
#ifndef BUILDER_SVC_BUILD_ACTION_H
#define BUILDER_SVC_BUILD_ACTION_H

struct build;
struct needs;
struct plan;

/* Passed on to the builder. */
void action_start(const struct build *b, struct plan *p);
void action_discard(const struct build *b, struct plan *p);

/* Record an image and publish image-ready: the attempt's, the registry's, or a forced build's. */
void action_take_built(const struct build *b, struct plan *p);
void action_take_existing(const struct build *b, struct plan *p);
void action_take_forced(const struct build *b, struct plan *p);
void action_repeat_ready(const struct build *b, struct plan *p);

/* Gateways cannot pull: the registry has pruned the image, or their token may have expired. */
void action_rebuild(const struct build *b, struct plan *p);
void action_rebuild_unseen(const struct build *b, struct plan *p);
void action_renew_secret(const struct build *b, struct plan *p);

/* Record why the image is not ready. */
void action_report_config(const struct build *b, struct plan *p);
void action_report_pull(const struct build *b, struct plan *p);
void action_report_registry(const struct build *b, struct plan *p);
void action_report_queued(const struct build *b, struct plan *p);
void action_report_blocked(const struct build *b, struct plan *p);
void action_report_running(const struct build *b, struct plan *p);

/* After the last API of a namespace, deletes the objects that its APIs shared. */
void action_clean_up(const struct build *b, struct plan *p);
void action_clean_up_need(const struct build *b, struct needs *n);

#endif
