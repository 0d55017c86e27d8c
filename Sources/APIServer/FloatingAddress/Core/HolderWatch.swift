import FailureDetection
import KubeObject
internal import Timing

/// A standby's judgment of the holder that one record names.
///
/// A move resets every client, so it is a cut in the sense of `PeerVerdict`, and suspicion is not enough:
/// - The silence must last for `Bounds.cut`, unless the holder's port refuses connections, so its process has ended.
/// - Another standby that still hears the holder responds in its place, as in SWIM (Das et al., 2002). One broken
///   link therefore moves nothing.
/// - The standby needs a *witness*: a response from the store or a peer since the silence began. Otherwise it may be
///   the one that is cut off, and its request would wait in a socket and take the address when it returns.
/// - While a kernel responds to ARP for the address, the holder's machine is up, and its process may only be short
///   of CPU. It then gets at least 800 ms. If it has never been heard, the cause is a firewall or a foreign machine,
///   and it gets unlimited time. The address of a dead process expires, so that wait ends.
struct HolderWatch: Sendable {
  enum Verdict: Equatable, Sendable {
    case vacant, silent, unfit, leaving
  }

  struct Actions {
    var pingsHolder = false
    /// Whether to ask the peers and the store, as witnesses.
    var seeksWitness = false
    var probes = false
    var checksPort = false
  }

  /// All durations are counted in steps, so that the standby's own pause is not held against the holder.
  private struct Silence {
    var since: Duration
    var length = Duration.zero
    var sinceWitness: Duration?
    var sinceAddressResponded: Duration?
    var nextProbeAt = Duration.zero
    var hasCheckedPort = false
    var isPortClosed = false

    /// Whether the first probes have had a second for their responses, so that later steps can be longer.
    var isSettled: Bool { (sinceWitness ?? length) >= .seconds(1) }
  }

  static let interval = Duration.milliseconds(100)
  private static let step = FailureDetector.step
  private static let stallTime = Duration.milliseconds(800)
  /// A holder that was cut off for a moment lacks its API servers until TCP has repeated what was lost.
  private static let unfitTime = Duration.seconds(2)
  private static let maxFitnessGap = Duration.milliseconds(500)
  /// How long the probes for the address of an unheard holder must go without a response, and the same if they had one.
  private static let probeTime = (first: Duration.milliseconds(300), later: Duration.milliseconds(1500))

  let holder: IPAddress?
  private(set) var lastHeardAt: Duration?
  private var detector: FailureDetector
  private var isKnown = false
  private var silence: Silence?
  private var lastStepAt: Duration
  private var nextPingAt: Duration
  private(set) var unfitSince: Duration?
  /// The latest span in which this standby could have served without a break.
  private var fitness: ClosedRange<Duration>?
  private var isLeaving = false
  private let stallTime: Duration
  private let cutTime: Duration

  init(holder: IPAddress?, bounds: FailureDetector.Bounds, at now: Duration) {
    self.holder = holder
    detector = FailureDetector(bounds: bounds)
    // The record has just been written or read, which stands for a first response.
    detector.recordResponse(at: now)
    stallTime = max(Self.stallTime, bounds.minimum)
    cutTime = holder == nil ? .zero : bounds.cut
    lastStepAt = now
    nextPingAt = now
  }

  var deadline: Duration { silence == nil ? nextPingAt : lastStepAt + stepLength }

  /// Whether a machine has long responded for the address, and no balancer has.
  var isBlocked: Bool {
    guard !isKnown, let silence, let quiet = silence.sinceAddressResponded else { return false }
    return silence.length >= .seconds(5) && quiet < .seconds(1)
  }

  /// Whether the holder is silent, and may only be paused.
  var mayReturn: Bool {
    detector.isSuspected && silence.map { $0.length < cutTime && !$0.isPortClosed } == true
  }

  private var stepLength: Duration {
    guard let silence, silence.isSettled, detector.isSuspected else { return Self.step }
    // Clients wait for the cut, so no step reaches beyond it.
    return silence.length < cutTime ? min(Self.interval, cutTime - silence.length) : Self.interval
  }

  mutating func advance(to now: Duration) -> Actions {
    guard now >= deadline else { return Actions() }
    defer { lastStepAt = now }
    guard var current = silence else {
      silence = Silence(since: now)
      nextPingAt = now.nextMultiple(of: Self.interval)
      detector.recordRequest()
      return Actions(pingsHolder: true)
    }
    let counted = stepLength
    detector.wait(counted, at: now)
    current.length += min(now - lastStepAt, counted + FailureDetector.maxLateness)
    current.sinceWitness? += counted
    current.sinceAddressResponded? += counted
    // After a long time alone, the kernel needs up to a second to find its neighbors again.
    if current.isSettled, current.sinceWitness == nil { isKnown = false }
    var actions = Actions(pingsHolder: true)
    if current.length >= Self.step * 2 {
      actions.seeksWitness = !current.isSettled || current.sinceWitness == nil
      actions.probes = now >= current.nextProbeAt
      if actions.probes { current.nextProbeAt = now + .milliseconds(current.isSettled ? 500 : 50) }
    }
    if isKnown, detector.isSuspected, current.sinceAddressResponded != nil, !current.hasCheckedPort {
      (actions.checksPort, current.hasCheckedPort) = (true, true)
    }
    silence = current
    return actions
  }

  mutating func heardHolder(_ condition: BalancerStatus.Condition, at now: Duration) {
    lastHeardAt = now
    isLeaving = condition == .leaving
    unfitSince = condition == .notServing ? unfitSince ?? now : nil
    endSilence(at: now)
  }

  /// Records a response of a peer or the store. `heardHolderAt` is when that peer last heard the holder.
  mutating func heardWitness(heardHolderAt: Duration? = nil, at now: Duration) {
    guard let current = silence else { return }
    if let heardHolderAt, heardHolderAt > current.since { return endSilence(at: now) }
    guard current.sinceWitness == nil else { return }
    silence?.sinceWitness = .zero
    silence?.nextProbeAt = now
  }

  mutating func addressResponded() { silence?.sinceAddressResponded = .zero }

  mutating func portRefused() { silence?.isPortClosed = true }

  /// Records a response of the store while this standby has a ready API server.
  mutating func provedFit(at now: Duration) {
    guard let fitness, now - fitness.upperBound <= Self.maxFitnessGap else { return fitness = now...now }
    self.fitness = fitness.lowerBound...now
  }

  var verdict: Verdict? {
    if isLeaving { return .leaving }
    // Balancers that lose the store or the API servers together notice that, and their return, at different times.
    if let unfitSince, let fitness, let lastHeardAt,
      min(fitness.upperBound, lastHeardAt) >= max(unfitSince, fitness.lowerBound) + Self.unfitTime
    {
      return .unfit
    }
    guard detector.isSuspected, !mayReturn, let silence, let witnessed = silence.sinceWitness else {
      return nil
    }
    if isKnown {
      let isStalled = silence.sinceAddressResponded != nil && witnessed < stallTime
      return witnessed >= Self.step * 3 && !isStalled ? .silent : nil
    }
    guard witnessed >= Self.probeTime.first,
      silence.sinceAddressResponded.map({ $0 >= Self.probeTime.later }) ?? true
    else { return nil }
    return holder == nil ? .vacant : .silent
  }

  private mutating func endSilence(at now: Duration) {
    detector.recordResponse(at: now)
    isKnown = true
    silence = nil
  }
}
