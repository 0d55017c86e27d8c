import EtcdClient
import Testing

@testable import APIServer

@Suite struct StoreOverrideTests {
  private func parse(_ entries: [String]) throws -> [StoreOverride] {
    try StoreOverride.list(parsing: entries, main: Endpoint.list(parsing: "m:1,m:2"))
  }

  @Test("given the same members in any order, then the resources share one store")
  func sharedStore() throws {
    let overrides = try parse([
      "/events#a:1;a:2", "coordination.k8s.io/leases#a:2;a:1", "events.k8s.io/events#a:1;a:2",
      "/pods#m:2;m:1",
    ])

    #expect(overrides.map(\.prefixes) == [["/registry/events", "/registry/leases"]])
    #expect(overrides.map(\.affectsReadiness) == [true])
  }

  @Test("given a store for Events alone, then readiness does not depend on it")
  func events() throws {
    let overrides = try parse(["/events#https://a:1", "/nodes#https://b:1"])

    #expect(overrides.map(\.affectsReadiness) == [false, true])
  }

  @Test(
    "given entries that cannot be honoured, then the error names the cause",
    arguments: [
      (["events#a:1"], "expected GROUP/RESOURCE#URL"), (["/events"], "expected GROUP/RESOURCE#URL"),
      ([""], "expected GROUP/RESOURCE#URL"), (["/events#"], "/events: "),
      (["/leases#a:1"], "did you mean 'coordination.k8s.io/leases'"),
      (["example.com/widgets#a:1"], "not a built-in resource"),
      (["/bindings#a:1"], "not a built-in resource"),
      (["/services#a:1"], "must stay in the main store"),
      (["/events#m:1"], "some members of the store at m:1"),
      (["/events#a:1", "events.k8s.io/events#b:1"], "a second store"),
      (["/events#m:1;m:2", "/events#b:1"], "a second store"),
    ])
  func refusal(entries: [String], cause: String) {
    let problem = #expect(throws: StoreOverride.Problem.self) { try parse(entries) }

    #expect(problem?.description.contains(cause) == true, "\(String(describing: problem))")
  }
}
