internal import Bytes
internal import Checkers
internal import Keyspace
internal import Logging
internal import Member
internal import MemberTable
internal import NIOCore
internal import Raft
internal import StoreConfiguration

/// A whole cluster with its clients, its network and its disks, as one program on one thread. Everything that
/// happens follows from the seed.
final class World {
  let options: SimulationOptions
  let timeline = Timeline()
  let configuration: ClusterConfiguration
  private(set) lazy var network = Network(self, options: networkOptions, seed: networkSeed)
  private(set) lazy var access = Access(self)
  private(set) lazy var truth = Truth(self)
  private(set) lazy var invariants = Invariants(self, members: options.hosts)
  private(set) lazy var promises = Promises(self, members: options.hosts)
  private(set) lazy var logRules = LogRules(self)
  private(set) lazy var leaseRules = LeaseRules(self)
  private(set) lazy var responses = ResponseRules(self, members: options.hosts)
  private(set) lazy var readinessRules = ReadinessRules(self, members: options.hosts)
  private(set) lazy var nemesis = Nemesis(self, options: options, random: nemesisRandom)
  private let networkOptions: Network.Options
  private let networkSeed: UInt64
  private let nemesisRandom: SplitMix64
  /// By machine: those of the founding members, then those that stand by.
  private(set) var hosts: [SimulatedMember] = []
  private(set) var authAdministrator: AuthAdministrator?
  private(set) var memberAdministrator: MemberAdministrator?
  private(set) var alarmAdministrator: AlarmAdministrator?
  private(set) var clients: [SimulatedClient] = []
  private(set) var watchers: [Watcher] = []
  let recorder = Recorder()
  let story: Story
  var coverage = Coverage()
  /// Nanoseconds by which clocks have jumped, all together.
  var jumped: UInt64 = 0
  private(set) var violations = Violations()
  /// Members and clients that keep each other busy for nothing reach it.
  private static let maxEventsPerSecond: UInt64 = 100_000
  private var second: UInt64 = 0
  private var eventsBefore: UInt64 = 0

  var now: UInt64 { timeline.now }
  /// Hosts first, then clients, watchers and the administrators.
  var machines: Int { options.hosts + options.clients + options.watchers + 1 }
  /// The hosts that are to run a member now. There is always one.
  var members: [SimulatedMember] { hosts.filter { $0.standing == .member } }

  init(_ options: SimulationOptions, folder: String, story: Story) throws {
    self.options = options
    self.story = story
    var random = SplitMix64(seed: options.seed)
    networkSeed = random.next()
    nemesisRandom = random.split()
    configuration = Self.configuration(options, folder: folder)
    var network = Network.Options()
    network.latency = UInt64(options.latencyMicroseconds) * 1000
    network.jitter = UInt64(options.latencyMicroseconds) * 1000
    networkOptions = network
    Files.make(folder)
    for index in 0..<options.hosts {
      let member = Self.member(on: index, options)
      let drift = options.faults.contains(.clockDrift) ? Int64(random.below(2001)) - 1000 : 0
      let process = SimulatedProcess(
        self, name: member.name, machine: index,
        clock: SimulatedClock(offset: 1_000_000_000 + random.next() % 1_000_000_000_000, drift: drift))
      hosts.append(
        SimulatedMember(
          self, process: process, configuration: member,
          disk: MemberDisk(directory: configuration.dataDirectory(of: member)), random: random.split()))
    }
    for index in 0..<options.clients {
      clients.append(
        SimulatedClient(
          self, number: index, machine: options.hosts + index, options: options, random: random.split()))
    }
    for index in 0..<options.watchers {
      watchers.append(
        Watcher(
          self, number: index, machine: options.hosts + options.clients + index, options: options,
          random: random.split()))
    }
    if options.faults.contains(.authentication) {
      authAdministrator = AuthAdministrator(self, random: random.split())
    }
    if options.faults.contains(.membership) {
      memberAdministrator = MemberAdministrator(self, random: random.split())
    }
    if options.faults.contains(.alarms) {
      alarmAdministrator = AlarmAdministrator(self, random: random.split())
    }
  }

