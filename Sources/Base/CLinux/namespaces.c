#define _GNU_SOURCE
#include <sched.h>

#include "tern_linux.h"

int tern_unshare(int flags) { return unshare(flags); }

int tern_setns(int descriptor, int type) { return setns(descriptor, type); }
