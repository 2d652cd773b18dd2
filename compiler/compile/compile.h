/* Compiles the contract with which a shared gateway starts. compiler/toolkit.h compiles APIs. */
#ifndef COMPILER_COMPILE_COMPILE_H
#define COMPILER_COMPILE_COMPILE_H

#include "compiler/toolkit.h"

/* Returns a contract that has the settings of the listeners, and no APIs. */
struct contract *compile_listeners(struct arena *a, const struct toolkit_settings *settings);

#endif
