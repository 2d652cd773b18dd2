/* Compares the files that a pod reports as loaded with the objects that it mounts. */
#ifndef API_SVC_ROLLOUT_LOADED_FILES_H
#define API_SVC_ROLLOUT_LOADED_FILES_H

struct inputs;
struct plan;
struct report;

/* Returns the path of a file whose current contents the pod has not loaded, or NULL. The report
 * must have a body. Call it after all copies are in the plan. */
const char *loaded_files_find_stale(
	const struct plan *p, const struct inputs *in, const struct report *r);

#endif
