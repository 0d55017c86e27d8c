internal import CLMDB

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

package struct EnvironmentOptions: Sendable {
  /// Bytes of address space to map at first; not less than the file has. It doubles when it fills.
  package var mapSize: Int
  /// Whether the kernel reads ahead of page faults.
  package var readAhead: Bool
  package var maximumDatabases: Int
  /// Read transactions that may be open at one time, idle ones that wait for their renewal included.
  package var maximumReaders: Int
  /// Whether each commit is durable. Without it, a crash before `Environment.sync` may leave the file
  /// corrupt.
  package var syncsCommits = true
  /// Whether to keep the lock file in a `LockDirectory` if possible. The caller must then keep other processes out.
  package var locksInMemory = false
  /// Returns how many more bytes the process may map, or nil if there is no limit.
  package var remainingAddressSpace: @Sendable () -> Int? = AddressSpace.remaining

  package init(
    mapSize: Int = 1 << 30, readAhead: Bool = true, maximumDatabases: Int = 16, maximumReaders: Int = 1024
  ) {
    self.mapSize = mapSize
    self.readAhead = readAhead
    self.maximumDatabases = maximumDatabases
    self.maximumReaders = maximumReaders
  }
}

/// A named database of an environment; it stays valid as long as the environment.
package struct Database: Hashable, Sendable {
  let handle: UInt32
}

