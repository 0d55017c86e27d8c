#include "tern_file_user.h"

#include <sys/fsuid.h>

tern_file_user tern_swap_file_user(tern_file_user next) {
  gid_t group = setfsgid(next.group);
  uid_t user = setfsuid(next.user);
  return (tern_file_user){.user = user, .group = group};
}
