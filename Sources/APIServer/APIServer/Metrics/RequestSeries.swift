internal import KubeSchema
internal import Metrics
internal import NIOConcurrencyHelpers

/// The request metrics of one resource in one version.
///
/// Its handler owns them, so those of a custom resource end with its CRD. A watch that ends later records into
/// an object that no scrape reads, and cannot bring a series back.
final class RequestSeries: Sendable {
  typealias Labels = RequestMetrics.Labels

  struct Finished {
    /// By response code.
    var counts: [Int: UInt64] = [:]
    let durations = Histogram(boundsInNanoseconds: RequestSeries.durationBounds)
    /// Upstream's buckets, which begin at 50 ms.
    let sliDurations = Histogram(boundsInNanoseconds: Array(RequestSeries.durationBounds.dropFirst(2)))

    fileprivate mutating func count(_ code: Int) -> (all: Histogram, sli: Histogram) {
      counts[code, default: 0] += 1
      return (durations, sliDurations)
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
    5, 25, 50, 100, 200, 400, 600, 800, 1000, 1250, 1500, 2000, 3000, 4000, 5000, 6000, 8000, 10_000, 15_000,
    20_000, 30_000, 45_000, 60_000,
  ].map { (milliseconds: UInt64) in milliseconds * 1_000_000 }

  /// Guards the tables. A scrape copies them, and reads the histograms without the lock. `PriorityLevel` says
  /// why it is not a `Mutex`.
  private let state = NIOLockedValueBox(Tables())

  var tables: Tables { state.withLockedValue { $0 } }

  /// Watches, logs, tunnels: what has no time in which it should end.
  func beginsLongRunning(_ labels: Labels) {
    state.withLockedValue { $0.longRunning[labels, default: 0] += 1 }
  }

  func endsLongRunning(_ labels: Labels) {
    state.withLockedValue { $0.longRunning[labels, default: 0] -= 1 }
  }

  /// The counter of a resource's watch events. A watch keeps it, so that sending takes no lock.
  func watchEvents(of resource: GroupVersionResource) -> Counter {
    state.withLockedValue { state in
      let counter = state.watchEvents?.counter ?? Counter()
      state.watchEvents = (resource, counter)
      return counter
    }
  }

  /// `waited` is the part of `nanoseconds` that was spent in webhooks and in the queues of priority and fairness.
  func finished(_ labels: Labels, code: Int, nanoseconds: UInt64, waited: UInt64 = 0) {
    let durations = state.withLockedValue { $0.finished[labels, default: Finished()].count(code) }
    durations.all.record(nanoseconds: nanoseconds)
    durations.sli.record(nanoseconds: nanoseconds - min(waited, nanoseconds))
  }

  /// The server has refused the request, or cut it off, to protect itself.
  func terminated(_ labels: Labels, code: Int) {
    var labels = labels
    labels.isDryRun = false
    state.withLockedValue { $0.terminations[labels, default: [:]][code, default: 0] += 1 }
  }
}
