internal import Bytes
internal import Checkers
internal import EtcdClient
internal import HTTP2
internal import NIOCore

/// A client: it makes one call after the other, at members that its balancer chooses, tries again as the real
/// client's policy says, and writes down what it asked and heard.
final class SimulatedClient {
  private static let timeout: UInt64 = 5_000_000_000
  private unowned let world: World
  private let number: Int
  private let machine: Int
  private let session: Session
  private var balancer: Balancer
  private let policy = RetryPolicy()
  private var workload: Workload
  private let thinkTime: UInt64
  private var random: SplitMix64
  private var isStopping = false
  /// When each unfinished operation began, including the interjected ones.
  private var startTimes: [Int: UInt64] = [:]

  /// When the oldest unfinished operation began.
  var underWay: UInt64? { startTimes.values.min() }

  init(_ world: World, number: Int, machine: Int, options: SimulationOptions, random: SplitMix64) {
    self.world = world
    self.number = number
    self.machine = machine
    session = Session(world, user: AuthAdministrator.user(ofClient: number), machine: machine)
    self.random = random
    var random = random
    balancer = Balancer(
      endpoints: options.hosts, strategy: random.chance(0.5) ? .roundRobin : .pinned,
      startingAt: random.below(options.members), seed: random.next())
    workload = Workload(client: number, options: options, random: random.split())
    thinkTime = UInt64(options.thinkTime) * 1_000_000
    self.random = random
  }

  func start() {
    think()
  }

  /// Makes no further call; those under way go on to their end.
  func stop() {
    isStopping = true
  }

  /// Sends one more request to this member, beside the one that may be under way.
  func interject(_ request: History.Request? = nil, at host: SimulatedMember) {
    guard !isStopping else { return }
    // In a history, a client makes one call at a time.
    let attempt = begin(request, as: world.machines + world.recorder.operations.count)
    attempt.isExtra = true
    call(attempt, host.process.machine)
  }

  /// Renews a lease a few times beside its other work, as real clients do. Like a fault, a renewal may wait for a moment.
  private func keepAlive(_ lease: Int64) {
    guard !isStopping, random.chance(0.75) else { return }
    world.timeline.plan(after: random.next() % 2_000_000_000) { [self] in
      let moment = random.pick([FaultMoment.write, .commit, .election])
      world.nemesis.moments.wait(for: moment, at: nil, timeout: 1_000_000_000) { [unowned self] in
        interject(.leaseKeepAlive(id: lease), at: random.pick(world.members))
        keepAlive(lease)
      }
    }
  }

  private func think() {
    guard !isStopping else { return }
    world.timeline.plan(after: random.next() % (2 * thinkTime)) { [self] in
      guard !isStopping else { return }
      tryNext(begin(nil, as: number))
    }
  }

  // MARK: One call

  private final class Attempt {
    let operation: Int
    let request: History.Request
    let deadline: UInt64
    var tries = 0
    var isExtra = false
    var avoided: Int?
    /// Set once an answer is taken; later ones of earlier tries are not heard.
    var isDone = false
    var generation = 0

    init(_ operation: Int, _ request: History.Request, deadline: UInt64) {
      self.operation = operation
      self.request = request
      self.deadline = deadline
    }
  }

  /// Without a `request`, the workload chooses one.
  private func begin(_ request: History.Request?, as client: Int) -> Attempt {
    let request = request ?? workload.next(knownRevision: world.truth.lastRevision)
    let operation = world.recorder.begin(client: client, request, at: world.now)
    world.tell("client \(number)", "request \(operation): \(request)")
    startTimes[operation] = world.now
    let attempt = Attempt(operation, request, deadline: world.now + Self.timeout)
    world.timeline.plan(at: attempt.deadline) { [self] in
      guard !attempt.isDone else { return }
      finish(attempt, .unknown)
    }
    return attempt
  }

  private func tryNext(_ attempt: Attempt) {
    guard !attempt.isDone else { return }
    switch balancer.choose(at: .uptimeNanoseconds(world.now), avoiding: attempt.avoided) {
    case .use(let index): call(attempt, index)
    case .connect(let indices):
      for index in indices { connect(index) }
      again(attempt, after: 5_000_000)
    case .await: again(attempt, after: 5_000_000)
    case .wait(let until): again(attempt, after: max(until.uptimeNanoseconds, world.now + 1) - world.now)
    }
  }

