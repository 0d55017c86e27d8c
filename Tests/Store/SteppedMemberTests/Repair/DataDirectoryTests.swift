import Foundation
import Keyspace
import MemberTable
import Raft
import StoreConfiguration
import Testing
import WriteAheadLog

@testable import Member

@Suite struct DataDirectoryTests {
  private func remove(_ name: String, _ cluster: MemberFixture) throws {
    try FileManager.default.removeItem(atPath: "\(cluster.folder)/\(name)")
  }

  private func quarantines(_ cluster: MemberFixture) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: cluster.folder).filter { $0.hasPrefix("damaged-") }
      .sorted()
  }

  private func failure(_ body: () throws -> Void) -> String {
    do { try body() } catch { return "\(type(of: error)): \(error)" }
    return "none"
  }

  @Test(arguments: ["log", "keyspace", "identity", "new identity", "marker", "check"])
  func `corrupt data is moved aside only after the peers were asked`(fault: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 0
      try cluster.follow()
      try cluster.checkpoint()
      cluster.b.append()
      let id = cluster.id
      cluster.kill()
      switch fault {
      case "new identity":
        _ = try DataIdentity.create(
          directory: cluster.folder, clusterID: cluster.configuration.clusterID, memberID: id, incarnation: 1)
      case "marker": try Quarantine.note("noted", in: cluster.folder)
      case "check": cluster.adjust = { $0.knownCorruption = "checked" }
      default: try remove(fault, cluster)
      }

      let pending = #expect(throws: PendingQuarantine.self) { try cluster.start() }
      #expect(try quarantines(cluster) == [])
      cluster.adjust = { _ in }
      try cluster.start(quarantining: pending)

      #expect(cluster.appliedMembership == .none)
      #expect(
        try quarantines(cluster) == ["damaged-20270115T080003Z"]
          && cluster.exists("damaged-20270115T080003Z/keyspace"))
      #expect(
        cluster.id != id && cluster.member.status.lastLogIndex == 0 && cluster.exists("members")
          && !cluster.exists("damage"))
    }
  }

  @Test func `a directory that was never admitted keeps its identity, and asks nobody`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      let id = cluster.id
      cluster.kill()

      try Quarantine.note("noted", in: cluster.folder)
      try remove("log", cluster)
      mkdir(cluster.folder + "/log", 0o700)
      try cluster.start()

      #expect(try cluster.id == id && quarantines(cluster).count == 1)
    }
  }

  @Test(arguments: [(1, "CorruptionWithoutQuorum"), (2, "CorruptionWithoutQuorum"), (3, "PendingQuarantine")])
  func `corruption stays in place if the peers are no quorum`(members: Int, error: String) throws {
    try MemberFixture.with(members: members) { cluster in
      try cluster.join()
      cluster.kill()

      try remove("identity", cluster)

      #expect(failure { try cluster.start() }.hasPrefix(error))
    }
  }

  @Test(
    arguments: [
      ("restoring", "incomplete restore"), ("mount", "mount it"), ("damage", "detected earlier"),
      ("check", "detected earlier"),
    ], [false, true])
  func `no start, forced or not, takes a directory that is unfit`(
    fault: (String, message: String), forces: Bool
  ) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.kill()
      cluster.adjust = {
        ($0.forcesNewCluster, $0.knownCorruption) = (forces, fault.0 == "check" ? "checked" : nil)
      }
      if fault.0 == "mount" {
        try remove("log", cluster)
        mkdir(cluster.folder + "/log", 0o700)
      } else {
        try Data().write(to: URL(filePath: "\(cluster.folder)/\(fault.0)"))
      }

      let error = failure { try cluster.start() }

      #expect(error.contains(fault.message) && !cluster.exists("cluster-forced"))
      #expect(error.contains("cannot force") == (forces && fault.message == "detected earlier"))
    }
  }

  @Test(arguments: [0, 1, 2])
  func `a cluster cannot be forced without data`(progress: Int) throws {
    try MemberFixture.with { cluster in
      if progress == 1 { try cluster.start() }
      if progress == 2 { try cluster.join() }
      cluster.kill()

      cluster.adjust = { $0.forcesNewCluster = true }

      #expect(failure { try cluster.start() }.contains("contains no data"))
      #expect(failure { _ = try DataCheck.run(directory: cluster.folder) } == "none")
    }
  }

  @Test(arguments: ["file", "flags", "learner"])
  func `a forced cluster has the whole log, one voter and a new ID`(kind: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = kind == "flags"
      try cluster.follow(atLevel: .v1)
      var records = cluster.records
      records[0].isLearner = kind == "learner"
      cluster.b.append(.setLevel(.v2))
      cluster.b.append(.members(.bootstrap(records)))
      cluster.b.append(.put("k"), commits: false)
      cluster.b.lead(term: 4)
      cluster.kill()

      cluster.adjust = { $0.forcesNewCluster = true }
      try cluster.start()
      cluster.run(2000)

      #expect(
        cluster.member.raftStatus == Status(role: .leader, term: 6, leader: cluster.id)
          && cluster.member.keyspace.position.revision == 2)
      #expect(
        cluster.member.identity.clusterID != cluster.configuration.clusterID
          && cluster.savedIdentity.knownPeers == [:])
      #expect(cluster.member.membership?.learners.count == (kind == "file" ? 2 : 0))
      #expect(cluster.member.keyspace.system.members.members.count == (kind == "file" ? 3 : 1))
    }
  }

  @Test func `the flag forces a cluster again only after a start without it`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      let changes = try [true, true, false, true].map { forces in
        let before = cluster.member.identity.clusterID
        cluster.kill()
        cluster.adjust = { $0.forcesNewCluster = forces }
        try cluster.start()
        return cluster.member.identity.clusterID != before
      }

      #expect(changes == [true, false, false, true])
    }
  }

  @Test(arguments: [false, true])
  func `a restored member starts behind its snapshot, in a new cluster`(usesFlags: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = usesFlags
      let (data, bump) = (RestoredData(directory: cluster.folder), Int64(usesFlags ? 100 : 0))
      let restored = RestoredData.Cluster(
        configuration: cluster.configuration, entropy: 1, revisionBump: bump)
      try data.checkVacant()
      for path in ["", "/log", "/lost+found"] { mkdir(cluster.folder + path, 0o700) }

      // The first attempt is rolled back, and the second is interrupted.
      for attempt in 1...3 {
        let path = try data.begin()
        try MemberFixture.with { source in
          try source.follow()
          source.b.append(.put("k"))
          source.b.append(.noSpaceAlarm)
          try source.checkpoint()
          _ = try source.member.keyspace.store.copySnapshot(to: path, compacting: false)
        }
        try data.initialize(
          cluster.configuration.members[0], of: restored, incarnation: 5, with: cluster.configuration.members)
        guard attempt == 1 else { continue }
        try data.rollBack()
        #expect(try FileManager.default.contentsOfDirectory(atPath: cluster.folder) == ["lost+found"])
      }
      try data.commit()
      let log = try WriteAheadLog.inspect(directory: cluster.folder + "/log", locks: true)
      #expect(log?.cut == LogPosition(index: 6, term: 2) && log?.hardState == HardState(term: 2))
      try data.rollBack()
      #expect(failure { _ = try data.begin() }.contains("is not empty"))
      if usesFlags { cluster.configuration.members.removeLast(2) }
      cluster.adjust = { $0.forcesNewCluster = true }
      try cluster.start()

      let (position, identity) = (cluster.member.keyspace.position, cluster.savedIdentity)
      #expect([position.appliedIndex, position.appliedTerm, cluster.member.raftStatus.term] == [6, 2, 2])
      #expect(position.revision == 2 + bump && (position.compactRevision == position.revision) == usesFlags)
      #expect(
        identity.clusterID == restored.id && identity.knownPeers == [cluster.b.id: 5, cluster.c.id: 5]
          && identity.initialVoters?.count == 3)
      #expect(
        cluster.member.keyspace.system.alarms == []
          && cluster.member.status.members.map(\.name) == ["a", "b", "c"])
      #expect(cluster.exists("members") == usesFlags && cluster.member.membership?.voters.count == 3)
    }
  }

  @Test(arguments: ["notes", "log/segment"])
  func `a restore overwrites nothing`(name: String) throws {
    try MemberFixture.with { cluster in
      try FileManager.default.createDirectory(
        atPath: "\(cluster.folder)/\(name)", withIntermediateDirectories: true)

      #expect(failure { try RestoredData(directory: cluster.folder).checkVacant() }.contains("is not empty"))
    }
  }

  @Test func `a check finds a keyspace that is older than the log, and a corrupt identity`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 0
      #expect(try DataCheck.run(directory: cluster.folder).entries == 0)
      try cluster.follow()
      try cluster.checkpoint()
      _ = try cluster.member.keyspace.store.copySnapshot(to: cluster.folder + "/old", compacting: false)
      cluster.b.append()
      try cluster.checkpoint()
      cluster.kill()

      rename(cluster.folder + "/old", cluster.folder + "/keyspace/data.mdb")
      // An earlier call's error must not make the log look missing.
      errno = ENOENT
      #expect(
        failure { _ = try DataCheck.run(directory: cluster.folder) }.contains("compacted up to index 4"))
      truncate(cluster.folder + "/identity", 3)

      #expect(failure { _ = try DataCheck.run(directory: cluster.folder) }.hasPrefix("CorruptFile"))
    }
  }

  @Test func `a suspicion keeps its first line until it is removed`() throws {
    try MemberFixture.with { cluster in
      mkdir(cluster.folder, 0o700)

      Suspicion.write("first\nsecond", in: cluster.folder)
      #expect(try Suspicion.read(in: cluster.folder) == "first")
      #expect(throws: (any Error).self) { try Suspicion.read(in: cluster.folder + "/suspect") }
      try Suspicion.remove(in: cluster.folder)

      #expect(try Suspicion.read(in: cluster.folder) == nil)
    }
  }

  @Test(arguments: ["term", "entry", "keyspace"])
  func `any data is foreign to an identity that was never admitted`(part: String) throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      if part == "keyspace" {
        _ = try cluster.member.keyspace.apply(
          [CommittedEntry(index: 1, term: 1, payload: [], start: 0)], collectsPrevious: false)
        _ = try cluster.member.keyspace.store.checkpoint()
      } else {
        try cluster.platform.log?.append(
          hardState: part == "term" ? HardState(term: 1) : nil,
          entries: part == "term" ? [] : [Entry(index: 1, term: 1, kind: .empty, payload: [])], commit: 0)
      }
      cluster.kill()

      #expect(failure { try cluster.start() }.contains("does not belong to that data"))
      cluster.adjust = { $0.forcesNewCluster = true }
      #expect(failure { try cluster.start() }.contains("contains no data"))
    }
  }

  @Test(arguments: [false, true])
  func `an identity is replaced before the log moves only if the data is not its own`(isOwn: Bool) throws {
    try MemberFixture.with { cluster in
      try isOwn ? cluster.join() : cluster.start()
      cluster.kill()
      let platform = InterceptingPlatform(base: cluster.platform, moveFailure: CancellationError())

      #expect(throws: CancellationError.self) {
        try Member(cluster.options, on: platform, quarantining: PendingQuarantine(cause: LostData("lost")))
      }

      #expect(try cluster.options.readIdentity()?.hasInitialID == isOwn)
    }
  }

  @Test func `neither an I/O error nor data behind a link leads to a quarantine`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      cluster.kill()
      try remove("log", cluster)
      symlink("log", cluster.folder + "/log")

      #expect(failure { _ = try DataCheck.run(directory: cluster.folder) }.hasPrefix("LogError"))
      #expect(
        failure { try RestoredData(directory: cluster.folder + "/log").checkVacant() }.hasPrefix("FileError"))
      #expect(failure { try cluster.start() }.hasPrefix("LogError"))
      cluster.adjust = { $0.knownCorruption = "checked" }
      #expect(failure { try cluster.start() }.hasPrefix("Unmovable"))
    }
  }

  @Test(arguments: [false, true])
  func `a cluster is forced only after the whole keyspace is verified, however long that takes`(
    isCorrupt: Bool
  ) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.put(PutRequest(key: [1], value: Array("needle".utf8))))
      try cluster.checkpoint()
      cluster.kill()
      if isCorrupt {
        let file = try FileHandle(forUpdating: URL(filePath: cluster.folder + "/keyspace/data.mdb"))
        let value = try #require(try file.read(upToCount: 1 << 20)?.range(of: Data("needle".utf8)))
        pwrite(file.fileDescriptor, "N", 1, value.lowerBound)
      }
      cluster.adjust = { ($0.forcesNewCluster, $0.tuning.steps.checkRecords) = (true, 1) }

      let error = failure {
        try ForcedCluster.prepare(
          cluster.options, on: InterceptingPlatform(base: cluster.platform, tick: 200))
        #expect(try DataCheck.run(directory: cluster.folder).entries == 5)
      }

      #expect(error.hasPrefix(isCorrupt ? "RecoveryError" : "none"))
    }
  }
}
