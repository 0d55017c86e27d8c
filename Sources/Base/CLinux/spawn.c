#define _GNU_SOURCE
#include "tern_spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

enum { most_files = 8 };

// The parent has other threads, so the child may call only what is safe in a signal handler.
static _Noreturn void fail(const char *what, const char *path) {
    const char *cause = strerrordesc_np(errno);
    const char *parts[] = {what, path, ": ", cause ? cause : "unknown error", "\n"};
    struct iovec line[5];
    for (int i = 0; i < 5; i++) line[i] = (struct iovec){(void *)parts[i], strlen(parts[i])};
    (void)!writev(STDERR_FILENO, line, 5);
    _exit(127);
}

static void keep_only(const int files[], int count, const char *path) {
    // A file may have the number that another is to get.
    int copies[most_files];
    for (int i = 0; i < count; i++) copies[i] = fcntl(files[i], F_DUPFD, count);
    for (int i = 0; i < count; i++) {
        if (dup2(copies[i], i) < 0) fail("cannot pass files to ", path);
    }
    closefrom(count);
}

// The program needs a /proc of its own PID namespace from its start: libdispatch looks its threads up there every
// second, and traps if one is missing.
static void mount_proc(const char *path) {
    // Nothing that is mounted from here on may reach the machine.
    if (mount("none", "/", NULL, MS_REC | MS_SLAVE, NULL) != 0) fail("cannot separate the mounts of ", path);
    umount2("/proc", MNT_DETACH);
    if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) != 0) {
        fail("cannot mount /proc for ", path);
    }
}

int tern_spawn(
    const char *path, char *const arguments[], char *const environment[], const int files[], int file_count,
    const int cgroups[], int cgroup_count, _Bool isolated) {
    if (file_count > most_files) return errno = EINVAL, -1;
    sigset_t signals, before;
    sigfillset(&signals);
    pthread_sigmask(SIG_SETMASK, &signals, &before);
    long flags = isolated ? CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID | CLONE_NEWUTS | CLONE_NEWIPC : 0;
    long child = syscall(SYS_clone, flags | SIGCHLD, 0, 0, 0, 0);
    if (child != 0) {
        int error = errno;
        pthread_sigmask(SIG_SETMASK, &before, NULL);
        errno = error;
        return (int)child;
    }
    setsid();
    for (int i = 0; i < cgroup_count; i++) {
        if (write(cgroups[i], "0", 1) != 1) fail("cannot enter the cgroup for ", path);
    }
    keep_only(files, file_count, path);
    if (isolated && unshare(CLONE_NEWCGROUP) != 0) fail("cannot create a cgroup namespace for ", path);
    if (isolated) mount_proc(path);
    for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
    sigemptyset(&signals);
    sigprocmask(SIG_SETMASK, &signals, NULL);
    execve(path, arguments, environment);
    fail("cannot run ", path);
}
