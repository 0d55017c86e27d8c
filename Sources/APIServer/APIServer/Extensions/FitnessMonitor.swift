internal import Encryption
internal import FailureDetection
internal import Host
internal import KubeStorage
internal import Logging
internal import MetricTypes
internal import Synchronization
internal import Timing
internal import WatchCache

/// Runs the checks that `Fitness` judges.
final class FitnessMonitor: ServerExtension {
  /// The caches that have yet to reach a revision.
  private struct CacheCheck {
    var caches: [StoreCache] = []
    var revision: Int64 = 0
    /// The sum of their revisions in the last round.
    var position: Int64 = 0
    var demand = CPUDemand()

    var currentPosition: Int64 { caches.reduce(0) { $0 &+ $1.figures.revision } }
  }

  private let context: ServerContext
  private let members: StorePings
  private let fitness = Mutex(Fitness(at: Clocks.uptime))

  init(_ context: ServerContext, members: StorePings) {
    self.context = context
    self.members = members
  }

  var verdict: Fitness.Verdict {
    members.hasMajority && !isStoreWithdrawn
      ? fitness.withLock { $0.verdict(at: Clocks.uptime) } : .unfit(.store)
  }

  /// Whether the members that this server uses send their clients elsewhere.
  var isStoreWithdrawn: Bool { context.store.health.isWithdrawn }

  /// What the server says in response to a ping.
  var condition: ServerCondition {
    switch verdict {
    case .fit: .fit
    case .catchingUp: .inTransition
    case .unfit: .unfit
    }
  }

  func run() async {
    let loops = EventLoopCheck(context.group)
    var check = CacheCheck()
    var turns: [StoreCache] = []
    var wasFit = true
    while !Task.isCancelled {
      let store = context.store.health
      let (loopProgress, cacheProgress) = (loops.advance(), advance(&check, store: store))
      let needsAllCaches = fitness.withLock {
        $0.record(
          loops: loopProgress, caches: cacheProgress, reachesStore: store.isReachable, at: Clocks.uptime)
        return $0.needsAllCaches
      }
      log(verdict, wasFit: &wasFit)
      if cacheProgress == .passed {
        // To ask every cache in every round would cost more than all else that an idle server does, so they take turns.
        check.caches = needsAllCaches ? caches : nextCache(&turns, behind: store.revision)
        (check.revision, check.position) = (store.revision, check.currentPosition)
      }
      for cache in check.caches where cache.isBehind(check.revision) { await cache.requestProgress() }
      let now = Clocks.uptime
      try? await Task.sleep(for: now.nextMultiple(of: fitness.withLock { $0.period(at: now) }) - now)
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

  private func advance(_ check: inout CacheCheck, store: StoreHealth) -> Fitness.Progress {
    // A store that was restored from a backup would never reach the old revision.
    if store.revision > 0 { check.revision = min(check.revision, store.revision) }
    check.caches.removeAll { [revision = check.revision] in !lags($0, behind: revision) }
    if check.caches.isEmpty {
      check.demand = CPUDemand()
      return .passed
    }
    let before = check
    (check.position, check.demand) = (before.currentPosition, CPUDemand(threads: CPUDemand.readThreads()))
    // A cache shows nothing of a large batch or of a reload until it is done, but the process is then busy. And behind
    // a slow store, no other server would do better.
    let isExcused = check.demand.isBusy(since: before.demand) || store.isSlow
    return isExcused || check.position != before.position ? .advancing : .stuck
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
