// System calls of Linux that Glibc's Swift module leaves out. Each returns -1 and sets errno on failure.
#pragma once

#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/utsname.h>
#include <sys/xattr.h>

#include "tern_spawn.h"

int tern_unshare(int flags);
int tern_setns(int descriptor, int type);

// Runs a program as a child that gets the signal when the calling thread ends. It has a session of its own, default
// signal handling, and only the standard streams. A child that cannot run the program exits with 127.
int tern_spawn_dependent(const char *path, char *const *arguments, int death_signal);