  private static func member(on machine: Int, _ options: SimulationOptions) -> MemberConfiguration {
    let host = "10.0.0.\(machine + 1)"
    var member = MemberConfiguration(
      name: String(UnicodeScalar(UInt8(ascii: "a") + UInt8(machine))),
      client: Address(host: host, port: 2379), peer: Address(host: host, port: 2380),
      metrics: Address(host: host, port: 2381))
    if options.hasArbiter, machine != options.members - 1 { member.priority = 1 }
    return member
  }

  private static func configuration(_ options: SimulationOptions, folder: String) -> ClusterConfiguration {
    var configuration = ClusterConfiguration(
      name: "simulated",
      members: (0..<options.members).map { member(on: $0, options) },
      dataDirectory: folder,
      timing: options.timing,
      limits: options.limits)
    // What rots while it is in use is hardly ever read by chance within so short a run.
    if options.faults.contains(.bitRot) { configuration.checkInterval = .seconds(5) }
    configuration.isOnlyInitial = options.usesEtcdFlags
    configuration.hashCheckInterval = .seconds(3)
    return configuration
  }

  /// Whether so much is going on that every message is worth telling.
  var isBusy: Bool { timeline.eventCount - eventsBefore > Self.maxEventsPerSecond - 200 }

  /// Lets the next event happen if it comes before `end`.
  func step(until end: UInt64) -> Bool {
    guard timeline.step(until: end) else { return false }
    if now / 1_000_000_000 != second {
      second = now / 1_000_000_000
      eventsBefore = timeline.eventCount
    } else if timeline.eventCount - eventsBefore > Self.maxEventsPerSecond {
      violated("NoStorm", "more than \(Self.maxEventsPerSecond) events in one second")
    }
    return true
  }

  // MARK: What its parts tell it

  func tell(_ who: String, _ what: @autoclosure () -> String) {
    story.tell(now, who, what())
  }

  func violated(_ invariant: String, _ message: String) {
    tell("VIOLATED", "\(invariant): \(message)")
    violations.add(invariant, "at \(now / 1_000_000) ms: \(message)")
  }

  func logger(of member: SimulatedMember) -> Logger {
    let story = story
    let name = member.name
    let timeline = timeline
    return Logger(label: name) { _ in
      StoryLog(
        name: name, story: story, now: { timeline.now },
        onEvent: { [unowned self, unowned member] event in observe(event, from: member) })
    }
  }

  /// Records the coverage points that only the member's log reports.
  private func observe(_ event: MemberEvent, from member: SimulatedMember) {
    switch event {
    case .snapshotInstalled:
      coverage.reach(.snapshotInstalled)
      nemesis.noticed(.snapshot, member)
    case .tornWriteDiscarded: coverage.reach(.restartTornTail)
    case .proposalsRetried: coverage.reach(.proposalRetried)
    case .slowLeaderTransferred: coverage.reach(.slowLeaderLeft)
    case .withdrawn: coverage.reach(.memberWithdrawn)
    case .backInService: coverage.reach(.memberBackInService)
    case .dataQuarantined:
      coverage.reach(.dataQuarantined)
      member.explain("quarantined its data", by: Fault.corrupting)
      promises.forget(member)
    case .memberIDChanged:
      coverage.reach(.ownIdentity)
      // A founder that was never admitted gets a new ID once members have been added or removed.
      let isLate =
        !member.hasEverJoined && member.record?.isInitial == true && !truth.system.members.isInitial
      if !isLate { member.explain("started without its data", by: [.loseData]) }
    }
  }

  func afterEvent(of process: SimulatedProcess) {
    let owner = hosts[process.machine]
    guard let member = owner.member else { return }
    owner.noteJoining()
    if owner.isChecked { invariants.check(owner, member) }
  }

