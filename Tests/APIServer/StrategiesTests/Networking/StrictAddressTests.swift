import KubeObject
import Testing

@Suite struct StrictAddressTests {
  private let policy = WriteFixture("NetworkPolicy", group: "networking.k8s.io")

  private func blocks(_ cidrs: String...) -> String {
    "spec: {ingress: [{from: [\(cidrs.map { "{ipBlock: {cidr: '\($0)'}}" }.joined(separator: ", "))]}]}"
  }

  @Test(arguments: [
    ("192.0.2.0/24", nil), ("2001:DB8::/64", nil), ("0.0.0.0/0", nil),
    ("192.0.2.1/24", "must not have bits set beyond the prefix length"),
    ("192.0.02.0/24", "must not have leading 0s in IP or prefix length"),
    ("192.0.2.0/024", "must not have leading 0s in IP or prefix length"),
    ("::ffff:192.0.2.0/120", "must not have an IPv4-mapped IPv6 address"),
    ("192.0.2.0", "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"),
  ])
  func `a CIDR is unambiguous`(cidr: String, problem: String?) throws {
    #expect(try policy.create(blocks(cidr)).errors.first?.detail == problem)
  }

  @Test(arguments: [
    ("192.0.2.1", nil), ("2001:db8:0::1", nil), ("192.0.2.001", "must not have leading 0s"),
    ("::ffff:192.0.2.1", "must not be an IPv4-mapped IPv6 address"),
  ])
  func `an address is unambiguous in every kind`(ip: String, problem: String?) throws {
    let pod = "containers: [{name: c, image: i}]"
    let outcomes = [
      try WriteFixture("Service").create("spec: {ports: [{port: 80}], externalIPs: ['\(ip)']}"),
      try WriteFixture("Endpoints").create("subsets: [{addresses: [{ip: '\(ip)'}]}]"),
      try WriteFixture("Pod").create("spec: {\(pod), hostAliases: [{ip: '\(ip)'}]}"),
      try WriteFixture("Pod").create("spec: {\(pod), dnsConfig: {nameservers: ['\(ip)']}}"),
      try WriteFixture("Pod").update("spec: {\(pod)}", "status: {podIP: '\(ip)'}", subresource: "status"),
    ]
    for outcome in outcomes { #expect(outcome.errors.first?.detail == problem) }
  }

  @Test func `an IPv6 endpoint is canonical`() throws {
    let outcome = try WriteFixture("EndpointSlice", group: "discovery.k8s.io")
      .create("addressType: IPv6, endpoints: [{addresses: ['2001:db8:0::1']}]")

    #expect(outcome.errors.map(\.detail) == [#"must be in canonical form ("2001:db8::1")"#])
  }

  @Test func `a stored invalid value may stay and move, with a warning, but no other may join it`() throws {
    let moved = try policy.update(blocks("192.0.2.1/24"), blocks("10.0.0.0/8", "192.0.2.1/24"))
    let joined = try policy.update(blocks("192.0.2.1/24"), blocks("192.0.2.1/24", "192.0.2.2/24"))

    #expect(moved.causes == [])
    #expect(
      moved.warnings == [
        #"spec.ingress[0].from[1].ipBlock.cidr: CIDR value "192.0.2.1/24" is ambiguous in this context "#
          + #"(should be "192.0.2.0/24" or "192.0.2.1/32"?)"#
      ])
    #expect(joined.causes == ["spec.ingress[0].from[1].ipBlock.cidr Invalid"])
  }
}
