/// Decides whether this API server can do its work, from checks that it repeats on itself.
///
/// It judges progress, not latency: a busy server stays fit, because its clients would only make the next one busy.
/// A check fails when it has been stuck for two periods, and passes again once it ends within that time. So a
/// steady lag causes no flapping.
///
/// After a failure or a pause the server has missed changes, and is fit again only once *all* watch caches have caught
/// up. For example, a server that was frozen for a second is catching up when it wakes, which costs it no client, and
/// is fit two rounds later.
struct Fitness: Sendable {
  enum Check: Sendable {
    case eventLoops
    case store
    case caches

    var failure: String {
      switch self {
      case .eventLoops: "its event loops do not respond"
      case .store: "no member of the store responds, has a leader and is in service"
      case .caches: "a watch cache lags behind the store"
      }
    }
  }

  /// What has become of a check since the last round.
  enum Progress: Sendable {
    case passed
    case advancing
    case stuck
  }

  enum Verdict: Equatable, Sendable {
    case fit
    /// Servers that get the store back together catch up at different speeds, and the slower must keep its clients.
    case catchingUp
    case unfit(Check)
  }

  private struct CheckState {
    private(set) var isFailing = false
    /// Of the attempt that is under way.
    private var age = Duration.zero
    private var stuckFor = Duration.zero
    private var hasFailed = false

    mutating func record(_ progress: Progress, after elapsed: Duration, limit: Duration) {
      guard progress != .passed else {
        (isFailing, hasFailed, age, stuckFor) = (hasFailed, false, .zero, .zero)
        return
      }
      age += elapsed
      stuckFor = progress == .stuck || isFailing ? stuckFor + elapsed : .zero
      if stuckFor > limit || age > Fitness.longestCheck { (isFailing, hasFailed) = (true, true) }
    }
  }

  private enum CatchUp {
    case done
    /// The store's revision may not be known yet.
    case waiting
    case checking
  }

  private static let period = Duration.milliseconds(400)
  private static let stuckLimit = period * 1.75
  /// While the server catches up, its watches may first have to reconnect.
  private static let catchUpLimit = Duration.seconds(2)
  /// A longer gap between two rounds is a pause of this process.
  private static let pauseLimit = Duration.milliseconds(900)
  /// An endless loop looks like progress too.
  private static let longestCheck = Duration.seconds(30)

  private var roundAt: Duration
  private var loops = CheckState()
  private var caches = CheckState()
  private var reachesStore = true
  private var catchUp = CatchUp.done

  init(at now: Duration) { roundAt = now }

  /// Whether a check of the caches that begins now must cover all of them. Otherwise one is enough.
  var needsAllCaches: Bool { catchUp == .checking || caches.isFailing }

  func verdict(at now: Duration) -> Verdict {
    if loops.isFailing || now - roundAt > Self.longestCheck { return .unfit(.eventLoops) }
    if !reachesStore { return .unfit(.store) }
    if caches.isFailing { return .unfit(.caches) }
    return catchUp == .done && now - roundAt <= Self.pauseLimit ? .fit : .catchingUp
  }

  /// The time until the next round of checks.
  func period(at now: Duration) -> Duration { verdict(at: now) == .fit ? Self.period : Self.period / 4 }

  /// Records one round. A check that has passed begins anew.
  mutating func record(
    loops loopProgress: Progress, caches cacheProgress: Progress, reachesStore: Bool, at now: Duration
  ) {
    let gap = now - exchange(&roundAt, with: now)
    let elapsed = min(gap, Self.period)
    self.reachesStore = reachesStore
    loops.record(loopProgress, after: elapsed, limit: Self.stuckLimit)
    guard reachesStore, !loops.isFailing else {
      (caches, catchUp) = (CheckState(), .waiting)
      return
    }
    // The caches get their changes through the event loops.
    caches.record(
      cacheProgress == .stuck && loopProgress == .advancing ? .advancing : cacheProgress, after: elapsed,
      limit: catchUp == .done || caches.isFailing ? Self.stuckLimit : Self.catchUpLimit)
    if gap > Self.pauseLimit {
      catchUp = .waiting
    } else if cacheProgress == .passed {
      catchUp = catchUp == .waiting ? .checking : .done
    }
  }
}
