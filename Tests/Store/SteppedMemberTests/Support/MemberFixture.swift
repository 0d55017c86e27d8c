import Foundation
import Keyspace
import MemberTable
import NIOCore
import NIOEmbedded
import Raft
import StoreAuthorization
import StoreConfiguration
import Synchronization
import Testing

@testable import Member

/// The real member `a`, among scripted peers. Heartbeats are 100 ms apart, the election timeout is 1 s, and requests
/// time out after 600 ms.
///
/// Every test also checks that each turn is finished, that clients see the peers' present levels, that no fatal error
/// goes unexpected, and that each request completes exactly once and is then forgotten.
final class MemberFixture {
  typealias Reply<Value> = Recorder<Result<Value, RequestError>>

  static let timeout = TimeAmount.milliseconds(600)

  let folder = (access("/dev/shm", W_OK) == 0 ? "/dev/shm/" : NSTemporaryDirectory()) + "tern-test-\(UUID())"
  let log = Recorder<String>()
  let fatal = Recorder<any Error>()
  let leaving = Recorder<Void>()
  var configuration: ClusterConfiguration
  var adjust: (inout Member.Options) -> Void = { _ in }
  private(set) var platform = SteppedPlatform()
  private(set) var peers: [ScriptedPeer] = []
  private var running: Member?
  private var starts: UInt64 = 0
  private var completionCounts: [() -> Int] = []

  init(members: Int = 3) {
    configuration = ClusterConfiguration(
      name: "stepped", members: ["a", "b", "c", "d", "e"].prefix(members).map(Self.member),
      timing: Timing(heartbeatInterval: .milliseconds(100), electionTimeout: .seconds(1)))
    configuration.limits.logSegmentBytes = 256 << 10
    configuration.limits.maxRequestBytes = 1000
    for member in configuration.members.dropFirst() {
      addPeer(member.name, id: configuration.slot(of: member).initialID)
    }
  }

  /// Runs a test on the fixture. Nothing has been started yet.
  static func with(members: Int = 3, _ test: (MemberFixture) throws -> Void) throws {
    let fixture = MemberFixture(members: members)
    defer { fixture.finish() }
    try test(fixture)
  }

  static func member(_ name: String) -> MemberConfiguration {
    MemberConfiguration(
      name: name, listenClientURLs: [MemberURL(Address(host: name, port: 2379))],
      listenPeerURLs: [MemberURL(Address(host: name, port: 2380))])
  }

  var member: Member {
    guard let running else { preconditionFailure("the member has not been started") }
    return running
  }

  var id: MemberID { member.identity.memberID }
  var b: ScriptedPeer { peers[0] }
  var c: ScriptedPeer { peers[1] }
  var now: UInt64 { platform.loop.now.uptimeNanoseconds }

  var appliedMembership: Membership { member.loop.observeMembership().appliedMembership }

  /// What the file `identity` holds.
  var savedIdentity: DataIdentity {
    guard let identity = try? options.readIdentity() else {
      preconditionFailure("the member has saved no identity")
    }
    return identity
  }

  var firstIndex: LogIndex? {
    var index: LogIndex?
    member.inspectLog { first, _, _ in index = first }
    return index
  }

  /// What clients see of a member.
  func listing(of id: MemberID) -> MemberStatus.Peer? { member.status.members.first { $0.id == id } }

  var options: Member.Options {
    var options = Member.Options(
      configuration: configuration, member: configuration.members[0], dataDirectory: folder,
      logger: log.logger,
      seed: 1_800_000_000_000_000_000 + starts * 1_000_000_000, onFatal: fatal.add)
    options.onLeaving = { [leaving] in leaving.add(()) }
    adjust(&options)
    return options
  }

  /// The records with which a leader bootstraps the member table.
  var records: [MemberRecord] {
    configuration.members.map {
      MemberRecord(
        id: configuration.memberID(of: $0), name: $0.name, peerURLs: [$0.peerURL], clientURLs: [$0.clientURL],
        isInitial: true)
    }
  }

  func table(at index: LogIndex, _ changes: MemberTableChange...) throws -> TableCopy {
    var table = MemberTable()
    for change in [.bootstrap(records)] + changes { try table.apply(change) }
    return TableCopy(clusterID: configuration.clusterID, index: index, table: table)
  }

  func exists(_ name: String) -> Bool { access("\(folder)/\(name)", F_OK) == 0 }

  @discardableResult
  func addPeer(_ host: String, id: MemberID) -> ScriptedPeer {
    peers.append(ScriptedPeer(host, id: id, self))
    return peers[peers.count - 1]
  }

  // MARK: Starting and stopping

  func start(quarantining corruption: PendingQuarantine? = nil) throws {
    starts += 1
    try ForcedCluster.prepare(options, on: platform)
    running = try Member(options, on: platform, quarantining: corruption)
    _ = member.startPeers()
    run()
  }

  /// Starts the member, and lets its peers admit it.
  func join() throws {
    try start()
    for peer in peers { peer.connect() }
  }

