#define _GNU_SOURCE
#include "tern_linux.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// PR_SET_MDWE and PR_MDWE_REFUSE_EXEC_GAIN, of Linux 6.3.
enum { deny_write_execute = 65, refuse_exec_gain = 1 };

// Everything here runs between fork and exec in a process with threads, and so may only make system calls.
static _Noreturn void fail(const char *message) {
  (void)!write(STDERR_FILENO, message, strlen(message));
  _exit(127);
}

// Outside any CPU cgroup, the kernel shares the CPU between sessions first, and a thread's nice value counts only
// within its session (sched(7), "The autogroup feature"). So the new session gets a raised priority too.
static void start_session(const char *niceness) {
  if (setsid() < 0 || niceness[0] != '-') return;
  int file = open("/proc/self/autogroup", O_WRONLY | O_CLOEXEC);
  if (file >= 0) (void)!write(file, niceness, strlen(niceness));
}

static _Bool confine(tern_dependent settings, const char *oom_score) {
  // A container may forbid a lower score, and the server is still of use.
  int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
  if (file >= 0) (void)!write(file, oom_score, strlen(oom_score));
  unsigned kept = settings.keeps_network_capabilities ? 1U << CAP_NET_ADMIN | 1U << CAP_NET_RAW : 0;
  for (int number = 0; prctl(PR_CAPBSET_READ, number) >= 0; number++) {
    if ((number >= 32 || !(kept >> number & 1)) && prctl(PR_CAPBSET_DROP, number) != 0) return 0;
  }
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct sets[2] = {{.effective = kept, .permitted = kept, .inheritable = kept}};
  if (prctl(PR_SET_KEEPCAPS, 1L) != 0 || syscall(SYS_setgroups, 0, NULL) != 0 ||
      syscall(SYS_setresgid, settings.group, settings.group, settings.group) != 0 ||
      syscall(SYS_setresuid, settings.user, settings.user, settings.user) != 0 ||
      syscall(SYS_capset, &header, sets) != 0) {
    return 0;
  }
  for (long number = 0; number < 32; number++) {
    if (kept >> number & 1 && prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, number, 0L, 0L) != 0) return 0;
  }
  umask(077);
  prctl(deny_write_execute, (long)refuse_exec_gain, 0L, 0L, 0L);
  return chdir(settings.directory) == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0;
}

int tern_spawn_dependent(const char *path, char *const *arguments, tern_dependent settings) {
  char oom_score[16];
  snprintf(oom_score, sizeof oom_score, "%d", settings.oom_score_adjustment);
  char niceness[16];
  snprintf(niceness, sizeof niceness, "%d", getpriority(PRIO_PROCESS, 0));
  // Until the child has reset its handlers, a signal would run the parent's.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pid_t parent = getpid();
  pid_t child = fork();
  if (child != 0) {
    int saved = errno;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    errno = saved;
    return child;
  }
  start_session(niceness);
  if (settings.is_confined && !confine(settings, oom_score)) {
    fail("tern: cannot switch to the service's user, or enter that user's directory\n");
  }
  // A change of user clears the request, so it comes second. The parent may have died before it took effect.
  if (prctl(PR_SET_PDEATHSIG, settings.death_signal) != 0 || getppid() != parent) _exit(127);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  sigemptyset(&all);
  sigprocmask(SIG_SETMASK, &all, NULL);
  int first_closed = 3;
  // dup2 leaves FD_CLOEXEC set if the pipe has that number already.
  if (settings.heartbeat_pipe >= 0 && dup2(settings.heartbeat_pipe, 3) == 3 && fcntl(3, F_SETFD, 0) == 0) {
    first_closed = 4;
  }
  if (syscall(SYS_close_range, first_closed, ~0U, 0) != 0) {
    for (int descriptor = first_closed; descriptor < 1024; descriptor++) close(descriptor);
  }
  execv(path, arguments);
  fail("tern: cannot run the program again. Check that its user may execute it\n");
}
