import Bytes
import LMDB
import Synchronization
import TestSupport
import Testing

@testable import Keyspace

@Suite struct CompactionTests {
  @Test(arguments: [LayeredStore.Layout.memory, .file])
  func `a finished compaction leaves exactly the readable versions`(layout: LayeredStore.Layout) throws {
    var layered = try LayeredStore(layout)
    let store = layered.store
    try layered.model.apply(LayeredStore.keys.map { .delete($0) }, to: [store])
    try layered.model.apply([.put([1], Array(repeating: 1, count: 4100), lease: 0)], to: [store])
    try layered.model.apply([.put([1], [], lease: 0)], to: [store])

    for target: Int64 in [12, 15, 16, 21, 26, 27, 28] {
      try layered.compact(at: target)
      _ = try store.checkpoint()
      try #require(store.isCompactionPending && !store.hasFinishedCompaction(at: target))
      while try store.compactStep(maxRevisions: 3) {}

      let versions = layered.model.versions.values.joined().map(\.info)
      let kept = versions.count {
        $0.revision.main >= target || layered.model.version(of: $0.key, at: target)?.info == $0
      }
      try #require(!store.isCompactionPending && store.hasFinishedCompaction(at: target))
      try #require(store.compactedVersions == versions.count - kept, "at \(target)")
    }

    // One version in the index and the history, and the leases.
    #expect(
      try VersionStore.check(directory: store.directory)?.records == UInt64(2 + layered.model.leases.count))
  }

  @Test func `a compaction at the revision of a large delete removes all its values`() throws {
    let fixture = try SystemFixture(
      (0..<10).map { .put("\($0)", "v") } + [.delete(DeleteRequest(range: .all))])
    _ = try fixture.store.checkpoint()

    _ = try fixture.apply(.compact(revision: 12))
    _ = try fixture.store.checkpoint()
    while try fixture.store.compactStep(maxRevisions: 2) {}

    #expect(fixture.store.compactedVersions == 10)
  }

  /// The backlog is 40 revisions, and the last checkpoint has written 4.
  @Test(arguments: [(0, false, 5), (7, false, 7), (7, true, 8)])
  func `a step takes its size, an eighth of the backlog, or twice the last checkpoint`(
    size: Int, keepsPace: Bool, expected: Int
  ) throws {
    let fixture = try SystemFixture(Array(repeating: .put("a", "v"), count: 39))
    _ = try fixture.store.checkpoint()
    for command in Array(repeating: Command.put("b", "v"), count: 4) + [.compact(revision: 40)] {
      _ = try fixture.apply(command)
    }
    _ = try fixture.store.checkpoint()

    #expect(try fixture.store.compactStep(maxRevisions: size, keepsPace: keepsPace))

    #expect(fixture.store.compactedVersions == expected - 1)
  }
}

@Suite struct MaintenanceTests {
  @Test func `a check and a defragmentation follow the changes between their steps`() throws {
    var layered = try LayeredStore(.file)
    let store = layered.store
    var checks = 0

    try store.beginDefragmentation()
    var hasMore = true
    while hasMore {
      hasMore = try store.continueDefragmentation()
      if try store.verifyStep() { checks += 1 }
      try layered.write()
      try layered.compact(at: layered.model.position.revision - 10)
      _ = try store.checkpoint { ["membership": [UInt8(layered.model.position.revision)]] }
      _ = try store.compactStep(maxRevisions: 4)
    }
    let hash = try store.hashKV(at: 0)
    try store.finishDefragmentation()
    store.endDefragmentation()

    #expect(try checks > 0 && store.hashKV(at: 0) == hash)
    #expect(try VersionStore.check(directory: store.directory)?.position == layered.model.position)
  }

