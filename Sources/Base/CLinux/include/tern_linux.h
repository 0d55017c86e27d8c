// System calls of Linux that Glibc's Swift module leaves out. Each returns -1 and sets errno on failure.
#pragma once

#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/utsname.h>

int tern_unshare(int flags);
int tern_setns(int descriptor, int type);
