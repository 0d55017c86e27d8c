package import Bytes
internal import Failpoints
internal import LMDB

/// The keyspace for the apply thread: reads see what has been appended so far. Given to the body of
/// `VersionStore.write`, and of no use after it.
///
/// A scan of a range may be long, so it lets readers in until the next change. They read at the revision from before
/// the write, which hides the versions that it has appended.
package struct StoreWriter: VersionWriting {
  private final class Memory {
    /// Where in memory the last version lies that was looked up: apply asks for its value next.
    var place: (revision: Revision, isActive: Bool, index: Int)?
    /// By revision. Those under `.max` are of the newest state, and follow each append.
    var counts: [Int64: SegmentCounts] = [:]
    /// A sum of what `prefetch` has read. Nobody needs it, but without it the compiler would drop those reads.
    var prefetched = 0
    /// It is here because the compiler copies the writer for many calls, and would count each of its references.
    var system: SystemState

    init(system: SystemState) { self.system = system }
  }

  package private(set) var position: StorePosition
  package var system: SystemState { memory.system }
  private(set) var hasSetSystem = false
  private let below: StoreReader
  private let memory: Memory
  private let lock: StoreLock
  private let page: PageBudget
  /// The main revision of the last version, which is ahead of `position` during a command.
  private var newestRevision: Int64

  init(_ below: StoreReader, system: SystemState, lock: StoreLock, page: PageBudget) {
    memory = Memory(system: system)
    self.below = below
    self.lock = lock
    self.page = page
    position = below.position
    newestRevision = below.position.revision
  }

  func excludeReaders() {
    guard lock.admitsReaders else { return }
    // A reader may be waiting for the map to grow, which in turn waits for this thread's transaction.
    below.session.close()
    lock.excludeReaders()
  }

  // MARK: Read

  package func version(of key: [UInt8], at revision: Int64) throws(KeyspaceError) -> VersionInfo? {
    let found = try below.find(key, atOrBefore: .end(of: revision))
    if case .inMemory(let generation, let index) = found {
      memory.place = (generation.log.revision(index), generation === below.active, index)
    }
    return found.flatMap { $0.isDeletion ? nil : $0.info(key: key) }
  }

  /// `visit` must not append: gather what to change, and change it afterwards.
  package func visit(
    _ range: KeyRange, at revision: Int64, maxScanned: Int,
    _ visit: (VersionInfo) throws(KeyspaceError) -> Bool
  ) throws(KeyspaceError) -> [UInt8]? {
    if range.end != .single { lock.admitReaders() }
    return try below.visit(range, at: revision, maxScanned: maxScanned, visit)
  }

  package func count(_ range: KeyRange, at revision: Int64) throws(KeyspaceError) -> Int64 {
    if range.end == .single { return try below.count(range, at: revision) }
    let state = revision >= newestRevision ? .max : revision
    var counts = memory.counts.removeValue(forKey: state) ?? SegmentCounts()
    defer { memory.counts[state] = counts }
    return try counts.count(range) { (part) throws(KeyspaceError) in
      var count: Int64 = 0
      let last = try visit(part, at: revision, maxScanned: page.keys) { _ in
        count += 1
        return true
      }
      return (count, last)
    }
  }

  package func value(of version: VersionInfo) throws(KeyspaceError) -> SharedBytes {
    if let place = memory.place, place.revision == version.revision,
      let generation = place.isActive ? below.active : below.frozen
    {
      return generation.value(at: place.index)
    }
    return try below.value(of: version)
  }

  package func lease(_ id: LeaseID) throws(KeyspaceError) -> StoredLease? { try below.lease(id) }
  package func leases() throws(KeyspaceError) -> [StoredLease] { try below.leases() }
  package func keys(of lease: LeaseID) throws(KeyspaceError) -> [[UInt8]] { try below.keys(of: lease) }

  // MARK: Write

  package mutating func append(
    _ info: VersionInfo, value: SharedBytes, replacing before: VersionInfo?
  ) throws(KeyspaceError) {
    precondition(
      info.revision.main > below.position.revision && info.revision.sub >= 0
        && info.revision.sub < Int64(UInt32.max), "cannot append a version at a past revision")
    precondition(
      before.map { $0.key == info.key && $0.revision < info.revision && !$0.isDeletion } ?? true,
      "a version replaces one of a different key or one that is not live")
    excludeReaders()
    newestRevision = info.revision.main
    if !memory.counts.isEmpty {
      memory.counts[.max]?.add((info.isDeletion ? 0 : 1) - (before == nil ? 0 : 1), at: info.key)
    }
    below.active.append(info, value: value)
    if let before, before.lease != 0 { below.active.detach(before.revision, from: before.lease) }
    if info.lease != 0, !info.isDeletion { below.active.attach(info.key, info.revision, to: info.lease) }
  }

  package func prefetch(_ hashes: PrefetchWindow) {
    let missing = below.active.prefetch(hashes, into: &memory.prefetched)
    _ = below.frozen?.prefetch(missing, into: &memory.prefetched)
  }

  package mutating func append(
    _ put: PlainPut, of payload: SharedBytes
  ) throws(KeyspaceError) -> VersionStamp? {
    excludeReaders()
    let revision = Revision(main: position.revision + 1)
    newestRevision = revision.main
    return try withBytes(payload) { (bytes) throws(KeyspaceError) in
      let key = HashedKey(UnsafeRawBufferPointer(rebasing: bytes[put.key]), hash: put.hash)
      let found = below.active.tree.table.find(key)
      let head = below.active.tree.table.head(found)
      let last =
        head >= 0
        ? IndexRecord(below.active.log[Int(head)])
        : try below.findBelowActive(key, atOrBefore: revision)?.record
      let live = last?.isDeletion == false ? last : nil
      let stamp = VersionStamp(after: live.map { ($0.createRevision, $0.version) }, at: revision.main)
      below.active.append(
        key, found, value: put.storedValue(of: payload), revision: revision,
        createRevision: stamp.createRevision,
        version: stamp.version)
      if let live, live.lease != 0 { below.active.detach(live.revision, from: live.lease) }
      if live == nil, !memory.counts.isEmpty { memory.counts[.max]?.add(1, at: [UInt8](key.bytes)) }
      return stamp
    }
  }

  package mutating func setLease(_ lease: StoredLease) throws(KeyspaceError) {
    excludeReaders()
    below.active.set(lease)
  }

  package mutating func removeLease(_ id: LeaseID) throws(KeyspaceError) {
    excludeReaders()
    below.active.remove(id)
  }

  package mutating func setSystem(_ system: SystemState) {
    precondition(system.isValid, "the system state breaks its invariants")
    memory.system = system
    hasSetSystem = true
  }

  package mutating func setPosition(_ position: StorePosition) {
    precondition(
      position.revision >= self.position.revision && position.appliedIndex >= self.position.appliedIndex
        && position.compactRevision >= self.position.compactRevision
        && position.compactRevision <= position.revision, "the keyspace position must not move backwards")
    self.position = position
    Failpoints.reach(.applyAfterEntry)
  }
}
