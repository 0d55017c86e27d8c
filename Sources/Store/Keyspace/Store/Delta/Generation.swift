internal import Bytes

/// What changed since a checkpoint: versions by key and by revision, and leases. The active generation is
/// written by the apply thread alone; a frozen one never changes again.
///
/// `@unchecked Sendable`: the active one is guarded by the store's lock (written while it is held alone, read
/// while it is shared); a frozen one is only read.
final class Generation: @unchecked Sendable {
  /// What a version costs beyond its key and value: its place in the log, and about as much in the file.
  static let versionOverhead = 80
  /// What a key costs beyond that: its places in the tree.
  static let keyOverhead = 48
  static let leaseOverhead = 96

  struct Attachments {
    /// Revisions of versions that came to the lease, with their keys.
    var added: [Revision: [UInt8]] = [:]
    /// Revisions of versions in older generations or the checkpoint that left it.
    var removed: Set<Revision> = []
  }

  enum LeaseChange {
    case set(StoredLease)
    case removed
  }

  private(set) var tree = KeyTree()
  private(set) var log = VersionLog()
  private(set) var values = ByteArena()
  private(set) var leases: [LeaseID: LeaseChange] = [:]
  private(set) var attachments: [LeaseID: Attachments] = [:]
  private(set) var bytes = 0

  func append(_ info: VersionInfo, value: SharedBytes) {
    info.key.withUnsafeBytes { bytes in
      let key = HashedKey(bytes)
      append(
        key, tree.table.find(key), value: value, revision: info.revision, createRevision: info.createRevision,
        version: info.version, lease: info.lease, isDeletion: info.isDeletion)
    }
  }

  /// Versions are appended in the order of their revisions. `found` is what the table has just returned for `key`.
  func append(
    _ key: HashedKey, _ found: KeyTable.Found, value: SharedBytes, revision: Revision, createRevision: Int64,
    version: Int64, lease: LeaseID = 0, isDeletion: Bool = false
  ) {
    precondition(log.isEmpty || log.revision(log.count - 1) < revision, "versions appended out of order")
    let previous = tree.table.head(found)
    bytes += key.bytes.count + value.count + Self.versionOverhead + (previous < 0 ? Self.keyOverhead : 0)
    let version = DeltaVersion(
      revision: revision, createRevision: createRevision, version: version, lease: lease,
      isDeletion: isDeletion,
      key: tree.setHead(log.nextIndex, of: key, found), value: values.add(value),
      valueChecksum: CRC32C.sum(value))
    log.append(version, previous: previous)
  }

  /// Returns the value of the version at `index` in `log`.
  func value(at index: Int) -> SharedBytes { values.value(log[index].value) }

  /// Returns whether to checkpoint this generation, in a Delta that may take `limit` bytes. A checkpoint rewrites
  /// up to one index page for each key, and waiting spreads those pages over more versions. The rest of the Delta
  /// is room for the writes that arrive meanwhile.
  func isDue(limit: Int) -> Bool { bytes >= limit / 4 }

  /// Its index in `log`.
  func newest(of key: HashedKey, atOrBefore bound: Revision) -> Int? {
    let index = log.newest(from: tree.table.head(tree.table.find(key)), atOrBefore: bound)
    return index >= 0 ? Int(index) : nil
  }

  func contains(_ key: [UInt8]) -> Bool {
    key.withUnsafeBytes { newest(of: HashedKey($0), atOrBefore: .beyondAll) != nil }
  }

  /// Returns the indexes of all versions in the order of the checkpoint's index: by key, and the newest first.
  ///
  /// This is a counting sort, which reads the log from its start to its end. To follow each key's chain would miss the
  /// processor's cache at every link, one link after the other.
  func indexOrder() -> [Int32] {
    var ends = [Int32](repeating: 0, count: tree.count)
    for index in 0..<log.count { ends[Int(log[index].key)] += 1 }
    var total: Int32 = 0
    tree.forEachNumber { number in
      total += ends[number]
      ends[number] = total
    }
    var order = [Int32](repeating: 0, count: log.count)
    for index in 0..<log.count {
      let number = Int(log[index].key)
      ends[number] -= 1
      order[Int(ends[number])] = Int32(index)
    }
    return order
  }

  // MARK: Leases

  func set(_ lease: StoredLease) {
    if leases.updateValue(.set(lease), forKey: lease.id) == nil { bytes += Generation.leaseOverhead }
  }

  func remove(_ lease: LeaseID) {
    if leases.updateValue(.removed, forKey: lease) == nil { bytes += Generation.leaseOverhead }
  }

  func attach(_ key: [UInt8], _ revision: Revision, to lease: LeaseID) {
    attachments[lease, default: Attachments()].added[revision] = key
    bytes += Generation.leaseOverhead
  }

  func detach(_ revision: Revision, from lease: LeaseID) {
    if attachments[lease, default: Attachments()].added.removeValue(forKey: revision) == nil {
      attachments[lease, default: Attachments()].removed.insert(revision)
      bytes += Generation.leaseOverhead
    }
  }

  var isEmpty: Bool { log.isEmpty && leases.isEmpty && attachments.isEmpty }
}