  @Test func `a check and a defragmentation take steps of their size`() throws {
    let layered = try LayeredStore(.file)
    // The position is one more record.
    var records = layered.store.meta.content.parts.map { Int($0.count) }
    records[records.count - 1] += 1
    var (checks, copies) = (1, 0)

    while try !layered.store.verifyStep() { checks += 1 }
    try layered.store.defragment { copies += 1 }

    #expect(checks == (records.reduce(0, +) + 6) / 7)
    #expect(copies == records.map { $0 / 7 + 1 }.reduce(0, +))
    // The next check starts over, and a defragmentation does not interrupt it.
    for _ in 1..<checks { try #require(try !layered.store.verifyStep()) }
    try layered.store.defragment {}
    #expect(try layered.store.verifyStep())
  }

  @Test func `a check and a defragmentation go on after the record where they paused is removed`() throws {
    var options = SystemFixture.options
    (options.steps.checkRecords, options.steps.defragmentationRecords) = (1, 1)
    for revoked: [LeaseID] in [[1], [1, 2]] {
      let fixture = try SystemFixture([1, 2].map { .leaseGrant(id: $0, ttl: 9) }, options: options)
      _ = try fixture.store.checkpoint()
      _ = try fixture.store.verifyStep()
      try fixture.store.beginDefragmentation()
      defer { fixture.store.endDefragmentation() }
      for _ in 0...ContentPart.leases.rawValue { _ = try fixture.store.continueDefragmentation() }

      for id in revoked { _ = try fixture.apply(.leaseRevoke(id: id)) }
      _ = try fixture.store.checkpoint()
      while try !fixture.store.verifyStep() {}
      while try fixture.store.continueDefragmentation() {}
      try fixture.store.finishDefragmentation()

      #expect(
        try fixture.store.defragmentation == nil && fixture.keyspace.leases().count == 2 - revoked.count)
    }
  }

  @Test func `a check counts a change to a database that it has finished`() throws {
    var options = SystemFixture.options
    options.steps.checkRecords = 2
    let fixture = try SystemFixture([.put("a", "v")], options: options)
    _ = try fixture.store.checkpoint()
    _ = try fixture.store.verifyStep()

    _ = try fixture.apply(.put("b", "v"))
    _ = try fixture.store.checkpoint()

    #expect(fixture.store.scan?.checksums == fixture.store.meta.content)
  }

  @Test func `a defragmentation excludes another between its steps`() throws {
    let fixture = try SystemFixture()

    try fixture.store.defragment { #expect(!fixture.store.defragmenting.tryLockAlone()) }
  }

  @Test func `steps over large values end at 256 KiB for a check, and at 4 MiB for a copy`() throws {
    let fixture = try SystemFixture([
      .put("a", String(repeating: String(repeating: "v", count: 1024), count: 4200))
    ])
    _ = try fixture.store.checkpoint()
    var (checks, copies) = (1, 0)

    while try !fixture.store.verifyStep() { checks += 1 }
    try fixture.store.defragment { copies += 1 }

    #expect([checks, copies] == [15, ContentPart.allCases.count + 1])
  }
}

@Suite struct PublishedStateTests {
  private typealias Step = (name: String, action: (SystemFixture) throws -> Void)

  private func applying(_ name: String, _ commands: Command...) -> Step {
    (name, { for command in commands { _ = try $0.apply(command) } })
  }

  private var steps: [Step] {
    let checkpoint: Step = ("checkpoint", { _ = try $0.store.checkpoint() })
    let freeze: Step = ("begin a checkpoint", { try $0.store.beginCheckpoint { ["blob": [1]] } })
    return [
      checkpoint, applying("put", .put("a", "v")), applying("put again", .put("a", "v")), freeze, freeze,
      applying("grant", .leaseGrant(id: 1, ttl: 9)),
      applying("renew", .leaseCheckpoint([LeaseRemaining(id: 1, seconds: 1)])),
      applying("put 212 bytes", .put("b", String(repeating: "v", count: 83))), checkpoint,
      ("checkpoint a blob", { _ = try $0.store.checkpoint { ["blob": [2]] } }),
      applying("attach", .put(PutRequest("a", lease: 1))),
      applying("attach again", .put(PutRequest("a", lease: 1))),
      ("fill the disk", { $0.store.pretendFull(true) }), checkpoint,
      ("free the disk", { $0.store.pretendFull(false) }), checkpoint,
      ("copy a snapshot", { _ = try $0.store.copySnapshot(to: $0.directory.path + "/snapshot") }),
      applying("revoke", .leaseRevoke(id: 1)),
      applying("put, and compact there", .put("a", "1"), .put("a", "2"), .compact(revision: 9)),
      checkpoint, ("compact", { _ = try $0.store.compactStep(maxRevisions: 99) }),
      ("compact again", { _ = try $0.store.compactStep(maxRevisions: 99) }),
      applying("grant and revoke", .leaseGrant(id: 2, ttl: 9), .leaseRevoke(id: 2)), checkpoint,
      applying("refuse a command", .leaseRevoke(id: 1)), checkpoint,
      ("enable authentication", { for command in SystemFixture.enabling { _ = try $0.apply(command) } }),
      checkpoint, checkpoint,
      ("begin a check", { _ = try $0.store.verifyStep() }),
      ("begin a defragmentation", { try $0.store.beginDefragmentation() }), freeze,
      ("install the snapshot", { _ = try $0.store.installSnapshot(from: $0.directory.path + "/snapshot") }),
      ("continue the defragmentation", { _ = try $0.store.continueDefragmentation() }),
      ("end it", { $0.store.endDefragmentation() }), checkpoint,
      ("check", { while try !$0.store.verifyStep() {} }),
    ]
  }

