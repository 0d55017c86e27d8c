import Foundation
import Keyspace
import Logging
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct SnapshotReceiverTests {
  private struct Corruption: Error {}

  /// A receiver of its own behind the member's listener, for files that begin with 1 and 2, and whose length is their index.
  private struct Transfers {
    let cluster: MemberFixture
    /// The index of each snapshot that was handed on.
    let received = Recorder<LogIndex>()
    /// What happens while the next snapshot is verified.
    let duringCheck = Recorder<() -> Void>()

    init(_ cluster: MemberFixture) throws {
      self.cluster = cluster
      try cluster.join()
      cluster.member.loop.streams.receiver = SnapshotReceiver(
        folder: cluster.folder + "/snapshots", platform: cluster.platform, logger: cluster.log.logger,
        inspect: { [duringCheck] path in
          for action in duringCheck.take() { action() }
          guard let bytes = FileManager.default.contents(atPath: path), bytes.starts(with: [1, 2]) else {
            throw Corruption()
          }
          return LogPosition(index: LogIndex(bytes.count), term: 1)
        }, onFailure: cluster.fatal.add,
        onReceived: { [received] snapshot, _ in received.add(snapshot.descriptor.position.index) })
    }

    var files: Int? {
      try? FileManager.default.contentsOfDirectory(atPath: cluster.folder + "/snapshots")
        .count { $0 != DowngradeMarker.name }
    }

    /// Offers a snapshot on a new connection, sends the frames, and drops the welcome.
    func offer(
      _ name: UInt64 = 1, term: Term = 1, by peer: Int = 0,
      membership: [UInt8] = Membership(voters: [MemberID(1)]).encoded, then frames: [PeerFrame] = []
    ) -> ScriptedConnection {
      let connection = cluster.platform.sockets.connect()
      connection.send(.hello(cluster.peers[peer].hello(.snapshot)))
      connection.frames = []
      connection.send(
        .snapshotOffer(
          SnapshotOffer(
            term: term, position: LogPosition(index: 2, term: 1), membership: membership, name: name, size: 0)
        ))
      for frame in frames { connection.send(frame) }
      cluster.run()
      return connection
    }
  }

  private static let (first, second) = (
    PeerFrame.snapshotChunk(offset: 0, bytes: [1]), PeerFrame.snapshotChunk(offset: 1, bytes: [2])
  )
  private static let whole = [first, second, .snapshotDone]

  private func resumes(_ offsets: UInt64...) -> [PeerFrame] { offsets.map { .snapshotResume(offset: $0) } }

  @Test func `a chunk is acknowledged once it is written, and a new connection goes on from there`() throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      cluster.platform.held = ["snapshot"]
      let old = transfers.offer(then: [Self.first])
      #expect(old.take() == resumes(0))
      cluster.platform.held = []
      #expect(old.take() == resumes(1))

      let new = transfers.offer(then: [Self.second, .snapshotDone])
      cluster.run(6000)

      #expect(
        !old.isActive && new.frames == resumes(1, 2, 2) + [.snapshotAccepted]
          && transfers.received.values == [2])
    }
  }

  @Test func `a sender that missed the acceptance gets it again`() throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      _ = transfers.offer(then: Self.whole)

      let responses = [transfers.offer(), transfers.offer(by: 1), transfers.offer(2)].map(\.frames)

      #expect(responses == [[.snapshotAccepted], resumes(0), resumes(0)] && transfers.files == 2)
    }
  }

  @Test(arguments: [(UInt64(1), 0), (2, 0), (1, 1)])
  func `a verdict goes to the connection on which that snapshot was last offered`(name: UInt64, peer: Int)
    throws
  {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      cluster.platform.held = ["snapshot"]
      _ = transfers.offer(then: Self.whole)

      let isSame = (name, peer) == (1, 0)
      let next = transfers.offer(name, by: peer, then: isSame ? [.snapshotDone] : Self.whole)
      cluster.platform.held = []

      #expect(next.frames == (isSame ? resumes(2) : resumes(0, 1, 2, 2)) + [.snapshotAccepted])
      #expect(transfers.received.values.count == (isSame ? 1 : 2) && transfers.files == (isSame ? 1 : 2))
    }
  }

  @Test(arguments: [Term(1), 2, 3])
  func `only a leader of the same or a later term interrupts a transfer`(term: Term) throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      let running = transfers.offer(term: 2, then: [Self.first])

      let other = transfers.offer(term: term, by: 1)
      running.send(term == 3 ? .snapshotDone : Self.second)

      #expect([running.isActive, other.isActive] == [term < 2, term >= 2] && transfers.files == 1)
    }
  }

  @Test(arguments: [
    [second], [.ping(1)], [first, .snapshotDone],
    [first, second, .snapshotChunk(offset: 2, bytes: [3]), .snapshotDone],
  ])
  func `a wrong stream is closed, and can be sent again`(frames: [PeerFrame]) throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)

      #expect(!transfers.offer(then: frames).isActive && transfers.received.values == [])

      #expect(transfers.offer(then: Self.whole).frames.last == .snapshotAccepted && transfers.files == 1)
    }
  }

  @Test func `a snapshot without a valid membership is rejected`() throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)

      let connection = transfers.offer(membership: [9], then: Self.whole)

      #expect(!connection.isActive && cluster.log.count("rejected invalid snapshot") == 1)
    }
  }

  @Test func `a full disk pauses a transfer until another replaces it`() throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      symlink("/dev/full", cluster.folder + "/snapshots/1-1.snapshot")

      let stuck = transfers.offer(then: Self.whole)
      cluster.run(1500)
      #expect(stuck.frames == resumes(0) && cluster.log.count("no disk space") == 2)
      _ = transfers.offer(2, by: 1, then: Self.whole)
      cluster.run(500)

      #expect(
        !stuck.isActive && transfers.received.values == [2] && cluster.log.count("abandoned incoming") == 1)
    }
  }

  @Test func `any other error of the disk is fatal`() throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      try FileManager.default.removeItem(atPath: cluster.folder + "/snapshots")

      _ = transfers.offer()

      #expect(cluster.fatal.take().count == 1)
    }
  }

  @Test(arguments: [false, true])
  func `a sender hears every five seconds of a long verification, until the stop`(stops: Bool) throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      var connection: ScriptedConnection?
      transfers.duringCheck.add {
        cluster.run()
        connection = transfers.offer()
        cluster.run(5000)
        if stops { cluster.member.loop.streams.receiver?.stop() }
        cluster.run(5000)
      }

      _ = transfers.offer(then: Self.whole)
      cluster.run(15_000)

      #expect(connection?.frames == (stops ? resumes(2, 2) : resumes(2, 2, 2) + [.snapshotAccepted]))
      #expect(
        transfers.received.values.isEmpty == stops && cluster.platform.stopped.contains("snapshot") == stops)
    }
  }

  @Test func `another snapshot of the same sender begins at its start`() throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      _ = transfers.offer(then: [Self.first])

      #expect(transfers.offer(2, then: Self.whole).frames == resumes(0, 1, 2, 2) + [.snapshotAccepted])
    }
  }

  @Test(arguments: [second, PeerFrame.snapshotDone])
  func `a late frame of a replaced connection does not disturb the transfer`(late: PeerFrame) throws {
    try MemberFixture.with { cluster in
      let transfers = try Transfers(cluster)
      let old = transfers.offer(then: [Self.first])

      // This runs after the new offer, and before the old connection has finished closing.
      cluster.platform.eventLoop.assumeIsolated().execute { old.deliver(late.encoded) }
      let new = transfers.offer()
      new.send(Self.second, .snapshotDone)
      cluster.run()

      #expect(new.frames == resumes(1, 2, 2) + [.snapshotAccepted])
      #expect(transfers.received.values == [2])
    }
  }
}
