/// setfsuid(2) and setfsgid(2), which Swift's Glibc module leaves out.
#ifndef TERN_FILE_USER_H
#define TERN_FILE_USER_H

#include <sys/types.h>

typedef struct {
  uid_t user;
  gid_t group;
} tern_file_user;

/// Sets the identity with which the calling thread accesses files, and returns the previous one.
tern_file_user tern_swap_file_user(tern_file_user next);

#endif
