/// How many requests may be under way, so that a burst costs bounded memory. Requests above it are refused,
/// and their clients try again. (Fair queues for each kind of client come later.)
final class MaxInFlight: Sendable {
  private let limits: [Int]
  private let metrics: RequestMetrics

  init(readOnly: Int, mutating: Int, metrics: RequestMetrics) {
    limits = [readOnly, mutating]
    self.metrics = metrics
  }

  func enter(_ kind: RequestMetrics.Kind) -> Bool {
    if metrics.begins(kind) <= limits[kind.rawValue] { return true }
    metrics.ends(kind)
    return false
  }

  func leave(_ kind: RequestMetrics.Kind) { metrics.ends(kind) }
}
