#define _GNU_SOURCE
#include "tern_scheduling.h"

#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

/// struct sched_attr of sched_setattr(2), in its first version; C libraries leave it out.
struct attributes {
  uint32_t size;
  uint32_t policy;
  uint64_t flags;
  int32_t nice;
  uint32_t priority;
  uint64_t runtime;
  uint64_t deadline;
  uint64_t period;
};

int tern_run_soon(void) {
  struct attributes given = {0};
  if (syscall(SYS_sched_getattr, 0, &given, sizeof given, 0) != 0)
    return 0;
  /// Of SCHED_OTHER alone: whoever put the process under another policy knows why.
  if (given.policy != 0)
    return 0;
  given.size = sizeof given;
  /// The threads that it starts get the usual slice, unless the reset would also take the process's priority from them.
  given.flags = given.nice < 0 ? 0 : 1;  // SCHED_FLAG_RESET_ON_FORK
  given.runtime = 100 * 1000;
  return syscall(SYS_sched_setattr, 0, &given, 0) == 0;
}
