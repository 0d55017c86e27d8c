import Glibc
import LMDB
import TestSupport
import Testing

@testable import Keyspace

/// A store with revision 2 in its file.
private final class TracedStore {
  let directory: TracedDirectory
  let store: VersionStore
  var snapshot: String { directory.path + "/snapshot" }

  init(valueBytes: Int = 1, change: (inout StoreOptions) -> Void = { _ in }) throws {
    var options = StoreOptions(initialMapSize: 8 << 20, fullBelow: 0)
    change(&options)
    directory = try TracedDirectory()
    store = try VersionStore.open(directory: directory.path, options: options)
    try put("a", bytes: valueBytes)
    _ = try store.checkpoint()
  }

  func put(_ key: String, bytes: Int = 1) throws {
    try apply(.put(PutRequest(key: Array(key.utf8), value: Array(String(repeating: "v", count: bytes).utf8))))
  }

  func apply(_ command: Command) throws {
    let entry = CommittedEntry(
      index: store.position.appliedIndex + 1, term: 1, payload: try CommandCodec.encode(command))
    _ = try Keyspace(store: store).apply([entry])
  }
}

@Suite struct StoreFileTests {
  private typealias Operation = (TracedStore) throws -> Any

  private var operations: [(name: String, run: Operation)] {
    let create: Operation = {
      try VersionStore.open(directory: $0.directory.path + "/a/b", options: $0.store.options).position
        .revision
    }
    return [
      ("create another store", create), ("checkpoint", { try $0.store.checkpoint().revision }),
      ("copy a snapshot", { try $0.store.copySnapshot(to: $0.snapshot).revision }),
      ("install a snapshot", { try $0.store.installSnapshot(from: $0.snapshot).revision }),
      ("defragment", { try $0.store.defragment() }), ("reopen", { $0.store.reopenFile() }),
      ("check", { try VersionStore.check(directory: $0.directory.path)?.records ?? 0 }),
      ("check below a file", { try VersionStore.check(directory: $0.directory.path + "/data.mdb") == nil }),
      ("check no store", { try VersionStore.check(directory: $0.snapshot) == nil }),
    ]
  }

  @Test func `each operation makes the recorded calls, and no failure loses a checkpoint or a descriptor`()
    throws
  {
    let difference = try Recording("store-files", of: "PowerLoss/SystemCallTests").difference { line in
      try line("# Each operation with its result, and each of its calls with the result if that call fails.")
      for (name, operation) in operations {
        let (calls, result) = try run(name, operation, failing: -1)
        try line("\(name): \(result)")
        for (place, call) in calls.enumerated() {
          let isCleanup = ["unlink", "rmdir", "usleep"].contains(where: call.hasPrefix)
          try line(isCleanup ? "  \(call)" : "  \(call): \(run(name, operation, failing: place).result)")
        }
      }
    }
    #expect(difference == nil)
  }

  private func run(_ name: String, _ operation: Operation, failing place: Int) throws -> (
    calls: [String], result: String
  ) {
    // How LMDB divides its reads and writes depends on its version and on the size of a page.
    let isListed = { (call: String) in !call.hasPrefix("pwrite") && !call.hasPrefix("pread") }
    var traced: TracedStore? = try TracedStore()
    let directory = traced!.directory
    if name.hasPrefix("install") { _ = try traced!.store.copySnapshot(to: traced!.snapshot) }
    try traced!.put("b")
    weak var environment: Environment?
    environment = traced!.store.core.environment

    let (calls, outcome) = directory.trace(fault: failing(call: place, with: EIO, counts: isListed)) {
      try operation(traced!)
    }

    var result: String
    do { result = "\(try outcome.get())" } catch {
      result =
        "\("\(error)".prefix { $0 != ":" })\("\(error)".contains("Input/output") ? "" : ", for another reason")"
    }
    if traced!.store.poison != nil { result += ", and the store stops" }
    if access(traced!.snapshot, F_OK) == 0 { result += ", with a snapshot file" }
    if openTargets().contains(directory.path + "/data.mdb (deleted)") { result += ", with the old file open" }
    if environment == nil { result += ", in a new map" }
    for lock in [
      traced!.store.lock.changes, traced!.store.lock.access, traced!.store.maintenance,
      traced!.store.defragmenting,
    ] {
      try #require(lock.tryLockAlone())
      lock.unlock()
    }
    let durable = traced!.store.checkpointPosition
    traced = nil
    try #require(
      try directory.openCount == 0 && VersionStore.check(directory: directory.path)?.position == durable)
    return (calls.filter(isListed), result)
  }
}