  private func again(_ attempt: Attempt, after delay: UInt64) {
    world.timeline.plan(after: delay) { [self] in tryNext(attempt) }
  }

  private func connect(_ index: Int) {
    let network = world.network
    let there = network.delay(machine, index)
    world.timeline.plan(after: there + network.delay(index, machine)) { [self] in
      let member = world.hosts[index]
      let isReachable = !network.isCut(machine, index) && !network.isCut(index, machine)
      if isReachable && member.isServing {
        balancer.connected(index)
      } else {
        balancer.refused(index, at: .uptimeNanoseconds(world.now))
      }
    }
  }

  private func call(_ attempt: Attempt, _ index: Int) {
    attempt.tries += 1
    attempt.generation += 1
    let generation = attempt.generation
    let (rpc, message) = attempt.request.wire
    session.call(rpc, message, at: world.hosts[index]) { [self] reply in
      guard !attempt.isDone, attempt.generation == generation else { return }
      guard let outcome = outcome(of: attempt.request, reply) else {
        return failed(attempt, reply.status, at: index)
      }
      world.access.judge(attempt.request, outcome, reply.attempt)
      if case .ok(let response) = outcome {
        world.responses.check(attempt.request, response, reply.evidence)
        world.leaseRules.responded(to: attempt.request, response, arrivedAt: reply.evidence.arrivalTime)
      }
      finish(attempt, outcome)
    }
    // The other end may be gone without a word: a keepalive finds out.
    world.timeline.plan(after: 3_000_000_000) { [self] in
      guard !attempt.isDone, attempt.generation == generation else { return }
      let network = world.network
      if network.isCut(index, machine) || network.isCut(machine, index) || !world.hosts[index].isRunning {
        failed(attempt, GRPCStatus(.unavailable, "keepalive failed"), at: index)
      }
    }
  }

  /// Returns nil if the reply is not the store's verdict on the request.
  private func outcome(of request: History.Request, _ reply: Session.Reply) -> History.Outcome? {
    guard reply.status.code == .ok else { return History.Refusal(reply.status).map { .refused($0) } }
    do {
      return .ok(try request.response(reply.message))
    } catch {
      world.violated("WellFormedResponse", "\(request): \(error)")
      return nil
    }
  }

  private func failed(_ attempt: Attempt, _ status: GRPCStatus, at index: Int) {
    if status.code == .internalError { world.violated("WellFormedResponse", status.message) }
    world.tell("client \(number)", "request \(attempt.operation) fails at \(index): \(status.message)")
    if !status.message.hasPrefix("etcdserver:") { balancer.lost(index) }
    let isUndone = RetryPolicy.isSurelyUndone(status)
    let failure = CallFailure(status, isSurelyUndone: isUndone)
    switch policy.decide(failure, kind: attempt.request.isRead ? .read : .write, tries: attempt.tries) {
    case .fail: finish(attempt, isUndone ? .refused(.unavailable) : .unknown)
    case .retry(let pause):
      world.coverage.reach(.callRetried)
      attempt.avoided = index
      again(attempt, after: UInt64(pause.nanoseconds))
    }
  }

  private func finish(_ attempt: Attempt, _ outcome: History.Outcome) {
    attempt.isDone = true
    startTimes[attempt.operation] = nil
    world.tell("client \(number)", "response \(attempt.operation): \(outcome)")
    world.recorder.end(attempt.operation, outcome, at: world.now)
    workload.learn(attempt.request, outcome)
    world.noteOutcome(attempt.request, outcome)
    if case .leaseGrant(let id, _) = attempt.request, case .ok = outcome { keepAlive(id) }
    guard !attempt.isExtra else { return }
    think()
  }
}

extension History.Request {
  /// Whether it may be done twice.
  var isRead: Bool {
    switch self {
    case .range, .leaseTimeToLive, .leaseKeepAlive: true
    default: false
    }
  }
}
