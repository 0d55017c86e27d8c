import Testing

@testable import MachineMaintenance

@Suite struct HostPortRulesTests {
  private static let shared = """
    *nat
    :CNI-HOSTPORT-DNAT - [0:0]
    :CNI-HOSTPORT-MASQ - [0:0]
    -A PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT
    -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER

    """

  private static func jump(of network: String) -> String {
    #"CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \"\#(network)\" id: \"1\"" -j CNI-DN-\#(network)"#
  }

  @Test func `the shared chains go with the last network that uses them`() {
    let removal = HostPortRules.removal(from: Self.shared + "-A " + Self.jump(of: "tern"))

    #expect(
      removal?.split(separator: "\n").map(String.init) == [
        "*nat", "-D PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT",
        "-D " + Self.jump(of: "tern"),
        "-F CNI-DN-tern", "-F CNI-HOSTPORT-DNAT", "-F CNI-HOSTPORT-MASQ", "-X CNI-DN-tern",
        "-X CNI-HOSTPORT-DNAT", "-X CNI-HOSTPORT-MASQ", "COMMIT",
      ])
  }

  @Test func `the rules of other networks stay`() {
    let others = Self.shared + "-A " + Self.jump(of: "tern2") + "\n"

    #expect(HostPortRules.removal(from: others) == nil)
    #expect(
      HostPortRules.removal(from: others + "-A " + Self.jump(of: "tern"))
        == "*nat\n-D \(Self.jump(of: "tern"))\n-F CNI-DN-tern\n-X CNI-DN-tern\nCOMMIT\n")
  }
}