@Suite struct StoreDiskTests {
  @Test(arguments: [(ENOSPC, false, true), (EIO, true, true), (EIO, false, false), (EROFS, true, false)])
  func `a checkpoint may be repeated only if it failed for lack of space`(
    code: Int32, isFull: Bool, recovers: Bool
  ) throws {
    let traced = try TracedStore { $0.fullBelow = isFull ? .max : 0 }
    try traced.put("b")

    let first = traced.directory.trace(fault: failing(call: 0, with: code)) { try traced.store.checkpoint() }

    #expect(
      (try? first.outcome.get()) == nil && (try? traced.store.checkpoint().revision) == (recovers ? 3 : nil))
  }

  @Test(arguments: [(EINTR, 3), (TracedDirectory.short, 3), (0, 2), (EIO, nil)] as [(Int32, Int?)])
  func `a file is read to its end unless the disk fails`(code: Int32, reads: Int?) throws {
    let traced = try TracedStore()

    let (calls, outcome) = traced.directory.trace(fault: failing(call: 1, with: code)) {
      errno = EINTR
      return try StoreFiles.readAll(StoreFiles.data(traced.directory.path))
    }

    #expect((try? outcome.get()).map { _ in calls.count - 1 } == reads)
  }

  @Test func `a preload falls back on advice, and ends with the file`() throws {
    let traced = try TracedStore(valueBytes: 150_000)
    let (path, open) = (StoreFiles.data(traced.directory.path), traced.directory.openCount)
    let size = try #require(StoreFiles.size(of: path))

    let runs = [(-1, size), (2, size), (-1, size + 1), (0, size)].map { place, count in
      traced.directory.trace(fault: failing(call: place, with: EIO)) {
        StoreFiles.cache(path, from: 0, count: count)
      }
    }

    let fallback = 4 + (size + 131_071) / 131_072
    #expect(try runs.map { try $0.outcome.get() as? Bool } == [true, true, false, false])
    #expect(
      [0, 1, 3].map { runs[$0].calls.count } == [3, fallback, 1] && traced.directory.openCount == open)
  }

  /// A value of half a MiB has 16 pieces that are longer than a page.
  @Test(.enabled(if: getpagesize() < 32 << 10))
  func `a prefetch asks for the values of a query's first page, and for no others`() throws {
    let traced = try TracedStore(valueBytes: 30_000) { $0.readAhead = false }
    for (key, bytes) in [("b", 30_000), ("c", 1 << 19), ("d", 1 << 19), ("e", 30_000)] {
      try traced.put(key, bytes: bytes)
    }
    _ = try traced.store.checkpoint()
    let changes: [(inout RangeQuery) -> Void] = [
      { _ in }, { $0.limit = 1 }, { $0.limit = .max }, { $0.revision = 2 }, { $0.range.start = [99] },
      { $0.keysOnly = true }, { $0.countOnly = true },
    ]

    let pieces = changes.map { change in
      var query = RangeQuery(range: KeyRange(start: [0], end: .unbounded))
      change(&query)
      return traced.directory.trace { traced.store.prefetch([query]) }.calls.count
    }

    #expect(pieces == [34, 2, 34, 1, 32, 0, 0])
  }

  /// With pieces of no size, every place that can end a piece does.
  @Test(arguments: [false, true])
  func `large transactions reach the disk in pieces, with pauses unless writes wait`(isUrgent: Bool) throws {
    let traced = try TracedStore { ($0.pieceBytes, $0.deltaLimit) = (0, isUrgent ? 0 : 1 << 20) }
    func pieces(_ body: () throws -> Any) -> [Int] {
      let calls = traced.directory.trace(body).calls
      return ["sync_file_range", "usleep"].map { name in calls.count { $0.hasPrefix(name) } }
    }
    for key in ["a", "b"] { try traced.put(key) }
    try traced.apply(.compact(revision: 4))

    #expect(pieces { try traced.store.checkpoint() } == [4, isUrgent ? 0 : 4])
    #expect(pieces { try traced.store.compactStep(maxRevisions: 9) } == [3, isUrgent ? 0 : 3])
    #expect(pieces { try traced.store.defragment {} } == [4, 0])
  }

  @Test func `a piece is measured in changed pages`() throws {
    let (traced, page) = (try TracedStore(valueBytes: 32_000), min(Int(getpagesize()), 32 << 10))
    var key: [UInt8] = []
    KeyEncoding.encode([97], into: &key)

    let counted = try traced.store.writing { (transaction, databases) throws(LMDBError) in
      let (tally, pacer) = (
        ContentTally(ContentChecksums(), scan: nil), WritePacer(pieceBytes: 2 * page) { true }
      )
      var counted: [Int] = []
      for count in [page / 2, page / 2 + 1, page / 2 - 2, page + 1] {
        try withBytes([1], Array(repeating: 0, count: count)) {
          tally.appended($1, under: $0, to: .revisions)
        }
        try pacer.pace(tally, transaction)
        counted.append(tally.changedBytes)
      }
      var index = try IndexWriter(transaction, databases, tally)
      var leases = try transaction.cursor(databases.leases)
      try index.remove(key, Revision(main: 2), transaction)
      try withBytes([1], [1]) { (key, value) throws(LMDBError) in
        try tally.insert(key, value, into: .leases, with: &leases)
      }
      // Neither a refused record nor the freed pages of a long one count.
      try? withBytes([1], [2]) { (key, value) throws(LMDBError) in
        try tally.insert(key, value, into: .leases, with: &leases)
      }
      try RevisionRecord.delete(Revision(main: 2), in: transaction, databases, tally)
      return counted + [tally.changedBytes, Int(tally.checksums[.leases].count)]
    }

    #expect(counted == [page / 2 + 1, page * 3 / 2 + 1, 0, page + 1, 3 * page + 1, 1])
  }

  @Test func `a small store has its initial map, and is read ahead`() throws {
    let traced = try TracedStore()

    #expect(traced.store.core.environment.mapSize == 8 << 20 && traced.store.core.environment.readsAhead)
  }
}

