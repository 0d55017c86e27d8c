/// Measures how long the clients of one probe go without success after a fault. Times are of a monotonic clock.
///
/// The gap runs from the start of the fault until each client has had a success that began after the fault was
/// complete. For example, signals are sent from 100 to 102 ms. A write from 101 to 104 may have passed before
/// them, and does not count. If one client then writes from 110 to 250, and another from 300 to 310, the gap
/// is 210 ms. The slowest client decides, because the fastest is one that the fault has not touched.
struct GapMeter: Sendable {
  private var hasSucceeded: [Bool]
  private var recoveries: [Duration?]
  private var faultStart: Duration?
  private var faultEnd: Duration?
  /// The attempts that have ended since the fault began, and those of them that failed.
  private(set) var requests = 0
  private(set) var failures = 0
  /// Also from before the fault.
  private(set) var lastError: String?

  init(clients: Int) {
    precondition(clients > 0, "a probe has a client")
    hasSucceeded = Array(repeating: false, count: clients)
    recoveries = Array(repeating: nil, count: clients)
  }

  /// Whether each client has had a success.
  var isWorking: Bool { !hasSucceeded.contains(false) }

  /// Whether the fault is complete, and a client has yet to recover.
  var isInGap: Bool { faultEnd != nil && gap == nil }

  /// Nil until each client has recovered.
  var gap: Duration? {
    guard let faultStart, !recoveries.contains(nil) else { return nil }
    return recoveries.compactMap { $0 }.max().map { $0 - faultStart }
  }

  mutating func faultBegan(at now: Duration) { faultStart = now }
  mutating func faultCompleted(at now: Duration) { faultEnd = now }

  mutating func succeeded(client: Int, began: Duration, at now: Duration) {
    hasSucceeded[client] = true
    if faultStart != nil { requests += 1 }
    if let faultEnd, began >= faultEnd, recoveries[client] == nil { recoveries[client] = now }
  }

  mutating func failed(_ error: String) {
    lastError = error
    guard faultStart != nil else { return }
    requests += 1
    failures += 1
  }
}
