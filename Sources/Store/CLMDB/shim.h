#include <lmdb.h>
#include <stdint.h>
#include <stdlib.h>

/// C libraries declare it only with _GNU_SOURCE, which Swift does not define.
extern int sync_file_range(int descriptor, int64_t offset, int64_t count, unsigned int flags);

/// Frees a write transaction's list of spilled pages, which takes 1 MiB and which LMDB before 0.9.25 never frees
/// (ITS#9155). Without the list, LMDB copies a spilled page before it changes it again, like any page of the file.
/// Clearing the field also keeps a build with the fix backported from freeing it twice.
static inline void tern_free_spill_list(MDB_txn *transaction) {
  int major, minor, patch;
  mdb_version(&major, &minor, &patch);
  if (major != 0 || minor != 9 || patch < 15 || patch > 24) return;
  // The start of struct MDB_txn in those versions.
  struct {
    void *parent, *child;
    size_t next_page, id;
    MDB_env *environment;
    void *free_pages, *loose_pages;
    int loose_count;
    size_t *spilled_pages;
  } *fields = (void *)transaction;
  if (fields->environment != mdb_txn_env(transaction) || !fields->spilled_pages) return;
  // The word before a list holds its capacity.
  free(fields->spilled_pages - 1);
  fields->spilled_pages = NULL;
}
