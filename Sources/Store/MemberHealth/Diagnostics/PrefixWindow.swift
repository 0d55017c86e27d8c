/// Estimates the busiest key prefixes from samples of the newest revisions, so that writes need not be counted as
/// they happen. Times are nanoseconds on a monotonic clock.
package struct PrefixWindow: Sendable {
  /// How long a sample counts.
  package static let span: UInt64 = 10_000_000_000
  /// The least time between two samples.
  package static let interval: UInt64 = 400_000_000
  /// The most revisions in a sample.
  package static let sampleSize: Int64 = 128

  /// A read of the keyspace that the window asks for.
  package struct Read: Hashable, Sendable {
    package let revisions: ClosedRange<Int64>
    /// The time since the previous sample, and the writes in it, which this one stands for.
    fileprivate let period: Range<UInt64>
    fileprivate let writes: UInt64
  }

  private struct Sample {
    var period: Range<UInt64>
    var writes: UInt64 = 0
    var prefixes: [MemberDiagnostics.Prefix] = []
  }

  private var samples: [Sample] = []
  private var previous: (time: UInt64, revision: Int64)?
  private var isReading = false

  package init() {}

  /// Returns the read that is due, if any. No other is due until `finish` has been called for it.
  package mutating func nextRead(revision: Int64, at now: UInt64) -> Read? {
    samples.removeAll { $0.period.upperBound + Self.span < now }
    guard !isReading else { return nil }
    guard let start = previous, now <= start.time + Self.span else {
      previous = (now, revision)
      return nil
    }
    guard now >= start.time + Self.interval else { return nil }
    previous = (now, revision)
    guard revision > start.revision else {
      samples.append(Sample(period: start.time..<now))
      return nil
    }
    isReading = true
    return Read(
      revisions: max(start.revision, revision - Self.sampleSize) + 1...revision, period: start.time..<now,
      writes: UInt64(revision - start.revision))
  }

  /// Takes the prefixes that each revision changed. A read may have ended early, or have failed and found none.
  package mutating func finish(_ read: Read, revisions: [Set<[UInt8]>]) {
    isReading = false
    guard !revisions.isEmpty else { return }
    var counts: [[UInt8]: UInt64] = [:]
    for prefix in revisions.joined() { counts[prefix, default: 0] += 1 }
    let estimates = counts.mapValues { $0 * read.writes / UInt64(revisions.count) }
    samples.append(
      Sample(period: read.period, writes: read.writes, prefixes: Self.busiest(estimates, limit: 32)))
  }

  package var activity: MemberDiagnostics.Activity {
    var activity = MemberDiagnostics.Activity()
    var counts: [[UInt8]: UInt64] = [:]
    for sample in samples {
      activity.nanoseconds += sample.period.upperBound - sample.period.lowerBound
      activity.writes += sample.writes
      for prefix in sample.prefixes { counts[prefix.key, default: 0] += prefix.writes }
    }
    activity.prefixes = Self.busiest(counts, limit: MemberDiagnostics.maxRows)
    return activity
  }

  /// Returns the first two directories of a key, such as `/registry/pods/`. For a key without a directory it
  /// returns what precedes the first digit, so that numbered keys count together.
  package static func prefix(of key: [UInt8]) -> [UInt8] {
    let head = key.prefix(MemberDiagnostics.maxKeyBytes)
    let slashes = head.indices.dropFirst().filter { head[$0] == UInt8(ascii: "/") }
    if let end = slashes.prefix(2).last { return Array(head[...end]) }
    return Array(head.prefix { !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
  }

  private static func busiest(_ counts: [[UInt8]: UInt64], limit: Int) -> [MemberDiagnostics.Prefix] {
    counts.sorted { $0.value != $1.value ? $0.value > $1.value : $0.key.lexicographicallyPrecedes($1.key) }
      .prefix(limit).map { MemberDiagnostics.Prefix(key: $0.key, writes: $0.value) }
  }
}
