import EtcdClient
import StoreConfiguration
import Testing

@testable import CommandSupport
@testable import StoreAdministration

@Suite struct ExpectedMembersTests {
  private static let example = [
    "a": ["http://127.0.0.1:2380"], "b": ["http://127.0.0.1:22380"], "c": ["https://127.0.0.1:32380"],
  ]

  private func matches(_ listed: [String: [String]], product: StoreIdentity.Product = .tern) throws -> Bool {
    let members = try ClusterConfiguration.parse(ClusterConfiguration.exampleText).members
    let store = StoreIdentity(
      endpoint: Endpoint(host: "127.0.0.1", port: 2379), product: product, memberURLs: listed)
    return ExpectedMembers(members: members, isVerified: false).match(store)
  }

  @Test(
    arguments: [
      (example, true),
      (["a": ["http://127.0.0.1:2380"], "d": ["http://10.0.0.4:2380"], "e": ["http://10.0.0.5:2380"]], true),
      (example.merging(["c": ["http://10.0.0.3:2380"]]) { $1 }, true),
      (["a": ["http://127.0.0.1:1", "http://127.0.0.1:2379"]], true),
      (["a": ["http://127.0.0.1:2379"], "b": ["http://127.0.0.1:2"], "c": ["http://127.0.0.1:3"]], false),
      (["default": ["http://127.0.0.1:2380"]], false),
    ] as [([String: [String]], Bool)])
  func `most of the members that both name must have one of their addresses`(
    listed: [String: [String]], isExpected: Bool
  ) throws {
    #expect(try matches(listed) == isExpected)
  }

  @Test func `only Tern may list nobody`() throws {
    #expect(try matches([:]) && !matches([:], product: .etcd))
  }
}
