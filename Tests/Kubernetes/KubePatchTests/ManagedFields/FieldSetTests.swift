import KubeObject
import Testing

@testable import KubePatch

@Suite("Sets of fields")
struct FieldSetTests {
  /// Returns a `fieldsV1` with the paths that the bits select, its keys out of order.
  private func tree(_ bits: Int) -> JSONValue {
    let paths = [["i:0"], ["v:1"], ["f:b", "k:{}"], ["f:b", "."], ["f:b", "f:a", "f:c"], ["f:a"]]
    var tree: JSONValue = [:]
    for (bit, path) in paths.enumerated() where bits >> bit & 1 == 1 {
      switch path.count {
      case 1: tree.set(path[0], to: [:])
      case 2: tree.set(path[0], path[1], to: [:])
      default: tree.set(path[0], path[1], path[2], to: [:])
      }
    }
    return tree
  }

  @Test func `operations on sets agree with those on bits`() {
    let sets = (0..<64).map { FieldSet(json: tree($0)) }
    let trees = sets.map { $0.json.object ?? JSONObject() }
    var wrong: [String] = []
    for one in sets.indices {
      for other in sets.indices {
        let (left, right) = (sets[one], sets[other])
        let isRight =
          left.union(right) == sets[one | other] && left.intersection(right) == sets[one & other]
          && left.difference(right) == sets[one & ~other] && (left == right) == (one == other)
          && left.meets(trees[other]) == (one & other != 0)
          && left.isContained(in: trees[other]) == (one & ~other == 0)
        if !isRight { wrong.append("\(one), \(other)") }
      }
    }
    #expect(wrong.isEmpty)
  }

  @Test func `fields come first, then keys, values and indices`() {
    #expect(
      FieldSet(json: tree(63)).json.text
        == #"{"f:a":{},"f:b":{".":{},"f:a":{"f:c":{}},"k:{}":{}},"v:1":{},"i:0":{}}"#)
  }

  @Test func `a node goes with the last field below it`() {
    #expect(FieldSet(json: tree(0b110000)).without("a", in: "b") == FieldSet(json: tree(0b100000)))
  }

  @Test(arguments: [
    (#"{"a":1}"#, #"{"a":{"b":1}}"#, "+.a.b ~.a"),
    (#"{"a":{"b":1}}"#, #"{"a":[1]}"#, "~.a -.a.b"),
    (#"{"a":{"b":1}}"#, #"{"a":null}"#, "-.a.b"),
    (#"{"a":null,"b":null}"#, #"{"a":1,"b":{}}"#, "~.a ~.b"),
    (#"{"a":{"b":{}}}"#, #"{"c":null}"#, "+.c -.a -.a.b"),
    (#"{"metadata":{"uid":1}}"#, #"{"metadata":{"a":{"uid":1}}}"#, "+.metadata.a +.metadata.a.uid"),
    (#"{"a":{"metadata":{"uid":1}}}"#, #"{"a":{"metadata":{}},"uid":1}"#, "+.uid -.a.metadata.uid"),
  ])
  func `a comparison follows changes of type, and ignores only the object's own metadata`(
    old: String, new: String, expected: String
  ) throws {
    let comparison = FieldComparison(
      try JSONValue.parse(Array(old.utf8)), try JSONValue.parse(Array(new.utf8)), FreeSchema(),
      ignoredMetadata: ["uid"])
    let sets = [("+", comparison.added), ("~", comparison.modified), ("-", comparison.removed)]
    let changes = sets.flatMap { sign, set in set.paths.map { sign + $0.map(\.shown).joined() } }
    #expect(changes.joined(separator: " ") == expected)
  }

  @Test(arguments: [3, 16, 17, 40])
  func `the first of a repeated element counts, in short lists and in indexed ones`(count: Int) {
    var children = FieldChildren()
    for number in 0..<2 * count { children.add(.index(number % count), .integer(Int64(number))) }
    #expect((0...count).map { children[.index($0)]?.int } == Array(0..<count) + [nil])
  }
}
