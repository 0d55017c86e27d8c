#include <lmdb.h>
#include <stdint.h>

/// C libraries declare it only with _GNU_SOURCE, which Swift does not define.
extern int sync_file_range(int descriptor, int64_t offset, int64_t count, unsigned int flags);