/// One LMDB file. Commits are fully synced and the map is never written through, so a crash at any moment
/// leaves the last committed transaction.
///
/// The map can only be moved while this process has no transaction open (lmdb.h, mdb_env_set_mapsize), so
/// every transaction holds `gate` shared, and growing holds it alone. Copies of the whole file take minutes;
/// they hold `copies` too, which growing waits for before it closes `gate` to everyone else.
///
/// `@unchecked Sendable`: LMDB's environment handle may be used by all threads but for mdb_env_set_mapsize
/// and mdb_env_close, which `gate` and deinit keep alone.
package final class Environment: @unchecked Sendable {
  package let path: String
  let raw: OpaquePointer
  let gate = ReaderWriterLock()
  let copies = ReaderWriterLock()
  package let pageSize: Int
  package let readsAhead: Bool
  private let remainingAddressSpace: @Sendable () -> Int?
  /// Set if LMDB has unmapped the file and failed to map it again. Its pointers dangle from then on, so no
  /// call but closing is safe. Guarded by `gate`.
  private var remapFailure: LMDBError?

  /// The address space that is left to threads and the heap when the map is larger than the data needs.
  private static let generousReserve = 256 << 20
  /// The address space that is left to them when a write cannot proceed without a larger map.
  private static let minimumReserve = 32 << 20

  /// Opens or creates `data.mdb` and `lock.mdb` in the existing directory `path`.
  package init(path: String, options: EnvironmentOptions = EnvironmentOptions()) throws(LMDBError) {
    let flags =
      UInt32(MDB_NOTLS) | (options.readAhead ? 0 : UInt32(MDB_NORDAHEAD))
      | (options.syncsCommits ? 0 : UInt32(MDB_NOSYNC))
    self.path = path
    raw = try Environment.open(path: path, flags: flags, options: options)
    pageSize = Environment.pageSize(of: raw)
    readsAhead = options.readAhead
    remainingAddressSpace = options.remainingAddressSpace
    var stale: Int32 = 0
    mdb_reader_check(raw, &stale)
  }

  /// Opens the one file at `path` to be looked at, without a lock file: nobody may be writing to it.
  package init(readingFile path: String) throws(LMDBError) {
    self.path = path
    let flags = UInt32(MDB_NOTLS) | UInt32(MDB_NOSUBDIR) | UInt32(MDB_RDONLY) | UInt32(MDB_NOLOCK)
    raw = try Environment.open(path: path, flags: flags, options: EnvironmentOptions(mapSize: 1 << 20))
    pageSize = Environment.pageSize(of: raw)
    readsAhead = true
    remainingAddressSpace = AddressSpace.remaining
  }

  deinit { mdb_env_close(raw) }

  private static func open(
    path: String, flags: UInt32, options: EnvironmentOptions
  ) throws(LMDBError) -> OpaquePointer {
    var mapSize = max(options.mapSize, 1 << 16)
    if let remaining = options.remainingAddressSpace() {
      // The process has yet to start most of its threads.
      let available = min(remaining / 2, remaining - generousReserve)
      while mapSize > 1 << 24, mapSize > available { mapSize /= 2 }
    }
    while true {
      do throws(LMDBError) {
        return try openOnce(path: path, flags: flags, options: options, mapSize: mapSize)
      } catch {
        // A limit on address space (ulimit -v) may forbid the generous first map; growing will find its own
        // way.
        guard error.code == ENOMEM, mapSize > 1 << 24 else { throw error }
        mapSize /= 2
      }
    }
  }

  private static func openOnce(
    path: String, flags: UInt32, options: EnvironmentOptions, mapSize: Int
  ) throws(LMDBError) -> OpaquePointer {
    var created: OpaquePointer?
    try check(mdb_env_create(&created), "creating an environment")
    guard let environment = created else {
      throw LMDBError(code: ENOMEM, operation: "creating an environment")
    }
    do throws(LMDBError) {
      try check(mdb_env_set_mapsize(environment, mapSize), "mapping \(mapSize) bytes of \(path)")
      try check(mdb_env_set_maxdbs(environment, UInt32(options.maximumDatabases)), "opening \(path)")
      try check(mdb_env_set_maxreaders(environment, UInt32(options.maximumReaders)), "opening \(path)")
      let locks = options.locksInMemory ? LockDirectory(for: path, readers: options.maximumReaders) : nil
      defer { locks?.remove() }
      try check(mdb_env_open(environment, locks?.path ?? path, flags, 0o600), "opening \(path)")
    } catch {
      mdb_env_close(environment)
      let file = flags & UInt32(MDB_NOSUBDIR) == 0 ? path + "/data.mdb" : path
      if error.isIncompatible, MetaPages.disagreeOnVersion(in: file) {
        throw .corrupt("opening \(path): its two meta pages have different format versions")
      }
      throw error
    }
    return environment
  }

  // MARK: Size

  /// Bytes of address space. No transaction may be open on this thread.
  package var mapSize: Int { info().me_mapsize }

  /// Bytes up to the end of the last page ever used; the file is at least this long when it is whole. No
  /// transaction may be open on this thread.
  package var usedSize: Int { (info().me_last_pgno &+ 1) &* pageSize }

  /// LMDB reads these numbers through the map, which must not move meanwhile.
  private func info() -> MDB_envinfo {
    gate.lockShared()
    defer { gate.unlock() }
    var info = MDB_envinfo()
    if remapFailure == nil { mdb_env_info(raw, &info) }
    return info
  }

  private static func pageSize(of environment: OpaquePointer) -> Int {
    var stat = MDB_stat()
    mdb_env_stat(environment, &stat)
    return Int(stat.ms_psize)
  }

  /// Throws if the map is gone. The caller holds `gate` or `copies`.
  func checkMapped() throws(LMDBError) {
    if let remapFailure { throw remapFailure }
  }

  /// Doubles the map ahead of need, where nobody has to be waited for, once the file fills half of it.
  func growIfHalfFull() throws(LMDBError) {
    guard usedSize > mapSize / 2, copies.tryLockAlone() else { return }
    defer { copies.unlock() }
    let size = mapSize
    guard canGrow(from: size, by: size, reserve: Self.generousReserve) else { return }
    try remap(to: size * 2)
  }

  /// Waits for all transactions of this process, then doubles the map, or adds as much as there is room for.
  func grow() throws(LMDBError) {
    copies.lockAlone()
    defer { copies.unlock() }
    try checkMapped()
    let size = mapSize
    var extra = size
    while !canGrow(from: size, by: extra, reserve: Self.minimumReserve) {
      guard extra > 1 << 20 else { throw growthFailure(from: size, code: ENOMEM) }
      extra = extra / 2 / pageSize * pageSize
    }
    try remap(to: size + extra)
  }

  /// Takes over the size that another process gave the map.
  func adoptSize() throws(LMDBError) {
    copies.lockAlone()
    defer { copies.unlock() }
    try remap(to: 0)
  }

  /// LMDB unmaps the file before it maps it again, and cannot recover if that fails. So this is asked first.
  private func canGrow(from size: Int, by extra: Int, reserve: Int) -> Bool {
    guard let remaining = remainingAddressSpace() else { return AddressSpace.hasRange(of: size + extra) }
    return extra <= remaining - reserve
  }

  /// The caller holds `copies` alone.
  private func remap(to size: Int) throws(LMDBError) {
    let before = mapSize
    gate.lockAlone()
    defer { gate.unlock() }
    try checkMapped()
    let code = mdb_env_set_mapsize(raw, size)
    if code != MDB_SUCCESS { remapFailure = growthFailure(from: before, code: code) }
    try checkMapped()
  }

  private func growthFailure(from size: Int, code: Int32) -> LMDBError {
    LMDBError(code: code, operation: "growing the memory map of \(path) beyond \(size) bytes")
  }

  /// Makes all commits durable, for an environment that does not sync each.
  package func sync() throws(LMDBError) {
    try check(mdb_env_sync(raw, 1), "syncing \(path)")
  }

  /// Starts to read a value that lies in the map, in one request. Without read-ahead, each of its pages would be
  /// a request of its own.
  package func willRead(_ value: UnsafeRawBufferPointer) {
    guard !readsAhead, value.count > pageSize else { return }
    let address = Int(bitPattern: value.baseAddress)
    let offset = address % Int(getpagesize())
    madvise(UnsafeMutableRawPointer(bitPattern: address - offset), offset + value.count, MADV_WILLNEED)
  }

  // MARK: Databases

  /// The handles of `names`, created where they are missing.
  package func databases(_ names: [String]) throws(LMDBError) -> [Database] {
    try write { (transaction) throws(LMDBError) in
      var result: [Database] = []
      for name in names { result.append(try transaction.database(name, creates: true)) }
      return result
    }
  }

  // MARK: Copies

  /// Writes the state at one moment to `descriptor` as a whole LMDB file, and returns when all of it is
  /// written. `compacting` leaves free pages out, for more work. Runs beside writers, but pages that they
  /// free are not used again until it ends.
  package func copy(to descriptor: Int32, compacting: Bool) throws(LMDBError) {
    copies.lockShared()
    defer { copies.unlock() }
    try checkMapped()
    try check(
      mdb_env_copyfd2(raw, descriptor, compacting ? UInt32(MDB_CP_COMPACT) : 0), "copying \(path)")
  }
}

func check(_ code: Int32, _ operation: @autoclosure () -> String) throws(LMDBError) {
  if code != MDB_SUCCESS { throw LMDBError(code: code, operation: operation()) }
}