  func noteOutcome(_ request: History.Request, _ outcome: History.Outcome) {
    switch (request, outcome) {
    case (_, .unknown): coverage.reach(.callUnknown)
    case (_, .refused(.compacted)): coverage.reach(.readCompacted)
    case (.compact, .ok): coverage.reach(.compaction)
    case (.leaseKeepAlive, .ok(let response)):
      if case .leaseKeepAlive(let ttl) = response.body { coverage.reach(.leaseRenewed, when: ttl > 0) }
    case (.txn, .ok(let response)):
      if case .txn(let result) = response.body { coverage.reach(.txnFailedCompare, when: !result.succeeded) }
    case (.put(let put), .ok(let response)):
      if case .put(let previous) = response.body {
        coverage.reach(.equalWrite, when: previous?.value == put.value)
      }
    case (.range(let range), .ok): coverage.reach(.readAtRevision, when: range.revision > 0)
    default: break
    }
  }

  /// Ends what still lives, so that nothing keeps the files open.
  func dismantle() {
    for host in hosts { host.dismantle() }
    timeline.removeAll()
    network.uplinks = [:]
  }

  // MARK: What the nemesis asks

  func isPowered(_ machine: Int) -> Bool {
    machine >= hosts.count || hosts[machine].isPowered
  }

  /// Whether all founding members have met. Until then the loss of one is the loss of all.
  var isFounded: Bool { hosts.prefix(options.members).allSatisfy(\.hasJoined) }

  /// Whether a quorum remains if this member loses its data too, whichever of the requested removals happen.
  func canLoseData(of victim: SimulatedMember) -> Bool {
    victim.isEndangered || toleratesLoss(of: hosts.count(where: \.isEndangered) + 1)
  }

  /// Whether so many are a minority of the voters that are sure to stay.
  ///
  /// A voter that is being added does not count yet. While A and B become A, B and C, a decision also needs a
  /// majority of the outgoing voters (§6 of the Raft paper), so neither A nor B may be lost.
  func toleratesLoss(of count: Int) -> Bool {
    count == 0 || 2 * count < hosts.count { !$0.mayBeRemoved && truth.isVoter($0) && !truth.isIncoming($0) }
  }

  /// Who leads in the highest term.
  var leader: SimulatedMember? {
    hosts.filter { $0.member?.status.raft.role == .leader }
      .max { ($0.member?.status.raft.term ?? 0) < ($1.member?.status.raft.term ?? 0) }
  }

  func transferLeadership(to target: SimulatedMember) -> Bool {
    guard let leader, let member = leader.member, target !== leader else { return false }
    coverage.reach(.leadershipTransferred)
    tell(leader.name, "transfers leadership to \(target.name)")
    let id = target.lastID
    timeline.plan(at: now, for: leader.process) {
      member.transferLeadership(to: id, timeout: .seconds(2), on: member.eventLoop) { _ in }
    }
    return true
  }
}

/// A member's log, as part of the story.
private struct StoryLog: LogHandler, @unchecked Sendable {
  // Unchecked: used by the simulation's one thread.
  let name: String
  let story: Story
  let now: () -> UInt64
  let onEvent: (MemberEvent) -> Void
  var metadata: Logger.Metadata = [:]
  var logLevel = Logger.Level.info

  init(name: String, story: Story, now: @escaping () -> UInt64, onEvent: @escaping (MemberEvent) -> Void) {
    self.name = name
    self.story = story
    self.now = now
    self.onEvent = onEvent
  }

  subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  func log(event: LogEvent) {
    if let event = MemberEvent(metadata: event.metadata) { onEvent(event) }
    story.tell(
      now(), name,
      "\(event.message)"
        + (event.metadata ?? [:]).sorted { $0.key < $1.key }.map { " \($0.key)=\($0.value)" }.joined())
  }
}
