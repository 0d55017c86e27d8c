internal import Keyspace
internal import Logging
internal import MemberHealth
internal import NIOCore
internal import Raft
internal import StoreConfiguration

/// Drives `HashComparison` and `CompactionSchedule`, and carries out what they decide.
///
/// `@unchecked Sendable`: everything is confined to the platform's event loop, except `join`, which runs after
/// `stop` and reads only `hasher`.
final class ClusterMonitor: MemberMonitor, @unchecked Sendable {
  static let sampleStride = HashHistory.stride
  private static let defaultContentInterval = Duration.seconds(300)
  private static let tickIntervals = Duration.milliseconds(50)...Duration.seconds(1)

  private let keyspace: Keyspace
  private let platform: any Platform
  private let logger: Logger
  private let tickInterval: TimeAmount
  private var comparison: HashComparison
  private var compaction: CompactionSchedule?
  private var member: (any MonitoredMember)?
  private var timer: Scheduled<Void>?
  /// Hashes the content at each submitted revision. It is started on first use.
  private var hasher: (any Worker<Int64>)?
  /// The alarms that have been logged. A proposal is repeated at every tick until it takes effect.
  private var announced: Set<UInt64> = []

  init(configuration: ClusterConfiguration, keyspace: Keyspace, platform: any Platform, logger: Logger) {
    self.keyspace = keyspace
    self.platform = platform
    self.logger = logger
    let contentInterval = configuration.hashCheckInterval ?? Self.defaultContentInterval
    comparison = HashComparison(contentInterval: contentInterval, now: Self.now(on: platform))
    switch configuration.autoCompaction {
    case .periodic(let period): compaction = CompactionSchedule(.period(period))
    case .revision(let count): compaction = CompactionSchedule(.revisions(count))
    case nil: break
    }
    let wanted = min(
      contentInterval, compaction?.resolution ?? contentInterval, Self.tickIntervals.upperBound)
    tickInterval = TimeAmount(max(wanted, Self.tickIntervals.lowerBound))
  }

  func start(_ member: any MonitoredMember) {
    self.member = member
    applied(keyspace.position)
    scheduleTick()
  }

  func applied(_ position: StorePosition) {
    comparison.applied(index: position.appliedIndex, hash: position.rollingHash)
  }

  func received(_ report: HashReport, from peer: MemberID) {
    comparison.received(report, from: peer.rawValue)
  }

  func stop() {
    timer?.cancel()
    member = nil
  }

  /// Waits for the thread that hashes. It blocks, so it must not run on the event loop.
  func join() {
    hasher?.stop()
  }

  private static func now(on platform: any Platform) -> Duration {
    .nanoseconds(platform.eventLoop.now.uptimeNanoseconds)
  }

  private func scheduleTick() {
    timer = platform.eventLoop.scheduleTask(in: tickInterval) { self.tick() }
  }

  private func tick() {
    guard let member else { return }
    scheduleTick()
    let (now, status, position) = (Self.now(on: platform), member.monitoredStatus, keyspace.position)
    let system = keyspace.system
    let voters = Set(status.members.filter { !$0.isLearner }.map(\.id.rawValue))
    // A member that has not joined yet knows no voters.
    guard !voters.isEmpty else { return }

    var view = HashComparison.View(
      myself: member.myself.rawValue, leader: status.raft.leader?.rawValue, voters: voters)
    view.learners = Set(status.members.filter(\.isLearner).map(\.id.rawValue))
    (view.revision, view.compactRevision) = (position.revision, position.compactRevision)
    view.fenced = Set(system.alarms.filter(\.isFenced).map(\.member))
    for action in comparison.tick(at: now, view) { perform(action, member, system) }

    if let revision = compaction?.advance(
      to: now, revision: position.revision, compactRevision: position.compactRevision,
      isLeader: status.raft.role == .leader)
    {
      logger.info("compacting automatically", metadata: ["revision": "\(revision)"])
      member.proposeAsSystem(.compact(revision: revision))
    }
  }

  private func perform(_ action: HashComparison.Action, _ member: any MonitoredMember, _ system: SystemState)
  {
    func raise(_ alarm: Alarm, _ message: Logger.Message) {
      if announced.insert(alarm.member).inserted { logger.error(message) }
      guard system.level >= .v2, !system.alarms.contains(alarm) else { return }
      member.proposeAsSystem(.alarm(.activate, alarm))
    }
    switch action {
    case .broadcast(let report): member.broadcast(report)
    case .hashContent(let revision): hashContent(at: revision)
    case .fence(let point):
      stop()
      member.fence(
        Divergence(
          description: "this member's data differs from that of a majority of the members at \(point)"))
    case .raise(let peer, let point):
      raise(
        Alarm(member: peer, kind: .corrupt, isFenced: true),
        """
        the data of member \(String(peer, radix: 16)) differs from that of a majority at \(point). It stops \
        serving; restart it to rebuild it from the others
        """)
    case .raiseForCluster(let point):
      raise(
        Alarm(member: 0, kind: .corrupt),
        """
        the members' data differs at \(point), and no majority agrees. Writes are refused, and nothing was \
        changed. Stop the members, and recover from the one that you trust with --force-new-cluster, or \
        with `tern recover` on a master of `tern init`. Then run `etcdctl alarm disarm`. If you trust \
        none, restore a snapshot
        """)
    case .disarm(let peer):
      member.proposeAsSystem(.alarm(.deactivate, Alarm(member: peer, kind: .corrupt)))
    case .warn(let point):
      logger.error(
        """
        the members' data differs at \(point), and no majority has agreed so far. Start any member that is \
        down, so that it can decide
        """)
    }
  }

  private func hashContent(at revision: Int64) {
    let (store, loop) = (keyspace.store, platform.eventLoop)
    hasher =
      hasher
      ?? platform.startWorker("hash") { [weak self] (revisions: [Int64]) in
        for revision in revisions {
          // Corruption reaches the store's own handler. Otherwise a compaction has overtaken the revision.
          let result = (try? store.hashKV(at: revision)).map {
            (HashPoint.content(revision: revision, compactRevision: $0.compactRevision), UInt64($0.hash))
          }
          if let self { loop.execute { self.comparison.hashed(result) } }
        }
        return nil
      }
    hasher?.submit(revision)
  }
}
