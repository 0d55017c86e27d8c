import KubeObject
import Testing

@Suite struct NodeFeatureTests {
  @Test(arguments: [
    ("A, B/sub1", []), ("B, A", ["[1] Invalid"]), ("A, A", ["[1] Duplicate"]), ("a", ["[0] Invalid"]),
    ("A/1", ["[0] Invalid"]),
  ])
  func `declared features are a sorted set of names`(features: String, expected: [String]) throws {
    let outcome = try WriteFixture("Node").create("status: {declaredFeatures: [\(features)]}")

    #expect(outcome.causes == expected.map { "status.declaredFeatures" + $0 })
  }
}
