@testable import Keyspace

/// One history of revisions 2 to 25, divided among the file and the two generations in a given way.
struct LayeredStore {
  enum Layout: CaseIterable {
    case memory, file, threeLayers
    /// The file has what the frozen generation still holds, as just after a checkpoint's commit.
    case overlapping
  }

  /// The long ones just fit into the index or a branch of it, or just do not.
  static let keys: [[UInt8]] =
    [[0], [1], [1, 0], [9]] + [497, 498, 988, 989].map { Array(repeating: 5, count: $0) }
    + [[6] + Array(repeating: 5, count: 497)]

  let directory = StoreDirectory()
  let store: VersionStore
  var model = StoreModel()
  private var random = SeededGenerator(seed: 1)

  init(_ layout: Layout) throws {
    var options = StoreOptions(initialMapSize: 1 << 20, fullBelow: 0)
    options.steps.read = PageBudget(keys: 2, bytes: 6, scanned: 3)
    (options.steps.checkRecords, options.steps.defragmentationRecords) = (7, 7)
    store = try VersionStore.open(directory: directory.path, options: options)
    for revision in 2...25 {
      try write()
      if revision == 14, layout != .memory { _ = try store.checkpoint() }
      guard revision == 20, layout != .memory else { continue }
      try store.freeze(nil)
      guard layout == .overlapping else { continue }
      let frozen = store.core.frozen
      _ = try store.checkpoint()
      store.core.frozen = frozen
    }
    if layout == .file { _ = try store.checkpoint() }
  }

  /// One revision, which changes key 1 and one other, and a lease.
  mutating func write() throws {
    let revision = model.position.revision + 1
    let other = Self.keys[random.oneOf(0, 2, 3, 4, 5, 6, 7, 8)]
    let value: [UInt8] = revision % 7 == 0 ? [] : [UInt8(revision), 7]
    let change: StoreModel.Change =
      revision % 3 == 0 ? .delete(other) : .put(other, value, lease: random.oneOf(0, 1, 2))
    try model.apply([.put([1], value, lease: 1), change], to: [store])
    let lease = StoredLease(id: revision % 13 + 1, ttl: revision, remaining: 1)
    let isRevoked = lease.id > 2 && revision % 2 == 0
    model.leases[lease.id] = isRevoked ? nil : lease
    try model.change([store]) { (writer) throws(KeyspaceError) in
      if isRevoked { try writer.removeLease(lease.id) } else { try writer.setLease(lease) }
    }
  }

  mutating func compact(at revision: Int64) throws {
    model.position.compactRevision = revision
    try model.change([store]) { _ in }
  }
}

extension VersionStore {
  /// `read` for a body that may throw a test's errors.
  func inspect<Value>(_ body: (StoreReader) throws -> Value) throws -> Value {
    try read { reader in Result { try body(reader) } }.get()
  }
}
