import KubeObject
import Testing

@testable import Doctor

@Suite struct UncheckedTests {
  @Test func `what could not be read is a warning with its cause`() {
    var store = StoreFacts(now: Timestamp(seconds: 1), view: .sample)
    store.unread["archive"] = "no response"
    let addons = AddonFacts(master: "one", failure: "no response")

    let warnings = (store.findings + addons.findings).filter { $0.severity == .warning }

    #expect(warnings.map(\.check) == ["archive", "addons"])
    #expect(warnings.allSatisfy { $0.problem == "could not be checked: no response" })
  }
}
