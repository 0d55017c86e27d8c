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

  /// Versions are appended in the order of their revisions; revisions and depths are the log's to keep.
  func append(_ info: VersionInfo, value: SharedBytes) {
    precondition(log.isEmpty || log.revision(log.count - 1) < info.revision, "versions appended out of order")
    let (key, previous) = tree.exchange(info.key, head: log.nextIndex)
    bytes += info.key.count + value.count + Self.versionOverhead + (previous < 0 ? Self.keyOverhead : 0)
    let version = DeltaVersion(
      revision: info.revision, createRevision: info.createRevision, version: info.version, lease: info.lease,
      isDeletion: info.isDeletion, key: key, value: values.add(value), valueChecksum: CRC32C.sum(value))
    log.append(version, previous: previous)
  }

  /// Returns the value of the version at `index` in `log`.
  func value(at index: Int) -> SharedBytes { values.value(log[index].value) }

  /// Returns whether to checkpoint this generation, in a Delta that may take `limit` bytes. A checkpoint rewrites
  /// up to one index page for each key, and waiting spreads those pages over more versions. The rest of the Delta
  /// is room for the writes that arrive meanwhile.
  func isDue(limit: Int) -> Bool { bytes >= limit / 4 }

  /// Its index in `log`.
  func newest(of key: [UInt8], atOrBefore bound: Revision) -> Int? {
    if tree.isEmpty { return nil }
    let index = log.newest(from: tree.head(of: key), atOrBefore: bound)
    return index >= 0 ? Int(index) : nil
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
