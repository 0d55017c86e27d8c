internal import Timing

/// Decides when to ping a group of equivalent servers, and gives a `PeerVerdict` on each.
///
/// All are pinged in one round, and one that does not respond is pinged again at each step, so that lost packets
/// are not taken for silence. A server *fails* if it is suspected, or has called itself unfit for a second, while
/// another is healthy. That witness shows that the fault is not the client's own, and that it has somewhere to go.
/// Suppose that the client's link is cut, or that all servers are paused. Then all are suspected, and none fails.
/// When they come back one by one, the first is no witness until it has been healthy for half a second.
///
/// A server that has failed is at least avoided until it has been healthy for half a second. Every step to a harsher
/// verdict needs a witness.
///
/// While all are healthy, a client whose rounds are at most half a timeout apart is *idle*: it wakes only for the next
/// round, and need not read the responses before. If one is missing then, the other half of the timeout has two pings
/// in each step. So a server is suspected at the same time, and after as many pings.
///
/// Invariant: two verdicts in a row on one server differ, and the first is not `.use`.
package struct PeerLiveness: Sendable {
  package struct Settings: Sendable, Hashable {
    package var bounds = FailureDetector.Bounds()
    /// Whether the client is one of a few that others depend on. It pings twice as often, and ignores the pace.
    package var isUrgent = false

    /// Makes an urgent client ping only as often as the others do in a small cluster, unless a server is unfit.
    package var savesPings = false
    /// False for a client that knows by other means that a fault is not its own.
    package var needsWitness = true

    package init(isUrgent: Bool = false) { self.isUrgent = isUrgent }
  }

  package enum Output: Hashable {
    case ping(Int)
    case verdict(Int, PeerVerdict)
  }

  private struct Peer {
    var detector: FailureDetector
    var lastPingAt: Duration?
    var healthySince: Duration?
    /// The first and the last of the responses in a row that called it unfit.
    var unfit: (first: Duration, last: Duration)?
    var lastUnfitAt: Duration?
    var pace = Duration.zero
    var verdict = PeerVerdict.use
    /// The pings that were left out while the client was idle.
    var owedPings = 0

    func isHealthy(at now: Duration) -> Bool {
      detector.isPunctual && healthySince.map { $0 + ServerTimes.settling <= now } ?? false
    }
  }

  /// For a server that has never responded, such as etcd or kube-apiserver.
  private static let discoveryInterval = Duration.seconds(1)

  private let settings: Settings
  /// This client's factor for a slow pace. Without it, many clients that learn the pace together would ping in bursts.
  private let jitter: Double
  private var peers: [Peer]
  private var lastTickAt = Duration.zero
  private var nextRoundAt = Duration.zero
  /// When the last silence or pause ended. It counts for all servers, since one may share this client's machine.
  private var returnedAt: Duration?
  /// The servers that have responded, and are not suspected. Unlike a verdict, this needs no witness.
  package private(set) var responding: Set<Int> = []
  /// Whether responses may wait until just before the next tick.
  private(set) var isIdle = false

  package init(count: Int, settings: Settings, jitter: Double = 1) {
    self.settings = settings
    self.jitter = jitter
    peers = Array(repeating: Peer(detector: FailureDetector(bounds: settings.bounds)), count: count)
  }

  /// Changes the group. Each server of the new one is given by its former index, or nil if it is new.
  package mutating func regroup(as formerIndexes: [Int?]) {
    let unknown = Peer(detector: FailureDetector(bounds: settings.bounds))
    peers = formerIndexes.map { index in index.map { peers[$0] } ?? unknown }
    responding = Set(formerIndexes.indices.filter { formerIndexes[$0].map(responding.contains) == true })
  }

  /// When `tick` is due.
  package var deadline: Duration {
    !isIdle && peers.contains(where: \.detector.isWaiting) ? lastTickAt + FailureDetector.step : nextRoundAt
  }

  func hasFailed(_ index: Int) -> Bool { peers[index].verdict != .use }
  package func verdict(_ index: Int) -> PeerVerdict { peers[index].verdict }
  package func detector(_ index: Int) -> FailureDetector { peers[index].detector }

  func longestHealth(at now: Duration) -> Duration {
    now - (peers.filter(\.detector.isPunctual).compactMap(\.healthySince).min() ?? now)
  }

  /// How long a server must be unfit before it drains. Nil stands for one beside the group.
  func drainDelay(of server: Int?, at now: Duration) -> Duration {
    let last = peers.indices.lazy.filter { $0 != server }.compactMap { peers[$0].lastUnfitAt }.max()
    return last.map { now - $0 < ServerTimes.sharedCause.memory } == true
      ? ServerTimes.sharedCause.timeout : ServerTimes.unfit
  }

  package mutating func tick(at now: Duration) -> [Output] {
    if lastTickAt > .zero, now - deadline >= ServerTimes.settling { returnedAt = now }
    let step = isIdle ? nextRoundAt - lastTickAt : FailureDetector.step
    let isRound = now >= nextRoundAt
    if isRound {
      nextRoundAt = interval > PingPace.minimum ? now + interval * jitter : now.nextMultiple(of: interval)
    }
    var outputs: [Output] = []
    for index in peers.indices {
      peers[index].detector.wait(now - lastTickAt, planned: step, at: now)
      if isIdle, peers[index].detector.isWaiting {
        peers[index].owedPings = Int((step / FailureDetector.step).rounded()) - 1
      }
      let peer = peers[index]
      if peer.detector.isSuspected {
        peers[index].healthySince = nil
        responding.remove(index)
      }
      let isDue = peer.detector.isKnown || peer.lastPingAt.map { $0 + Self.discoveryInterval <= now } ?? true
      // Rounds may be a minute apart, and a paused server must be heard before it is cut.
      let isRepeated = peer.detector.isWaiting && now - (peer.lastPingAt ?? now) >= PingPace.minimum / 2
      guard peer.detector.isMeasuringDelay || isRepeated || (isRound && isDue) else { continue }
      peers[index].detector.recordRequest()
      peers[index].lastPingAt = now
      outputs.append(.ping(index))
      guard peer.owedPings > 0 else { continue }
      peers[index].owedPings -= 1
      outputs.append(.ping(index))
    }
    lastTickAt = now
    isIdle = isRound && interval * 2 <= settings.bounds.minimum && peers.allSatisfy { $0.isHealthy(at: now) }
    return outputs + judge(at: now)
  }

  mutating func recordProgress(of index: Int) { peers[index].detector.recordProgress() }

  /// For a response that says nothing but that the server is there.
  package mutating func receiveEcho(from index: Int, at now: Duration) {
    receive(Ping.Response(condition: .fit, pace: .zero), from: index, at: now)
  }

  mutating func receive(_ response: Ping.Response, from index: Int, at now: Duration) {
    responding.insert(index)
    if peers[index].detector.isSuspected { returnedAt = now }
    peers[index].detector.recordResponse(at: now)
    peers[index].owedPings = 0
    if response.condition == .unfit { peers[index].lastUnfitAt = now }
    peers[index].pace = min(response.pace, PingPace.maximum)
    peers[index].healthySince = response.condition == .fit ? peers[index].healthySince ?? now : nil
    peers[index].unfit = response.condition == .unfit ? (peers[index].unfit?.first ?? now, now) : nil
  }

  private var interval: Duration {
    if settings.isUrgent {
      return settings.savesPings && peers.allSatisfy { $0.unfit == nil }
        ? PingPace.minimum : PingPace.minimum / 2
    }
    return peers.reduce(PingPace.minimum) { $1.detector.isSuspected ? $0 : max($0, $1.pace) }
  }

  private mutating func judge(at now: Duration) -> [Output] {
    let hasWitness = !settings.needsWitness || peers.contains { $0.isHealthy(at: now) }
    var outputs: [Output] = []
    for (index, peer) in peers.enumerated() {
      let verdict = peer.isHealthy(at: now) ? .use : self.verdict(on: index, at: now)
      guard verdict < peer.verdict || (verdict > peer.verdict && hasWitness) else { continue }
      peers[index].verdict = verdict
      outputs.append(.verdict(index, verdict))
    }
    return outputs
  }

  /// For a server that is not known to be healthy.
  private func verdict(on index: Int, at now: Duration) -> PeerVerdict {
    let peer = peers[index]
    if peer.detector.isLost { return .cut }
    if let unfit = peer.unfit, unfit.last - unfit.first >= ServerTimes.unfit {
      let mayRecover =
        returnedAt.map { unfit.last - $0 < ServerTimes.cut } == true
        || unfit.last - unfit.first < drainDelay(of: index, at: now)
      return mayRecover && peer.verdict < .drain ? .avoid : .drain
    }
    return peer.detector.isSuspected ? .avoid : min(peer.verdict, .avoid)
  }
}
