/// Recognizes the bursts in which an idle cluster renews its Leases, so that each can become one `Batch`.
///
/// Tern's components renew together on the half second, but their writes arrive over several milliseconds. A *burst*
/// is two or more entries within 10 ms, after 200 ms without any. Suppose that bursts begin at 0, 0.5, 1 and 1.5 s. An
/// entry that arrives at 2 s then waits for others, and one at 1.8 s does not. If it stays alone, as the first write of a
/// sequential client does, four more bursts must pass before another waits.
///
/// All durations are in nanoseconds. Only speed depends on them.
struct Cadence: Sendable {
  private static let period: UInt64 = 500_000_000
  private static let tolerance: UInt64 = 20_000_000
  private static let leastPause: UInt64 = 200_000_000
  private static let burstLength: UInt64 = 10_000_000
  /// Other writes hide a burst now and then.
  private static let longestGap: UInt64 = 2_250_000_000
  private static let steadyBursts = 4

  private var lastRelease = MonotonicTime(nanoseconds: 0)
  /// The arrival of an entry that ended a pause, and has been alone so far.
  private var loneEntry: MonotonicTime?
  private var lastBurst = MonotonicTime(nanoseconds: 0)
  private var bursts = 0

  /// Whether more entries will probably follow the first since the last release, which arrived at this time.
  func expectsBurst(at arrival: MonotonicTime) -> Bool {
    bursts >= Self.steadyBursts && arrival.since(lastRelease) >= Self.leastPause && isOnTime(arrival)
  }

  /// `arrival` is that of the first of the entries.
  mutating func noteRelease(entries: Int, arrival: MonotonicTime, at now: MonotonicTime) {
    defer { lastRelease = now }
    if let start = loneEntry.take(), arrival.since(start) < Self.burstLength { return noteBurst(at: start) }
    guard arrival.since(lastRelease) >= Self.leastPause else { return }
    guard entries == 1 else { return noteBurst(at: arrival) }
    if expectsBurst(at: arrival) { bursts = 0 } else { loneEntry = arrival }
  }

  private mutating func noteBurst(at start: MonotonicTime) {
    if start.since(lastBurst) > Self.longestGap { bursts = 0 }
    if bursts == 0 || isOnTime(start) { (lastBurst, bursts) = (start, bursts + 1) }
  }

  private func isOnTime(_ time: MonotonicTime) -> Bool {
    let gap = time.since(lastBurst)
    return gap <= Self.longestGap && (gap + Self.tolerance) % Self.period <= 2 * Self.tolerance
  }
}
