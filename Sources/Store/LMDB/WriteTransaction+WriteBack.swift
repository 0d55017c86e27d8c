internal import CLMDB

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

extension WriteTransaction {
  /// Writes the pages that the transaction has changed so far to the device, waits for that, and frees their
  /// buffers. The commit then has only the rest to write. Nothing becomes visible or durable before the commit,
  /// since these are free pages that no committed state refers to. Like any write, it ends the life of keys and
  /// values that were read in place.
  package func writeBack() throws(LMDBError) {
    try spill()
    var descriptor: mdb_filehandle_t = -1
    try check(mdb_env_get_fd(mdb_txn_env(handle.raw), &descriptor), "writing changed pages")
    // SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER. Unlike a sync, it waits for no journal.
    guard sync_file_range(descriptor, 0, 0, 1 | 2 | 4) != 0 else { return }
    // The kernel reports a failed write only once, so the commit's sync would not see it. Where the call is not
    // supported, that sync does all the work.
    let code = errno
    guard [ENOSYS, EINVAL, ESPIPE, EOPNOTSUPP, EPERM].contains(code) else {
      throw LMDBError(code: code, operation: "writing changed pages")
    }
  }

  /// LMDB writes changed pages early when a put might exceed its limit of 512 MiB of them (mdb.c:
  /// mdb_page_spill), and has no call to ask for that. So this announces a put of 3 GiB over the record of a named
  /// database, which LMDB refuses after it has made room, and before it changes a record.
  private func spill() throws(LMDBError) {
    var main: MDB_dbi = 0
    try check(mdb_dbi_open(handle.raw, nil, 0, &main), "opening the list of databases")
    var names = try Cursor(handle, Database(handle: main))
    guard try names.first() else { return }
    let name = [UInt8](names.key)
    let code = name.withUnsafeBytes { name in
      var key = MDB_val(name)
      var value = MDB_val(mv_size: 3 << 30, mv_data: nil)
      return mdb_put(handle.raw, main, &key, &value, UInt32(MDB_RESERVE))
    }
    tern_free_spill_list(handle.raw)
    guard code == MDB_INCOMPATIBLE else {
      throw LMDBError(code: code == MDB_SUCCESS ? ENOTSUP : code, operation: "writing changed pages")
    }
  }
}
