/// A set of NUMA nodes, with a bit for each.
struct NUMANodes: OptionSet, Hashable, Sendable {
  let rawValue: UInt64

  var count: Int { rawValue.nonzeroBitCount }
  var ids: [Int] { (0..<64).filter { rawValue >> $0 & 1 == 1 } }

  /// All but the empty one.
  var subsets: [NUMANodes] {
    sequence(first: rawValue) { ($0 &- 1) & rawValue }.prefix { $0 != 0 }.map { NUMANodes(rawValue: $0) }
  }
}

extension NUMANodes {
  /// IDs outside 0 to 63, which a plugin may send, are left out.
  init(ids: some Sequence<some BinaryInteger>) {
    self.init(rawValue: ids.reduce(UInt64(0)) { $0 | UInt64(1) << $1 })
  }
}
