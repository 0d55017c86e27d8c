import KubeObject
import MachineState
import Testing

@testable import Doctor

@Suite struct AddressFactsTests {
  private static let old = IPAddress("10.0.0.21")!
  private static let new = IPAddress("10.0.0.51")!
  private var facts = AddressFacts(configuration: .init(kind: .node, name: "n1", address: old), local: [old])

  @Test mutating func `a machine with another address is told to move, and one without any is not`() {
    #expect(facts.findings.isEmpty)

    facts.local = [Self.new]
    #expect(facts.findings.map(\.command) == ["tern move"] && !facts.findings[0].remedy.contains("reset"))

    facts.local = [IPAddress("127.0.0.1")!]
    #expect(facts.findings.map(\.command) == [nil])
  }

  @Test mutating func `a machine that may be a clone gets no command to take its original's place`() {
    (facts.local, facts.isOnOtherHardware) = ([Self.new], true)

    #expect(facts.findings.map(\.command) == [nil] && facts.findings[0].remedy.contains("tern reset"))
  }

  @Test mutating func `only a master is told to move to the address that its cloud lists as internal`() {
    facts.configuration.arguments[.node] = ["--cloud-provider=external"]
    facts.local = [Self.old, Self.new]
    facts.registered = [Self.new]
    #expect(facts.findings.isEmpty)

    facts.configuration.kind = .master

    #expect(facts.findings.first?.remedy.hasSuffix("tern move --node-ip 10.0.0.51") == true)
  }

  @Test mutating func `a node that has lost its masters, or whose Node has another address, has an error`() {
    facts.registered = [Self.new]
    #expect(facts.findings.map(\.severity) == [.error])

    (facts.registered, facts.hasLostMasters) = (nil, true)
    #expect(facts.findings.map(\.command) == ["tern move"])
  }
}
