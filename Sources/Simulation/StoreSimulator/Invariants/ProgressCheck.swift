internal import Bytes
internal import Checkers
internal import Keyspace
internal import Member
internal import NIOCore
internal import Raft
internal import StoreConfiguration

/// Runs a cluster of its own under one kind of `Slowness`, and no other fault.
///
/// Every member writes, reads and renews a lease all the time, without retries. `Progress` demands that all of that
/// succeeds, and that a killed leader is replaced. `NoNeedlessElection` demands that a live one stays, and
/// `HealthyStays` that no member withdraws.
///
/// `@unchecked Sendable`: used by the simulation's one thread.
final class ProgressCheck: @unchecked Sendable {
  private typealias Completion = @Sendable (Result<Void, RequestError>) -> Void

  private static let millisecond: UInt64 = 1_000_000
  private static let second: UInt64 = 1_000_000_000
  private static let lease: LeaseID = 1

  private let world: World
  private let condition: Slowness
  private var random: SplitMix64
  private var isLoading = false
  private var outstanding = 0

  init(_ drawn: SimulationOptions, folder: String, story: Story) throws {
    var options = drawn
    (options.faults, options.members, options.clients, options.watchers) = ([], max(3, drawn.members), 0, 0)
    // The timeouts are the defaults of Tern or of etcd.
    options.electionMilliseconds = 100
    if !options.isAdaptive { (options.heartbeatMilliseconds, options.electionMilliseconds) = (100, 1000) }
    (options.limits, options.drawsTuning) = (Limits(), false)
    (options.limits.maxRequestBytes, options.limits.logSegmentBytes) = (128 << 10, 1 << 20)
    options.hasArbiter = options.slowness == .throttledArbiter
    world = try World(options, folder: folder, story: story)
    condition = options.slowness
    random = SplitMix64(seed: ~options.seed)
  }

  /// Returns the violations.
  func run() -> [String] {
    defer { world.dismantle() }
    world.tell("nemesis", "starts a new cluster with \(condition)")
    if condition == .longRoundTrips { world.network.options.latency = draw(milliseconds: 100...400) }
    for host in world.members { host.start() }
    commit(.leaseGrant(id: Self.lease, ttl: 10))
    let (before, withdrawalsBefore) = (term, world.coverage.counts[.memberWithdrawn])
    slowDown()
    load()
    if condition != .pauses, term != before {
      world.violated("NoNeedlessElection", "the term went from \(before) to \(term) with \(condition)")
    }
    if world.coverage.counts[.memberWithdrawn] != withdrawalsBefore {
      world.violated("HealthyStays", "a member withdrew with \(condition)")
    }
    if condition == .throttledArbiter { checkArbiter() }
    if [.longRoundTrips, .slowDisks, .throttledArbiter].contains(condition) {
      world.leader?.kill()
      commit(Self.put(bytes: 1))
    }
    return world.violations.found.map(\.description)
  }

  private var term: Term { world.members.compactMap { $0.member?.status.raft.term }.max() ?? 0 }

  private func draw(milliseconds range: ClosedRange<Int>) -> UInt64 {
    UInt64(range.lowerBound + random.below(range.count)) * Self.millisecond
  }

  private func slowDown() {
    switch condition {
    case .largeValues, .fullLinks:
      let bandwidth = UInt64((world.members.count - 1) * (40_000 + random.below(40_000)))
      for host in world.members {
        world.network.uplinks[host.process.machine] = Uplink(bytesPerSecond: bandwidth, on: world.timeline)
      }
    case .slowDisks:
      let slowest = draw(milliseconds: 1500...3000)
      for host in world.members { host.disk.slowness = slowest - draw(milliseconds: 0...500) }
    case .pauses:
      for round in 0..<4 {
        world.timeline.plan(after: UInt64(round) * 3 * Self.second + draw(milliseconds: 0...200)) { [self] in
          guard let host = world.members.first(where: { ($0 === world.leader) == round.isMultiple(of: 2) })
          else { return }
          host.process.pause()
          world.timeline.plan(after: draw(milliseconds: 100...1500)) { host.process.resume() }
        }
      }
    case .throttledArbiter: throttle(world.members[world.members.count - 1])
    case .longRoundTrips: break
    }
  }

  private func throttle(_ host: SimulatedMember) {
    if host !== world.leader { host.process.pause() }
    world.timeline.plan(after: 90 * Self.millisecond) { [self] in
      host.process.resume()
      world.timeline.plan(after: 10 * Self.millisecond) { [self] in throttle(host) }
    }
  }

  /// An election needs its vote, which it refuses for its own timeout. Its stalls would make that 450 ms.
  private func checkArbiter() {
    guard world.options.isAdaptive, let timeout = world.members.last?.member?.status.electionTimeout,
      timeout >= 400 * Self.millisecond
    else { return }
    world.violated("Progress", "the arbiter's election timeout is \(timeout / Self.millisecond) ms")
  }

  // MARK: Requests

  private static func put(bytes: Int) -> Command {
    .put(PutRequest(key: [1], value: [UInt8](repeating: 1, count: bytes)))
  }

  /// Waits until the command is applied, through as many elections as that takes.
  private func commit(_ command: Command) {
    guard let host = world.members.first(where: \.isRunning) else { return }
    send("a write that needs a new leader", to: host) { member, done in
      member.propose(command, timeout: .seconds(60), on: member.eventLoop) { done($0.map { _ in }) }
    }
    awaitResponses()
  }

  private func load() {
    // After the longest pause, a request has half a second left. Otherwise the timeout is etcd's.
    let timeout = TimeAmount.seconds(condition == .pauses ? 2 : 7)
    func write(bytes: Int, at host: SimulatedMember) {
      send("a write", to: host, mayFail: condition == .fullLinks) { member, done in
        member.propose(Self.put(bytes: bytes), timeout: timeout, on: member.eventLoop) {
          done($0.map { _ in })
        }
      }
    }
    isLoading = true
    let writer = world.members[random.below(world.members.count)]
    if condition == .largeValues { write(bytes: 64 << 10, at: writer) }
    if condition == .fullLinks { for _ in 0..<50 { write(bytes: 16 << 10, at: writer) } }
    for host in world.members {
      write(bytes: 1, at: host)
      send("a read", to: host) { $0.confirmRead(timeout: timeout, on: $0.eventLoop, completion: $1) }
      send("a renewal", to: host) { member, done in
        member.renewLease(Self.lease, timeout: timeout, on: member.eventLoop) { done($0.map { _ in }) }
      }
    }
    Simulation.run(world, for: 12 * Self.second)
    isLoading = false
    awaitResponses()
  }

  /// Sends a request, and another after each response while `isLoading`.
  private func send(
    _ name: String, to host: SimulatedMember, mayFail: Bool = false,
    _ request: @escaping @Sendable (Member, @escaping Completion) -> Void
  ) {
    outstanding += 1
    let machine = host.process.machine
    world.timeline.plan(after: draw(milliseconds: 0...400), for: host.process) { [self] in
      guard let member = host.member else {
        return world.violated("Progress", "\(host.name) has not started")
      }
      request(member) { [self] result in
        let host = world.hosts[machine]
        outstanding -= 1
        if case .failure(let error) = result, !mayFail {
          world.violated("Progress", "\(name) at \(host.name) failed with \(condition): \(error)")
        }
        if isLoading { send(name, to: host, mayFail: mayFail, request) }
      }
    }
  }

  private func awaitResponses() {
    let end = world.now + 61 * Self.second
    while world.violations.isEmpty, outstanding > 0 {
      guard world.step(until: end) else { return world.violated("Progress", "a request got no response") }
    }
  }
}
