internal import KubeObject
internal import Kubelet

/// Turns counters of CPU time into rates.
struct CPURates: Sendable {
  /// Over a shorter time, a rate is mostly noise.
  private static let shortestWindowSeconds = 1.0

  private var bases: [String: ResourceUsage.CPU] = [:]

  /// Without a sample before, the rate is the mean since `start`.
  mutating func complete(_ sample: ResourceUsage.CPU?, key: String, start: Timestamp?) -> ResourceUsage.CPU? {
    guard var sample else { return nil }
    let base = bases[key] ?? start.map { ResourceUsage.CPU(time: $0, usageNanoseconds: 0) }
    if let base, sample.usageNanoseconds >= base.usageNanoseconds, sample.time >= base.time {
      let seconds =
        Double(sample.time.seconds - base.time.seconds) + Double(
          sample.time.nanoseconds - base.time.nanoseconds) / 1e9
      guard seconds >= Self.shortestWindowSeconds else {
        sample.nanocores = base.nanocores
        return sample
      }
      sample.nanocores = Int(
        exactly: (Double(sample.usageNanoseconds - base.usageNanoseconds) / seconds).rounded())
    }
    bases[key] = sample
    return sample
  }

  mutating func keep(only keys: Set<String>) { bases = bases.filter { keys.contains($0.key) } }
}
