import MemberHealth

/// The rate and the latency of writes over time, from the members' cumulative counts.
struct WriteSeries: Sendable {
  static let capacity = 240

  private(set) var points: [StoreView.Point] = []
  /// The time of the last samples, unless a gap has followed them.
  private var previous: Int64?
  /// Every member counts the same revisions, so the rate goes on through a failover. This outlasts a gap, because
  /// members that restart apply their logs again.
  private var counted: (revision: UInt64, term: UInt64) = (0, 0)
  /// The members that the last samples are from, if none of them was the leader.
  private var followers: Set<UInt64> = []
  private var histograms: [UInt64: (startTime: UInt64, buckets: [MemberDiagnostics.Bucket])] = [:]

  /// Adds a point for the samples that have come since the last call, if they are not the first.
  mutating func add(_ samples: [MemberSample], at now: Int64) {
    let latencies = takeLatencies(samples)
    guard let newest = samples.max(by: { ($0.revision, $0.time) < ($1.revision, $1.time) }) else { return }
    let leader = samples.filter { $0.role == .leader }.max { $0.term < $1.term }
    // What those followers lagged behind was not written since.
    let reached = samples.filter { followers.contains($0.id) }.map(\.revision).max() ?? newest.revision
    let writes = Double(reached - min(reached, counted.revision))
    followers = leader == nil ? Set(samples.map(\.id)) : []
    // Followers and new leaders may lag, but any other leader with a lower revision means a restored cluster.
    let isEstablished = leader.map { $0.term <= counted.term } ?? false
    if newest.revision >= counted.revision || isEstablished { counted = (newest.revision, newest.term) }
    guard let start = exchange(&previous, with: newest.time), newest.time > start else { return }
    append(
      StoreView.Point(
        time: now, writesPerSecond: writes * 1000 / Double(newest.time - start),
        p50Milliseconds: Self.quantile(0.5, of: latencies),
        p99Milliseconds: Self.quantile(0.99, of: latencies)))
  }

  /// Adds a point for a time at which no member responds.
  mutating func addGap(at now: Int64) {
    previous = nil
    append(StoreView.Point(time: now))
  }

  /// Keeps the points, but does not compare the next counts with earlier ones.
  mutating func forgetCounts() {
    previous = nil
    counted = (0, 0)
    histograms = [:]
  }

  mutating func forgetMembers(except ids: Set<UInt64>) {
    histograms = histograms.filter { ids.contains($0.key) }
  }

  private mutating func append(_ point: StoreView.Point) {
    points.append(point)
    if points.count > Self.capacity { points.removeFirst() }
  }

  /// Returns the cumulative counts of the calls that are new in these samples, by bound.
  private mutating func takeLatencies(_ samples: [MemberSample]) -> [UInt64: Double] {
    var counts: [UInt64: Double] = [:]
    for sample in samples.sorted(by: { $0.time < $1.time }) {
      guard let report = sample.report,
        let before = histograms.updateValue((report.startTime, report.writeLatency), forKey: sample.id)
      else { continue }
      // A member counts from zero after a restart.
      let known = before.startTime == report.startTime ? before.buckets : []
      for (index, bucket) in report.writeLatency.enumerated() {
        let old = index < known.count ? known[index].count : 0
        counts[bucket.bound, default: 0] += Double(bucket.count - min(bucket.count, old))
      }
    }
    return counts
  }

  /// Interpolates within a bucket, as Prometheus's `histogram_quantile` does. The result is in milliseconds.
  private static func quantile(_ quantile: Double, of counts: [UInt64: Double]) -> Double? {
    guard let total = counts[.max], total > 0 else { return nil }
    let rank = quantile * total
    var below = (bound: 0.0, count: 0.0)
    for (bound, count) in counts.sorted(by: { $0.key < $1.key }) where bound != .max {
      let milliseconds = Double(bound) / 1e6
      if count >= rank {
        return below.bound + (milliseconds - below.bound) * (rank - below.count) / (count - below.count)
      }
      below = (milliseconds, count)
    }
    return below.bound
  }
}
