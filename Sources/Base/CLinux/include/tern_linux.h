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

typedef struct {
  int death_signal;
  // The child gets it as descriptor 3. Negative for none.
  int heartbeat_pipe;
  // The fields below apply only with this. The child then can gain no privileges, and its files are private.
  _Bool is_confined;
  unsigned user, group;
  // CAP_NET_ADMIN and CAP_NET_RAW.
  _Bool keeps_network_capabilities;
  int oom_score_adjustment;
  const char *directory;
} tern_dependent;

// Runs a program as a child that gets the signal when the calling thread ends. It has a session of its own, default
// signal handling, and only the standard streams and that pipe. A child that cannot run the program exits with 127.
int tern_spawn_dependent(const char *path, char *const *arguments, tern_dependent settings);
