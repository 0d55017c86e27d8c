import Foundation
import Keyspace
import MemberTable
import NIOCore
import NIOEmbedded
import Raft
import StoreConfiguration
import Testing
import WriteAheadLog

@testable import Member

@Suite struct LogCompactionTests {
  private func write(_ count: Int, _ cluster: MemberFixture) throws -> LogIndex? {
    for _ in 0..<count { cluster.propose(.put("k")) }
    try cluster.checkpoint()
    return cluster.firstIndex
  }

  /// Returns a snapshot at index 6 of term 1, as a file of the cluster's member.
  private func snapshot(_ name: String, for cluster: MemberFixture, term: Term = 1) throws -> ReceivedSnapshot
  {
    let path = "\(cluster.folder)/snapshots/\(name)"
    try MemberFixture.with { source in
      try source.follow()
      for key in ["x", "y", "z"] { source.b.append(.put(key)) }
      try source.checkpoint()
      _ = try source.member.keyspace.store.copySnapshot(to: path, compacting: false)
      cluster.b.log = source.b.log
    }
    let membership = Membership(voters: cluster.configuration.initialVoters, learners: [MemberID(1)])
    return ReceivedSnapshot(
      descriptor: SnapshotDescriptor(position: cluster.b.last, membership: membership), term: term, path: path
    )
  }

  @Test func `a checkpoint cuts the log up to the entries that are kept`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 4
      try cluster.lead()

      let firsts = try [0, 1, 1, 3].map { try write($0, cluster) }
      cluster.propose(.put("k"))
      cluster.kill()

      #expect(firsts == [1, 1, 2, 5])
      let checked = try DataCheck.run(directory: cluster.folder)
      #expect(checked.entries == 5 && checked.revision == 6 && checked.records > 0)
    }
  }

  @Test func `a follower that lags gets its entries from the disk`() throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { $0.tuning.cachedEntryBytes = 1 }
      try cluster.lead()
      cluster.c.disconnect()
      _ = try write(5, cluster)

      cluster.c.connect()

      #expect(
        cluster.c.log == cluster.b.log && cluster.platform.calls["log-reader"] != nil
          && cluster.platform.snapshots.orders.isEmpty)
    }
  }

  @Test(arguments: [false, true])
  func `the log stays for a snapshot's receiver until a minute after the stream`(isLogTooLarge: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 0
      if isLogTooLarge { cluster.configuration.limits.logKeepBytes = 64 << 10 }
      cluster.configuration.timing = Timing(
        heartbeatInterval: .milliseconds(400), electionTimeout: .seconds(2))
      try cluster.lead()
      cluster.c.disconnect()
      _ = try write(2, cluster)

      cluster.c.connect()
      let (order, completion) = try #require(cluster.platform.snapshots.orders.first)
      #expect(
        order.hello.to == cluster.c.id && order.target.host == "c"
          && order.membership() == cluster.member.membership)
      cluster.c.disconnect()
      var firsts = [try write(1, cluster)]
      completion()
      for milliseconds: Int64 in [59_999, 1] {
        cluster.run(milliseconds)
        firsts.append(try write(1, cluster))
      }

      #expect(firsts == (isLogTooLarge ? [7, 8, 9] : [6, 6, 9]))
    }
  }

  @Test func `a snapshot that failed is sent again`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 0
      try cluster.lead()
      cluster.c.disconnect()
      _ = try write(2, cluster)
      cluster.c.connect()

      cluster.platform.snapshots.orders.first?.completion()
      cluster.run(2000)

      #expect(Set(cluster.platform.snapshots.orders.map(\.order.name)).count == 2)
    }
  }

  @Test(arguments: [false, true])
  func `a stream is cancelled when its term ends or the member stops`(stops: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 0
      try cluster.lead()
      cluster.c.disconnect()
      _ = try write(2, cluster)
      cluster.c.connect()
      let cancellation = try #require(cluster.platform.snapshots.orders.first).order.cancellation
      #expect(!cancellation.isSet)

      if stops { cluster.member.stopLoop() } else { cluster.b.lead(term: 9) }
      cluster.run()

      #expect(cancellation.isSet)
    }
  }

  @Test func `the failure of a stream that has been replaced starts no further one`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.logKeepEntries = 0
      try cluster.lead()
      cluster.c.disconnect()
      _ = try write(2, cluster)
      cluster.c.connect()
      for peer in cluster.peers { peer.role = .silent }
      cluster.run(3000)
      try cluster.lead()
      try #require(cluster.platform.snapshots.orders.count == 2)

      let counts: [Int] = cluster.platform.snapshots.orders.map { _, completion in
        completion()
        cluster.run(2000)
        return cluster.platform.snapshots.orders.count
      }

      #expect(counts == [2, 3])
    }
  }

  @Test(arguments: [nil, Duration.seconds(1)])
  func `an installed snapshot replaces the keyspace, the members and the log`(delay: Duration?) throws {
    try MemberFixture.with { cluster in
      cluster.platform.applyDelay = delay
      try cluster.follow(atLevel: .v1)
      cluster.b.append(.setLevel(.v2))
      let (snapshot, changes) = (try snapshot("new", for: cluster), Recorder<AppliedChanges>())
      _ = cluster.member.followChanges(on: cluster.platform.loop, body: changes.add)
      let (put, read) = (cluster.propose(.put("k")), delay == nil ? cluster.read() : nil)

      cluster.post(.snapshotReceived(snapshot, from: cluster.b.id))
      cluster.run()

      #expect(put.state() == .failed(.timedOutLeaderLost) && read?.state() ?? .done == .done)
      #expect(
        changes.values.last?.revision == 4 && cluster.member.status.appliedIndex == 6
          && cluster.exists("members"))
      #expect(cluster.b.link.frames.messages.last == .appendResponse(.accepted(agreed: 6, durable: 6)))
      #expect(cluster.appliedMembership == snapshot.descriptor.membership)
      cluster.run(1000)
      cluster.kill()
      try cluster.start()
      #expect(cluster.log.count("checkpoint=6 log=7...6") == 1 && cluster.member.raftStatus.term == 1)
    }
  }

  @Test func `a crash between the keyspace and the log leaves the snapshot installed`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.platform.held = ["log-writer"]
      cluster.post(.snapshotReceived(try snapshot("new", for: cluster), from: cluster.b.id))
      cluster.run()

      cluster.kill()
      try cluster.join()
      cluster.b.lead(term: 1)
      cluster.b.append(.put("k"))

      #expect(
        cluster.member.keyspace.position.revision == 5 && cluster.platform.log?.durablePosition.index == 7)
    }
  }

  @Test func `a snapshot that Raft ignores is removed when the next one comes`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.lead(term: 2)
      var snapshots = try [("stale", 1), ("new", 2), ("late", 1)].map {
        try snapshot($0.0, for: cluster, term: $0.1)
      }
      // It must not take the place of the one that Raft has asked for.
      snapshots[2].descriptor.position.index += 1

      for snapshot in snapshots { cluster.post(.snapshotReceived(snapshot, from: cluster.b.id)) }
      cluster.run()

      #expect(!cluster.exists("snapshots/stale") && cluster.member.keyspace.position.appliedIndex == 6)
    }
  }
}
