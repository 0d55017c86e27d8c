/// Decides how long a heartbeat waits for one webhook that fails open.
///
/// Upstream waits for the whole timeout. The loss of the webhook's node then makes all kubelets look dead, and holds up
/// the controllers that would replace its pod. Here a heartbeat waits for a webhook that shows signs of life, and
/// passes one that is *silent*, which means that it has outlasted a wait and has not responded since.
///
/// For example, a webhook begins to take 6 s. It completes a new connection, so the first heartbeat waits 4 s, and then
/// passes. That call goes on, and its response makes later heartbeats wait 12 s. If the webhook then dies, one round of
/// heartbeats waits that long, and all later ones 0.4 s.
struct HeartbeatTimeout: Sendable {
  struct Wait: Equatable {
    var atLeast: Duration
    /// It applies if the webhook's server has completed a new connection by `atLeast`.
    var ifConnectable: Duration

    /// When to open that connection. A webhook that is as fast as usual is spared it.
    var checkAfter: Duration { max(atLeast - .milliseconds(800), atLeast / 5) }
  }

  /// A mutating and a validating webhook together still let a standby take a Lease of 2 s within 3 s.
  private static let whileSilent = Duration.milliseconds(400)
  /// Less than the 1.8 s after which a leader suspends its work.
  private static let withoutSignOfLife = Duration.seconds(1)
  /// A handler may hang while its server still connects. Two such webhooks must fit into upstream's renew deadline.
  private static let withoutResponse = Duration.seconds(4)
  private static let halfLife = Duration.seconds(60)

  private var isSilent = false
  private var lastResponseAt = Duration.zero
  private var longest = (latency: Duration.zero, seenAt: Duration.zero)
  private var lastKeptAt: Duration?

  func wait(at now: Duration) -> Wait {
    if isSilent { return Wait(atLeast: Self.whileSilent, ifConnectable: Self.whileSilent) }
    let usual = longestLatency(at: now) * 2
    return Wait(atLeast: max(usual, Self.withoutSignOfLife), ifConnectable: max(usual, Self.withoutResponse))
  }

  /// A call that fails does not count, because waiting for it would enforce nothing.
  mutating func recordResponse(after latency: Duration, at now: Duration) {
    (isSilent, lastResponseAt) = (false, now)
    if latency >= longestLatency(at: now) { longest = (latency, now) }
  }

  /// A response to another call since then shows that only one connection or one replica has failed.
  mutating func recordSilence(since start: Duration) {
    if lastResponseAt <= start { isSilent = true }
  }

  /// Whether a call goes on after its heartbeat has passed. One in a second does, however many nodes there are.
  mutating func keepsCall(at now: Duration) -> Bool {
    if let lastKeptAt, now - lastKeptAt < .seconds(1) { return false }
    lastKeptAt = now
    return true
  }

  private func longestLatency(at now: Duration) -> Duration {
    longest.latency / (1 << min(max(Int((now - longest.seenAt) / Self.halfLife), 0), 30))
  }
}
