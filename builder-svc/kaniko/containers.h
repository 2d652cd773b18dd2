/* The containers and volumes of a build's pod (ADR 132).
 *
 * If the Job has a recipe (the base images and labels, as data), the pod has two containers.
 * "compile" bundles the documents under /usr/wso2 into one file in /out. The second container,
 * which alone has the push password, builds the image from that file. Without a recipe, a single
 * Kaniko container runs the whole Dockerfile of ConfigMap <api>-dockerfile.
 */
#ifndef BUILDER_SVC_KANIKO_CONTAINERS_H
#define BUILDER_SVC_KANIKO_CONTAINERS_H

struct arena;
struct job;
struct json;

/* Adds the containers and volumes to a pod template, with the annotations that they need. */
void containers_add(struct arena *a, const struct job *j, struct json *pod);

#endif
