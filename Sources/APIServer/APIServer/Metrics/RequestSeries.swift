internal import ComponentMetrics
internal import KubeSchema
internal import MetricTypes
internal import Sharding
internal import Synchronization

/// The request metrics of one resource in one version.
///
/// Its handler owns them, so those of a custom resource end with its CRD. A watch that ends later records into
/// an object that no scrape reads, and cannot bring a series back.
final class RequestSeries: Sendable {
  typealias Labels = RequestMetrics.Labels

  struct Finished {
    /// By response code.
    var counts: [Int: UInt64] = [:]
    var durations = Distribution(bounds: RequestSeries.durationBounds)
    /// Upstream's buckets, which begin at 50 ms.
    var sliDurations = Distribution(bounds: Array(RequestSeries.durationBounds.dropFirst(2)))

    fileprivate mutating func record(code: Int, seconds: Double, sliSeconds: Double) {
      counts[code, default: 0] += 1
      durations.record(seconds)
      sliDurations.record(sliSeconds)
    }

    fileprivate func adding(_ other: Finished) -> Finished {
      var sum = self
      sum.counts.merge(other.counts, uniquingKeysWith: +)
      sum.durations.add(other.durations)
      sum.sliDurations.add(other.sliDurations)
      return sum
    }
  }

  struct Tables {
    var finished: [Labels: Finished] = [:]
    /// By response code.
    var terminations: [Labels: [Int: UInt64]] = [:]
    var longRunning: [Labels: Int] = [:]
    /// It is nil until the first watch.
    var watchEvents: (resource: GroupVersionResource, counter: Counter)?
  }

  /// Upstream's buckets of `apiserver_request_duration_seconds`.
  private static let durationBounds = [
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
  ]

  /// Every request counts here, so each thread has a table of its own. A scrape adds them up.
  private let finished = PerThread<[Labels: Finished]>([:])
  /// The other tables, which change seldom.
  private let state = Mutex(Tables())

  var tables: Tables {
    var tables = state.withLock { $0 }
    tables.finished = finished.merged { $0.merge($1) { $0.adding($1) } }
    return tables
  }

  /// Watches, logs, tunnels: what has no time in which it should end.
  func beginsLongRunning(_ labels: Labels) { state.withLock { $0.longRunning[labels, default: 0] += 1 } }

  func endsLongRunning(_ labels: Labels) { state.withLock { $0.longRunning[labels, default: 0] -= 1 } }

  /// The counter of a resource's watch events. A watch keeps it, so that sending takes no lock.
  func watchEvents(of resource: GroupVersionResource) -> Counter {
    state.withLock { state in
      let counter = state.watchEvents?.counter ?? Counter()
      state.watchEvents = (resource, counter)
      return counter
    }
  }

  /// `waited` is the part of `nanoseconds` that was spent in webhooks and in the queues of priority and fairness.
  func finished(_ labels: Labels, code: Int, nanoseconds: UInt64, waited: UInt64 = 0) {
    let (seconds, sliSeconds) = (
      Double(nanoseconds) / 1e9, Double(nanoseconds - min(waited, nanoseconds)) / 1e9
    )
    finished.withOwn {
      $0[labels, default: Finished()].record(code: code, seconds: seconds, sliSeconds: sliSeconds)
    }
  }

  /// The server has refused the request, or cut it off, to protect itself.
  func terminated(_ labels: Labels, code: Int) {
    var labels = labels
    labels.isDryRun = false
    state.withLock { $0.terminations[labels, default: [:]][code, default: 0] += 1 }
  }
}
