import Testing

@testable import Keyspace

@Suite struct RangeTreeTests {
  @Test func `a tree finds exactly the ranges of a key, and keeps its invariants`() throws {
    var (tree, random, most) = (RangeTree(), SeededGenerator(seed: 1), 0)
    // An end of 12 stands for none.
    var ranges: [Int: Range<UInt8>] = [:]
    for _ in 0..<200 {
      let (slot, start) = (random.below(30), UInt8(random.below(10)))
      let range = ranges[slot] ?? start..<min(start + random.oneOf(1, 2, 5), 12)
      let end = range.upperBound < 12 ? [range.upperBound] : nil

      if ranges.removeValue(forKey: slot) == nil {
        ranges[slot] = range
        tree.insert(start: [range.lowerBound], end: end, slot: slot)
      } else {
        tree.remove(start: [range.lowerBound], end: end, slot: slot)
      }

      var found: [Int] = []
      tree.visit(containing: [start]) { found.append($0) }
      let distinct = Set(ranges.values).count
      most = max(most, distinct)
      try #require(found.sorted() == ranges.filter { $0.value.contains(start) }.keys.sorted())
      try #require(
        ends(below: tree.root, of: tree, under: .max)?.count == distinct && tree.nodes.count == most)
      try #require(tree.nodes.count { !$0.start.isEmpty || $0.end != nil || $0.reach != nil } == distinct)
    }
  }

  /// The ends of a subtree's ranges, or nil if a priority or a reach in it is wrong.
  private func ends(below index: Int, of tree: RangeTree, under priority: UInt64) -> [UInt8]? {
    guard index >= 0 else { return [] }
    let node = tree.nodes[index]
    guard node.priority < priority, let left = ends(below: node.left, of: tree, under: node.priority),
      let right = ends(below: node.right, of: tree, under: node.priority)
    else { return nil }
    let all = left + right + (node.end ?? [12])
    return all.max() == (node.reach ?? [12])[0] ? all : nil
  }
}
