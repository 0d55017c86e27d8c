// Keeps the raised priority with which the process was started.
//
// libdispatch, on whose threads Swift's tasks run, gives each new thread the absolute nice value of its quality of
// service, usually 0. The event loops that tasks start inherit that. So of a process started with nice -15, only the
// idle main thread would keep it. libdispatch has no setting for this, so the program replaces the C library's
// setpriority: a value for the calling thread counts from the process's initial one, if that is negative.
// It never goes below that. An unprivileged role may not, and libdispatch would log the refusal in the journal.

#define _GNU_SOURCE
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

static int initial_niceness;

__attribute__((constructor)) static void record_initial_niceness(void) {
  initial_niceness = getpriority(PRIO_PROCESS, 0);
}

__attribute__((visibility("default"))) int setpriority(__priority_which_t which, id_t who, int value) {
  if (which == PRIO_PROCESS && who == 0 && initial_niceness < 0) value = initial_niceness + (value > 0 ? value : 0);
  return (int)syscall(SYS_setpriority, which, who, value);
}