  /// Makes the member the leader, and forgets the frames up to then.
  func lead() throws {
    if running == nil { try join() }
    for peer in peers { peer.role = .follower }
    for _ in 0..<500 where member.raftStatus.role != .leader { run(10) }
    try #require(member.raftStatus.role == .leader)
    // Once the last sweep is over, the next ones are timed from the test's first request.
    sweep()
    for peer in peers { peer.link.frames = [] }
  }

  /// Makes `b` the leader of term 1, and forgets the frames up to then.
  func follow(atLevel level: FeatureLevel = .v2) throws {
    try join()
    b.lead(term: 1)
    b.append()
    if level == .v2 {
      b.append(.setLevel(.v2))
      b.append(.members(.bootstrap(records)))
    }
    for peer in peers { peer.link.frames = [] }
  }

  /// Ends the member as a crash of its process does.
  func kill() {
    running.take()?.abandon()
    for peer in peers { peer.role = .silent }
    exchange(&platform, with: SteppedPlatform()).end()
    completionCounts = []
  }

  func run(_ milliseconds: Int64 = 0) {
    platform.run(milliseconds: milliseconds)
    guard let loop = running?.loop, var raft = loop.core?.raft else { return }
    let outputs = raft.takeOutputs()
    if !outputs.isEmpty || loop.requests.hasOutputs || loop.membership.hasOutputs || loop.membership.isStale {
      Issue.record("a turn was not finished: \(outputs)")
    }
    let published = member.status.members
    let known = loop.membership.observationForChanges(loop.observeMembership()).members
    if platform.held.isEmpty, published.map(\.level) != known.map(\.level) {
      Issue.record("clients see \(published), but the member knows \(known)")
    }
  }

  /// Reports what one of the member's threads would.
  func post(_ event: LoopEvent) { member.loop.mailbox.post(event) }

  /// Lets `b` refuse the member's handshake, without the time that a connection would take.
  func refuse(_ refusal: Welcome = .refusedIncarnation) {
    let (loop, link) = (member.loop, LinkState(slot: MemberSlot(initialID: b.id), wasRedirected: true))
    loop.turn { loop.decide { $0.refused(refusal, over: link, $1) } }
  }

  func run(for time: TimeAmount) { run(time.nanoseconds / 1_000_000) }

  /// Runs until the requests that wait have been looked at again, at least `delay` from now.
  func sweep(after delay: TimeAmount = .zero) { run(for: delay + ClientRequests.sweepInterval) }

  func checkpoint() throws {
    try platform.checkpointer?.checkpointing.checkpoint()
    run()
  }

  private func finish() {
    if let loop = running?.loop, loop.phase != .stopped, !completionCounts.isEmpty {
      platform.held = []
      func isIdle() -> Bool { loop.mailbox.isIdle && loop.timers.due(.sweep) == nil }
      for _ in 0..<80 where !isIdle() { run(100) }
      #expect(isIdle())
    }
    #expect(completionCounts.map { $0() }.allSatisfy { $0 == 1 })
    #expect(fatal.values.map { "\($0)" } == [])
    kill()
    try? FileManager.default.removeItem(atPath: folder)
  }

  // MARK: Requests

  /// Sends a request, and runs the member unless it is to stay in the inbox.
  func request<Value>(
    runs: Bool = true,
    _ send: (TimeAmount, any EventLoop, @escaping @Sendable (Result<Value, RequestError>) -> Void) -> Void
  ) -> Reply<Value> {
    let reply = Reply<Value>()
    completionCounts.append { reply.values.count }
    send(Self.timeout, platform.loop, reply.add)
    if runs { run() }
    return reply
  }

  @discardableResult
  func propose(_ command: Command, timeout: TimeAmount = timeout, runs: Bool = true) -> Reply<CommandOutcome>
  {
    request(runs: runs) { member.propose(command, timeout: timeout, on: $1, completion: $2) }
  }

  func read(runs: Bool = true) -> Reply<Void> { request(runs: runs, member.confirmRead) }

  func renew(_ lease: LeaseID, timeout: TimeAmount = timeout, runs: Bool = true) -> Reply<Int64> {
    request(runs: runs) { member.renewLease(lease, timeout: timeout, on: $1, completion: $2) }
  }

  func timeToLive(_ lease: LeaseID) -> Reply<LeaseTime> {
    request { member.leaseTimeToLive(lease, timeout: $0, on: $1, completion: $2) }
  }

  func transfer(to target: MemberID, runs: Bool = true) -> Reply<Void> {
    request(runs: runs) { member.transferLeadership(to: target, timeout: $0, on: $1, completion: $2) }
  }

  @discardableResult
  func change(_ change: MemberChange, runs: Bool = true) -> Reply<MemberChangeOutcome> {
    request(runs: runs) {
      member.changeMembers(change, by: .anonymous, timeout: .seconds(4), on: $1, completion: $2)
    }
  }
}

enum RequestState: Equatable {
  case waiting, done
  case failed(RequestError)
}

extension Recorder {
  func state<Success>() -> RequestState where Value == Result<Success, RequestError> {
    switch values.first {
    case nil: .waiting
    case .success: .done
    case .failure(let error): .failed(error)
    }
  }

  func value<Success>() -> Success? where Value == Result<Success, RequestError> { try? values.first?.get() }
}
