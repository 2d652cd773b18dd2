/* Keeps an API Reconciling while running pods may have the old contents of a mounted Secret or
 * ConfigMap (ADR 57). */
#ifndef API_SVC_ROLLOUT_VOLUME_SYNC_H
#define API_SVC_ROLLOUT_VOLUME_SYNC_H

struct inputs;
struct needs;
struct plan;

/* Warns of immutable objects that the pods read. */
void volumes_read(struct inputs *in);

void volumes_need(const struct inputs *in, struct needs *n);

/* Writes status.volumes, refreshes the pods, and adds the check VolumesSyncing. Call it after all
 * copies are in the plan. */
void volumes_record(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
