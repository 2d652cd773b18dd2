/* The recorded images of tests/released. */
#ifndef TESTS_SUPPORT_RELEASED_IMAGE_H
#define TESTS_SUPPORT_RELEASED_IMAGE_H

struct arena;

/* The contract of <stem>.jsonl and <stem>.stage, as a gateway compiles it at its start. */
const char *released_image_compile(struct arena *a, const char *stem);

#endif
