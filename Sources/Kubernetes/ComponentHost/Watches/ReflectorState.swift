internal import Bytes
internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import Timing

/// Decides how one subscription is kept current: when to list, where to resume and how long to pause. `Reflector`
/// does the I/O.
///
/// Lists are always consistent, so a subscription never goes back in time, and a list is also a barrier.
struct ReflectorState: Sendable {
  enum Step: Equatable, Sendable {
    case list
    /// With `catchesUp`, the server is asked for a bookmark as soon as the watch is current.
    case watch(from: String, catchesUp: Bool)
  }

  private static let initialPause = Duration.milliseconds(25)
  /// A server that is back is noticed within a second. One that refuses is asked less often.
  private static let maxPause = (unavailable: Duration.milliseconds(500), refused: Duration.seconds(15))
  /// Barriers can't make a subscription relist more often than this.
  private static let relistInterval = Duration.seconds(1)

  /// Nil if the next step must be a list.
  private(set) var version: String?
  private var hasListed = false
  private var isConnected = true
  /// Whether the step that has just failed began or became connected, so that its failure is the first in a row.
  private var wasConnected = false
  /// Barriers that were requested and are not answered, and how many of them the current step will answer.
  private var barriers = 0
  private var coveredBarriers = 0
  private var serverCatchesUp = true
  private var failures = 0
  private var lastFailureCode: Int?
  private var stepStartedAt = Duration.zero
  private var barrierListAt: Duration?
  private var random: SplitMix64

  init(seed: UInt64) { random = SplitMix64(seed: seed) }

  /// A step that is under way began too early to answer it.
  mutating func requestBarrier() { barriers += 1 }

  /// Whether a watch must be restarted for a barrier. One that is catching up finishes that first, or a stream of
  /// barriers would starve them all.
  var needsNewStep: Bool { barriers > 0 && coveredBarriers == 0 }

  /// The time to wait before `nextStep`.
  mutating func pause(after failure: APIStatus?, at now: Duration) -> Duration {
    let hasWorked = exchange(&wasConnected, with: false) || isConnected
    if now - stepStartedAt > .seconds(1), hasWorked { failures = 0 }
    guard let failure else {
      guard barriers > 0, !serverCatchesUp, let last = barrierListAt else { return .zero }
      return max(last + Self.relistInterval - now, .zero)
    }
    if failure.isExpired || failure.isVersionTooLarge || failure.reason == "InternalError" { version = nil }
    failures += 1
    // Another server takes over at once.
    guard failures > 1 else { return .zero }
    let isUnavailable = failure.isUnreachable || failure.code == 503
    let maximum = isUnavailable ? Self.maxPause.unavailable : Self.maxPause.refused
    return Backoff(initial: Self.initialPause, maximum: maximum).delay(afterFailures: failures - 1)
      * Double.random(in: 1...2, using: &random)
  }

  mutating func nextStep(at now: Duration) -> Step {
    stepStartedAt = now
    if let version, barriers == 0 || serverCatchesUp {
      coveredBarriers = barriers
      return .watch(from: version, catchesUp: barriers > 0)
    }
    if barriers > 0, hasListed { barrierListAt = now }
    coveredBarriers = barriers
    return .list
  }

  /// Returns the updates that follow the `.replace`.
  mutating func listed(at resourceVersion: String) -> [WatchUpdate] {
    (version, hasListed, isConnected) = (resourceVersion, true, true)
    return passBarriers()
  }

  /// Returns nil if the watch was to catch up and the server doesn't offer that.
  mutating func watchOpened(catchesUp: Bool) -> [WatchUpdate]? {
    if coveredBarriers > 0, !catchesUp {
      serverCatchesUp = false
      return nil
    }
    defer { isConnected = true }
    return isConnected ? [] : [.connected]
  }

  /// Returns whether the event is new. A server that lags may repeat what another has sent.
  mutating func advance(to resourceVersion: String) -> Bool {
    if let new = UInt64(resourceVersion), let known = version.flatMap({ UInt64($0) }), new < known {
      return false
    }
    version = resourceVersion
    return true
  }

  mutating func bookmark(at resourceVersion: String) -> [WatchUpdate] {
    (advance(to: resourceVersion) ? [.bookmark(resourceVersion: resourceVersion)] : []) + passBarriers()
  }

  /// Returns the update that reports the failure, if it is the first in a row, its status code has changed, or the
  /// resource is not served. So an outage cannot hide a refusal that follows it.
  mutating func failed(_ failure: APIStatus) -> [WatchUpdate] {
    wasConnected = exchange(&isConnected, with: false)
    let hasChanged = exchange(&lastFailureCode, with: failure.code) != failure.code
    return wasConnected || hasChanged || failure.isNotFound ? [.disconnected(failure)] : []
  }

  /// A watch that the server ends at once must not be reopened in a tight loop.
  func endedEarly(at now: Duration) -> Bool { now - stepStartedAt < .seconds(1) }

  /// Each watch ends after 5 to 10 minutes, so that clients spread over servers that have been added.
  mutating func watchTimeoutSeconds() -> Int { Int.random(in: 300...600, using: &random) }

  private mutating func passBarriers() -> [WatchUpdate] {
    defer { (barriers, coveredBarriers) = (barriers - coveredBarriers, 0) }
    return Array(repeating: .synchronized, count: coveredBarriers)
  }
}
