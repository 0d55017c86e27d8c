// Starts a child process, optionally in new namespaces and cgroups.
#pragma once

// Returns the ID of the child, or -1 with errno set. The child has a session of its own and default signal
// handling. If it cannot run the program, it says why on its standard error and exits with 127.
//
// `files` become its descriptors 0, 1, 2 and so on, and all others are closed. `cgroups` are open cgroup.procs
// files of the cgroups that it enters. With `isolated` it gets new mount, network, PID, UTS, IPC and cgroup
// namespaces, and those cgroups are the roots of the last.
int tern_spawn(
    const char *path, char *const arguments[], char *const environment[], const int files[], int file_count,
    const int cgroups[], int cgroup_count, _Bool isolated);
