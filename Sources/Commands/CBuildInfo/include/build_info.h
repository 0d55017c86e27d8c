#ifndef TERN_BUILD_INFO_H
#define TERN_BUILD_INFO_H

/// The abbreviated hash of the commit that was built, with "-dirty" appended if there were local changes. Empty outside
/// a git checkout.
const char *_Nonnull tern_build_commit(void);

#endif
