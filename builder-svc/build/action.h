/* The actions of the state machine (state.c) that builds a gateway's image. Each action adds its
 * writes and messages to the reconcile's plan. An attempt is one run of a builder, such as a Kaniko
 * Job. */
#ifndef BUILDER_SVC_BUILD_ACTION_H
#define BUILDER_SVC_BUILD_ACTION_H

struct build;
struct needs;
struct plan;

/* These start and delete an attempt, using the configured builder. */
void action_start(const struct build *b, struct plan *p);
void action_discard(const struct build *b, struct plan *p);

/* These record the image's digest and publish ImageReady. */
void action_record_built(const struct build *b, struct plan *p);    /* it was just built */
void action_record_existing(const struct build *b, struct plan *p); /* the registry had it */
/* Does the same for the image of an earlier forced build with the same inputs. */
void action_record_forced(const struct build *b, struct plan *p);

/* These recover when gateway pods cannot pull the image. The first rebuilds an image that the
 * registry has deleted, the second rebuilds when the registry cannot be asked, and the third renews
 * the pods' registry credentials. */
void action_rebuild(const struct build *b, struct plan *p);
void action_rebuild_unchecked(const struct build *b, struct plan *p);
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
/* Lists the objects that action_clean_up needs to read. */
void action_clean_up_need(const struct build *b, struct needs *n);

#endif
