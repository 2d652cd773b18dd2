/* A part of the instrumented module, which gives lockstep.c control of its profile. */
#include "deploy/dist/training/lockstep.h"

/* These are the functions of gcc's gcov.h, which clang-tidy does not have. */
void profile_reset(void) __asm__("__gcov_reset");
void profile_dump(void) __asm__("__gcov_dump");

__attribute__((constructor)) static void profile_register(void)
{
	lockstep_set_profile(profile_reset, profile_dump);
}
