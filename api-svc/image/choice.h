/* Chooses the image with an API's documents, and records it in status.image. */
#ifndef API_SVC_IMAGE_CHOICE_H
#define API_SVC_IMAGE_CHOICE_H

#include "lib/plan/check.h"

struct build;
struct image;
struct inputs;
struct plan;

/* Returns false if image_choose will not yield an image. */
bool image_may_exist(const struct inputs *in);

/* Returns the check Built, and requests a build if one is needed. The ref of *ret_image stays NULL
 * until there is an image. */
struct check image_choose(
	struct plan *p, struct inputs *in, const struct build *b, struct image *ret_image);

/* Sets status.image. Without an image it stays as it was. */
void image_record(
	struct plan *p, const struct inputs *in, const struct build *b, const struct image *image);

#endif
