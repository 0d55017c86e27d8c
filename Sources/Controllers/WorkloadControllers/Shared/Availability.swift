internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Judges pods by a workload's `minReadySeconds` at one moment.
struct Availability {
  let minReadySeconds: Int
  let now: Timestamp

  func holds(for pod: Pod) -> Bool { pod.isAvailable(minReadySeconds: minReadySeconds, at: now) }

  /// The time until the next of these pods becomes available. No event tells of that.
  func nextChange(among pods: [Pod]) -> Duration? {
    guard minReadySeconds > 0 else { return nil }
    return pods.compactMap(\.readySince).map { Duration.seconds(minReadySeconds) - now.elapsed(since: $0) }
      .filter { $0 > .zero }.min()
  }
}

extension ObjectView {
  /// Sorts objects from the oldest to the newest, and by name within a second.
  var ageOrder: (Int64, String) { (metadata.creationTimestamp?.seconds ?? .max, name) }
}
