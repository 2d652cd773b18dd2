/* The containers and volumes of a build's pod (ADR 96).
 *
 * With a recipe there are two. Container "compile" reads the inputs under /usr/wso2, and writes the
 * bundle to /out. The other has the push password, and makes the image of that one file.
 * Without a recipe, one container of Kaniko runs both stages of ConfigMap <api>-dockerfile.
 */
#ifndef BUILDER_SVC_KANIKO_CONTAINERS_H
#define BUILDER_SVC_KANIKO_CONTAINERS_H

struct arena;
struct job;
struct json;

/* Adds the containers and volumes to a pod template, with the annotations that they need. */
void containers_add(struct arena *a, const struct job *j, struct json *pod);

#endif
