import StoreMonitor

/// The failovers that the live view shows, with their causes. Times are Unix milliseconds.
///
/// The members record the steps. A failover that a key has caused counts from its signal, as in `tern failover`.
/// Any other counts from the old leader's last message, which in an idle cluster is up to a heartbeat earlier.
struct FailoverLog {
  struct Row: Equatable {
    enum FirstWrite: Equatable {
      case after(Int64)
      case pending
      /// Nobody was writing, so the time to the next write says nothing of the store.
      case idle
    }

    var cause: String
    var oldLeader: String?
    var newLeader: String?
    var suspected: Int64?
    var elected: Int64?
    var firstWrite: FirstWrite
  }

  private struct Signal {
    var name: String
    var member: String
    var time: Int64
    var isUnderLoad: Bool?
  }

  private static let capacity = 16
  /// With fewer writes a second, the wait for the next one would outweigh the failover.
  private static let busyRate = 100.0
  /// A message that was under way at the signal arrives a little later, and a leader that stops hands over first.
  private static let signalToLastMessage: ClosedRange<Int64> = -1000...1000

  /// Oldest first.
  private(set) var rows: [Row] = []
  private var signals: [Signal] = []
  /// By the new term. It is decided once, because the series forgets.
  private var wasIdle: [UInt64?: Bool] = [:]

  /// - Parameter isUnderLoad: Whether anybody was writing, if the caller knows better than the chart, which lags.
  mutating func record(signal name: String, to member: String, at time: Int64, isUnderLoad: Bool? = nil) {
    signals =
      signals.suffix(Self.capacity) + [
        Signal(name: name, member: member, time: time, isUnderLoad: isUnderLoad)
      ]
  }

  mutating func observe(_ view: StoreView) {
    let failovers = view.failovers.suffix(Self.capacity)
    wasIdle = wasIdle.filter { known in known.key != nil && failovers.contains { $0.term == known.key } }
    rows = []
    for failover in failovers {
      guard let seen = failover.leaderLost ?? failover.suspected ?? failover.elected else { continue }
      let signal = signals.last {
        $0.member == failover.oldLeader && Self.signalToLastMessage.contains(seen - $0.time)
          && $0.time <= failover.suspected ?? failover.elected ?? .max
      }
      let start = signal?.time ?? seen
      let before = view.series.last { $0.time <= start }
      let isIdle =
        wasIdle[failover.term] ?? !(signal?.isUnderLoad ?? (before?.writesPerSecond ?? 0 >= Self.busyRate))
      wasIdle[failover.term] = isIdle
      // The steps come from several members, so one may seem to precede the start.
      func elapsed(_ time: Int64?) -> Int64? { time.map { max(0, $0 - start) } }
      rows.append(
        Row(
          cause: signal?.name ?? (failover.suspected == nil ? "transfer" : "down"),
          oldLeader: failover.oldLeader, newLeader: failover.newLeader,
          suspected: elapsed(failover.suspected), elected: elapsed(failover.elected),
          firstWrite: isIdle ? .idle : elapsed(failover.firstWrite).map { .after($0) } ?? .pending))
    }
  }
}