  @Test func `each step changes what the store says of itself as recorded`() throws {
    var options = StoreOptions(deltaLimit: 520, initialMapSize: 1 << 20)
    options.steps.checkRecords = 1
    let fixture = try SystemFixture(options: options)
    let difference = try Recording("published-state").difference { line in
      for (name, action) in steps {
        let (before, file) = (try facts(of: fixture.store), fixture.directory.checksum)
        var notes: [String] = []
        do { try action(fixture) } catch {
          notes.append("\(error)".split(separator: " ").prefix(3).joined(separator: " "))
        }
        if fixture.directory.checksum != file { notes.append("file changed") }
        try line(
          ([name] + notes + facts(of: fixture.store).filter { !before.contains($0) }).joined(separator: "; "))
      }
    }
    #expect(difference == nil)
  }

  private func facts(of store: VersionStore) throws -> [String] {
    let sizes = try store.sizes()
    try #require(sizes.file > sizes.inUse && sizes.inUse % 4096 == store.deltaBytes)
    return [
      "applied \(store.position.appliedIndex)", "durable \(store.checkpointPosition.appliedIndex)",
      "delta \(store.deltaBytes)", "due \(store.wantsCheckpoint)", "full \(store.isDeltaFull)",
      "urgent \(store.pacer.isUrgent())", "a in memory \(store.isInDelta(bytes("a")))",
      "level \(store.system.level)", "durable level \(store.storageLevel)", "auth \(store.isAuthEnabled)",
      "to compact \(store.isCompactionPending)", "compacted \(store.compactedVersions)",
      "steps \(store.maintenanceCount)",
      "size known \(store.checkpointBytes == store.core.environment.usedSize)",
      "blob \(try store.blob("blob") ?? [])",
    ]
  }
}

extension StoreDirectory {
  fileprivate var checksum: UInt32 { CRC32C.sum(read("data.mdb")) }
}

@Suite struct CorruptionReportTests {
  @Test(arguments: [KeyspaceError.corrupt("x"), .unreadable("x"), .keyNotFound])
  func `a failure is reported once, and only corruption ends all reads`(error: KeyspaceError) throws {
    let fixture = try SystemFixture()
    let reports = Mutex<[String]>([])
    fixture.store.onCorruption { _ in reports.withLock { $0.append("early") } }

    for _ in 1...2 { try? fixture.store.read { (_) throws(KeyspaceError) -> Void in throw error } }
    fixture.store.onCorruption { _ in reports.withLock { $0.append("late") } }

    let isCorrupt = error == .corrupt("x")
    #expect(
      reports.withLock { $0 } == (isCorrupt ? ["early", "late"] : error == .keyNotFound ? [] : ["early"]))
    #expect(outcome { try fixture.keyspace.leases() } == (isCorrupt ? .failure(error) : .success([])))
  }

  @Test func `reads name the first corruption, and the file is not reopened`() throws {
    let fixture = try SystemFixture(options: StoreOptions(initialMapSize: 1 << 20, fullBelow: 0))

    try? fixture.store.read { (_) throws(KeyspaceError) -> Void in throw .corrupt("first") }
    try? fixture.store.maintain { () throws(StoreError) -> Void in throw .corrupt("second") }

    #expect(outcome { try fixture.keyspace.leases() } == .failure(.corrupt("first")))
    #expect(!fixture.store.reopenFile())
  }

  @Test func `an I/O error is not taken for corruption`() {
    let error = LMDBError(code: 5, operation: "reading")

    #expect(KeyspaceError(error) == .unreadable(error.description))
  }

  @Test func `records that contradict their checksums are not copied, and stop the store when checked`()
    throws
  {
    let fixture = try SystemFixture(options: StoreOptions(initialMapSize: 1 << 20, fullBelow: 0))
    fixture.store.meta.content.add(1, to: .leases)

    #expect((try? fixture.store.defragment {}) == nil && (try? fixture.store.checkpoint()) != nil)
    #expect((try? fixture.store.verifyStep()) == nil && (try? fixture.keyspace.leases()) == nil)
    #expect((try? fixture.store.checkpoint()) == nil && !fixture.store.reopenFile())
  }
}
