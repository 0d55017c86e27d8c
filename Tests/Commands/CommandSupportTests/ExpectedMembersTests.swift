import StoreConfiguration
import Testing

@testable import CommandSupport

@Suite struct ExpectedMembersTests {
  private static let example = [
    "a": ["http://127.0.0.1:2380"], "b": ["http://127.0.0.1:22380"], "c": ["http://127.0.0.1:32380"],
  ]

  @Test(
    arguments: [
      (example, true, true),
      (example.filter { $0.key != "c" }, true, true),
      ([:], true, true),
      (["a": ["http://10.0.0.1:2380"], "b": ["http://10.0.0.2:2380"]], true, false),
      (["default": ["http://127.0.0.1:2380"]], false, false),
    ] as [([String: [String]], Bool, Bool)])
  func `a file needs one of its names, and the built-in example its peer URLs too`(
    listed: [String: [String]], matchesFile: Bool, matchesExample: Bool
  ) throws {
    let members = try ClusterConfiguration.parse(ClusterConfiguration.exampleText).members

    #expect(ExpectedMembers(members: members, areFromFile: true).match(listed) == matchesFile)
    #expect(ExpectedMembers(members: members, areFromFile: false).match(listed) == matchesExample)
  }
}
