#include "build_info.h"

// Package.swift defines it for this target alone, so that a new commit recompiles only this file.
#ifndef TERN_COMMIT
#define TERN_COMMIT ""
#endif

const char *tern_build_commit(void) { return TERN_COMMIT; }
