import Testing

@testable import NodeLiveness

@Suite struct NeighborRingTests {
  private static func names(_ count: Int) -> [String] { (0..<count).map { "node-\($0)" } }

  private static func ring(of names: [String]) -> NeighborRing {
    var ring = NeighborRing()
    for name in names { ring.set(name, isMember: true) }
    return ring
  }

  @Test(arguments: [(1, 0), (2, 0), (3, 2), (4, 3), (5, 4), (100, 4)])
  func `a node has up to four neighbors, and is one of theirs`(size: Int, expected: Int) {
    let ring = Self.ring(of: Self.names(size))

    for name in Self.names(size) {
      let neighbors = ring.neighbors(of: name)
      #expect(neighbors.count == expected && !neighbors.contains(name))
      #expect(neighbors.allSatisfy { ring.neighbors(of: $0).contains(name) })
    }
  }

  /// Nodes and controller managers of different releases must agree on it.
  @Test func `the order depends only on the names`() {
    let names = Self.names(20)

    let rings = [Self.ring(of: names), Self.ring(of: names.sorted(by: >) + names)]

    for ring in rings { #expect(ring.neighbors(of: "node-0") == ["node-14", "node-15", "node-3", "node-4"]) }
  }

  @Test func `a node that leaves affects only its neighbors`() {
    let before = Self.ring(of: Self.names(50))
    var after = before

    after.set("node-0", isMember: false)

    let affected = Self.names(50).dropFirst().filter { before.neighbors(of: $0) != after.neighbors(of: $0) }
    #expect(affected.sorted() == before.neighbors(of: "node-0"))
    #expect(after.neighbors(of: "node-0").isEmpty)
  }
}
