/// A member's own recent hashes, chosen so that its reports overlap with those of its peers at any write rate.
package struct HashHistory: Sendable {
  /// Every member ends an applied batch at each multiple of this index.
  package static let stride: UInt64 = 512
  /// Ends of batches overlap in a quiet cluster, and the sparsest samples at 250,000 writes between reports.
  private static let strides = [1, stride, 32 * stride]
  private static let depth = 16

  /// One series for each of `strides`, and a last one for content hashes. Oldest first.
  private var series = [[(point: HashPoint, hash: UInt64)]](repeating: [], count: strides.count + 1)

  package init() {}

  package mutating func record(_ hash: UInt64, at point: HashPoint) {
    var level = Self.strides.count
    if case .applied(let index) = point { level = Self.strides.lastIndex { index % $0 == 0 } ?? 0 }
    if series[level].count == Self.depth { series[level].removeFirst() }
    series[level].append((point, hash))
  }

  package var hashes: [HashPoint: UInt64] {
    Dictionary(series.joined().map { ($0.point, $0.hash) }) { _, newer in newer }
  }
}
