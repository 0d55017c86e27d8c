import Foundation
import Keyspace
import Logging
import NIOCore
import Raft
import StoreConfiguration
import Synchronization
import TestSupport
import Testing

@testable import Member

@Suite struct SnapshotExchangeTests {
  /// What goes wrong before or on the first connection.
  enum Fault {
    case nothing, closed, refused, garbled, unknownOffset, cancelled, cancelledAndClosed, cancelledBefore,
      noThreads,
      noCertificate
  }

  private final class Follower: Sendable {
    let fault: Fault
    let hellos = Atomic(0)
    let hasSnapshot = Atomic(false)
    let cancellation = Mutex<SharedFlag?>(nil)

    init(_ fault: Fault) { self.fault = fault }

    func respond(to frame: PeerFrame, over connection: any PeerConnection) {
      func send(_ frame: PeerFrame) { connection.write(ByteBuffer(bytes: frame.encoded), taken: nil) }
      if case .hello = frame { hellos.add(1, ordering: .relaxed) }
      switch (frame, hellos.load(ordering: .relaxed) == 1 ? fault : .nothing) {
      case (.hello, .closed): connection.close()
      case (.hello, .cancelledAndClosed):
        cancellation.withLock { $0?.set() }
        connection.close()
      case (.hello, .refused): send(.welcome(.refused(reason: "no")))
      case (.hello, .garbled): connection.write(ByteBuffer(repeating: 0, count: 9), taken: nil)
      case (.hello, _): send(.welcome(.accepted(MemberID(2), .joining, incarnation: 1)))
      case (.snapshotOffer, let fault):
        if fault == .cancelled { cancellation.withLock { $0?.set() } }
        send(.snapshotResume(offset: fault == .unknownOffset ? 1 : 0))
      case (.snapshotDone, _):
        hasSnapshot.store(true, ordering: .relaxed)
        send(.snapshotAccepted)
      default: break
      }
    }
  }

  /// The sender's log messages, and `opened` for each snapshot that it opens.
  private final class Trace: Sendable {
    private let recorded = Mutex<[String]>([])

    var lines: [String] { recorded.withLock { $0 } }

    func add(_ line: String) { recorded.withLock { $0.append(line) } }
  }

  /// Sends a snapshot of an empty keyspace, and returns the outcome and the number of connections.
  private func transfer(with fault: Fault, trace: Trace = Trace()) async throws -> String {
    let folder = NSTemporaryDirectory() + "tern-test-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let source = SnapshotSource(
      keyspace: Keyspace(store: try VersionStore.open(directory: folder, options: StoreOptions())),
      chunkBytes: 4096, logger: .calling { trace.add("\($0.message)") })
    let hello = Hello(
      clusterID: 1, from: MemberID(1), to: MemberID(2), membershipState: .joining, incarnation: 1, process: 1,
      purpose: .snapshot)
    let (follower, platform) = (Follower(fault), ProcessPlatform())
    let sender = platform.makeSnapshotSender(source)
    if fault == .noThreads { await platform.shutDown() }
    let outcomes = Mutex("")
    try await PeerServer.with(respond: follower.respond) { server in
      let order = SnapshotOrder(
        target: server.address, usesTLS: fault == .noCertificate, hello: hello, term: 1, name: 1
      ) {
        trace.add("opened")
        return .none
      }
      follower.cancellation.withLock { $0 = order.cancellation }
      if fault == .cancelledBefore { order.cancellation.set() }
      sender.send(order) {
        outcomes.withLock { $0 += follower.hasSnapshot.load(ordering: .relaxed) ? "sent" : "failed" }
      }
      try await eventually { outcomes.withLock { !$0.isEmpty } }
    }
    if fault != .noThreads { await platform.shutDown() }
    return "\(outcomes.withLock { $0 }) \(follower.hellos.load(ordering: .relaxed))"
  }

  @Test(arguments: [
    (Fault.nothing, "sent 1"), (.garbled, "failed 1"), (.unknownOffset, "failed 1"), (.cancelled, "failed 1"),
    (.cancelledAndClosed, "failed 1"),
  ])
  func `a transfer ends with its connection if another would not help`(fault: Fault, outcome: String)
    async throws
  {
    #expect(try await transfer(with: fault) == outcome)
  }

  @Test(arguments: [Fault.cancelledBefore, .noThreads, .noCertificate])
  func `nothing is sent after a cancellation, or in plain to an https URL`(fault: Fault) async throws {
    #expect(try await transfer(with: fault) == "failed 0")
  }

  @Test(arguments: [Fault.closed, .refused])
  func `an interrupted transfer goes on after a pause`(fault: Fault) async throws {
    let start = ContinuousClock.now

    #expect(try await transfer(with: fault) == "sent 2")

    #expect(start.duration(to: .now) >= .milliseconds(200))
  }

  @Test(arguments: [
    (Fault.nothing, "snapshot sent"), (.garbled, "failed to send snapshot"),
    (.cancelled, "cancelled a snapshot that is no longer needed"),
    (.cancelledAndClosed, "cancelled a snapshot that is no longer needed"),
  ])
  func `the log tells a cancellation from a success and a failure`(fault: Fault, message: String) async throws
  {
    let trace = Trace()

    _ = try await transfer(with: fault, trace: trace)

    #expect(trace.lines.first == "opened" && trace.lines.last == message)
  }

  @Test func `no snapshot is opened for a stream that was cancelled in the queue`() async throws {
    let trace = Trace()

    _ = try await transfer(with: .cancelledBefore, trace: trace)

    #expect(trace.lines == [])
  }
}