@Suite struct SnapshotStreamTests {
  @Test(arguments: [false, true])
  func `a stream has full chunks, and holds the checkpoint of its start`(compacting: Bool) throws {
    let traced = try TracedStore(valueBytes: 200_000)
    let stream = try traced.store.snapshotStream(chunkBytes: 1, compacting: compacting)
    try traced.put("b")
    _ = try traced.store.checkpoint()
    let file = StoreFiles.create(traced.snapshot)
    defer { close(file) }

    var offsets: [Int] = []
    while let chunk = try stream.next() {
      offsets.append(Int(chunk.offset))
      write(file, chunk.bytes, chunk.bytes.count)
    }

    #expect(try offsets == Array(stride(from: 0, to: stream.size, by: 4096)) && stream.next() == nil)
    #expect(
      try SnapshotSummary(verifying: traced.snapshot)
        == SnapshotSummary(revision: 2, compactRevision: -1, keys: 1, leases: 0))

    pwrite(file, "corrupt", 7, stream.size / 2)
    #expect((try? SnapshotSummary(verifying: traced.snapshot)) == nil)
  }

  @Test(arguments: ["read", "cancelled", "dropped"])
  func `a stream closes its pipe, however it ends`(end: String) throws {
    let traced = try TracedStore(valueBytes: 200_000)
    var stream: SnapshotStream? = try traced.store.snapshotStream()
    let input = try #require(Mirror(reflecting: stream!).descendant("input") as? Int32)
    let pipe = target(of: "\(input)")
    #expect(fcntl(input, F_GETFD) == FD_CLOEXEC)

    switch end {
    case "read": while try stream?.next() != nil {}
    case "cancelled": stream?.cancel()
    default: stream = nil
    }

    #expect(target(of: "\(input)") != pipe)
    // The next file usually gets the same number, and the stream must leave it alone.
    let next = open(StoreFiles.data(traced.directory.path), O_RDONLY | O_CLOEXEC)
    #expect(try stream?.next() == nil)
    stream?.cancel()
    stream = nil
    #expect(close(next) == 0)
  }
}
