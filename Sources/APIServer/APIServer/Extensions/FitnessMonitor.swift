internal import Encryption
internal import FailureDetection
internal import Host
internal import KubeStorage
internal import Logging
internal import Metrics
internal import NIOCore
internal import Synchronization
internal import WatchCache

/// Runs the checks that `Fitness` and `MemberProbes` judge, and leaves the members that are stalled.
final class FitnessMonitor: ServerExtension {
  private struct State {
    var fitness: Fitness
    var probes: MemberProbes
    /// The event loops that have yet to run the present check.
    var pendingLoops = 0
  }

  /// The caches that have yet to reach a revision.
  private struct CacheCheck {
    var caches: [StoreCache]
    var revision: Int64
    var startedAt: Duration
  }

  private let context: ServerContext
  private let members: MemberMonitor
  private let state: Mutex<State>

  init(_ context: ServerContext, members: MemberMonitor) {
    self.context = context
    self.members = members
    let probes = MemberProbes(count: context.options.stores.count, at: Self.now)
    state = Mutex(State(fitness: Fitness(at: Self.now), probes: probes))
  }

  private static var now: Duration { .nanoseconds(Clocks.monotonicNanoseconds()) }

  var verdict: Fitness.Verdict {
    members.hasMajority ? state.withLock { $0.fitness.verdict(at: Self.now) } : .unfit(.store)
  }

  /// What the server says in response to a ping.
  var condition: ServerCondition {
    switch verdict {
    case .fit: .fit
    case .catchingUp: .inTransition
    case .unfit: .unfit
    }
  }

  func run() async {
    var check = CacheCheck(caches: [], revision: 0, startedAt: Self.now)
    var turns: [StoreCache] = []
    var wasFit = true
    while !Task.isCancelled {
      await advance(&check, turns: &turns)
      log(verdict, wasFit: &wasFit)
      checkEventLoops()
      probeMembers()
      let now = Self.now
      try? await Task.sleep(for: now.nextMultiple(of: state.withLock { $0.fitness.period(at: now) }) - now)
    }
  }

  func writeMetrics(into text: inout MetricText) {
    text.family("tern_apiserver_fit", .gauge, "Whether the store, the caches and the event loops work.")
    text.sample("tern_apiserver_fit", "", verdict == .fit ? 1 : 0)
  }

  private func log(_ verdict: Fitness.Verdict, wasFit: inout Bool) {
    if wasFit, case .unfit(let check) = verdict {
      context.logger.notice("this server is unfit", metadata: ["cause": "\(check.failure)"])
      wasFit = false
    } else if !wasFit, verdict == .fit {
      context.logger.info("this server is fit again")
      wasFit = true
    }
  }

  private func checkEventLoops() {
    let (loops, start) = (Array(context.group.makeIterator()), Self.now)
    let isDue = state.withLock { state in
      guard state.pendingLoops == 0 else { return false }
      state.pendingLoops = loops.count
      return true
    }
    for loop in loops where isDue {
      loop.execute {
        self.state.withLock { state in
          state.pendingLoops -= 1
          guard state.pendingLoops == 0 else { return }
          state.fitness.recordSuccess(of: .eventLoops, startedAt: start, at: Self.now)
        }
      }
    }
  }

  private func probeMembers() {
    for index in state.withLock({ $0.probes.beginRound(at: Self.now) }) {
      context.store.probeMember(index) { self.record($0, from: index) }
    }
  }

  private func record(_ revision: Int64?, from index: Int) {
    let stalls = state.withLock { state -> [MemberProbes.Stall] in
      let now = Self.now
      guard case .passed(let start, let stalled) = state.probes.record(revision, from: index, at: now) else {
        return []
      }
      state.fitness.recordSuccess(of: .store, startedAt: start, at: now)
      return stalled
    }
    for stall in stalls {
      context.store.abandonMember(stall.member)
      guard stall.isNew else { continue }
      context.logger.notice(
        "a member does not respond to reads, has no leader or lags; using the others",
        metadata: ["endpoint": "\(context.options.stores[stall.member])"])
    }
  }

  /// To ask every cache in every round would cost more than all else that an idle server does, so they take turns.
  private func advance(_ check: inout CacheCheck, turns: inout [StoreCache]) async {
    let latest = state.withLock { $0.probes.revision }
    // A store that was restored from a backup would never reach the old revision.
    if latest > 0 { check.revision = min(check.revision, latest) }
    check.caches.removeAll { [revision = check.revision] in !lags($0, behind: revision) }
    if check.caches.isEmpty {
      let start = check.startedAt
      let (now, needsAll, revision) = state.withLock { state in
        let now = Self.now
        state.fitness.recordSuccess(of: .caches, startedAt: start, at: now)
        return (now, state.fitness.needsAllCaches, state.probes.revision)
      }
      let chosen = needsAll ? caches : nextCache(&turns, behind: revision)
      check = CacheCheck(caches: chosen, revision: revision, startedAt: now)
    }
    for cache in check.caches where cache.isBehind(check.revision) { await cache.requestProgress() }
  }

  /// A cache that waits for a KMS plugin does not count. The other servers' caches wait for the same seed, and to step
  /// aside would end the watches of all resources.
  private func lags(_ cache: StoreCache, behind revision: Int64) -> Bool {
    cache.isBehind(revision) && !context.objects.awaitsPlugin(prefix: cache.prefix)
  }

  /// Only the caches of the main store can be compared with its revision.
  private var caches: [StoreCache] { context.handlers.current.caches(of: context.stores[0]) }

  private func nextCache(_ turns: inout [StoreCache], behind revision: Int64) -> [StoreCache] {
    if turns.isEmpty { turns = caches }
    while let cache = turns.popLast() {
      if lags(cache, behind: revision) { return [cache] }
    }
    return []
  }
}
