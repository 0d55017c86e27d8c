import KubeObject
import Testing
import WebhookClient

@Suite struct EndpointResolverTests {
  private let service: JSONValue = [
    "metadata": ["name": "s"], "spec": ["ipFamilies": ["IPv4"], "ports": [["name": "web", "port": 443]]],
  ]

  private func slice(
    _ address: JSONValue, family: JSONValue = "IPv4", ready: JSONValue = true, owner: JSONValue = "s",
    portName: JSONValue = "web"
  ) -> JSONValue {
    [
      "metadata": ["labels": ["kubernetes.io/service-name": owner]], "addressType": family,
      "ports": [["name": portName, "port": 8443]],
      "endpoints": [["addresses": [address], "conditions": ["ready": ready]]],
    ]
  }

  private func addresses(of service: JSONValue, port: Int = 443, _ slices: JSONValue...) throws -> [String] {
    try EndpointResolver.addresses(of: service, port: port, slices: slices).map { "\($0.host) \($0.port)" }
  }

  @Test func `only ready endpoints of the Service's port count, and unknown readiness is ready`() throws {
    let found = try addresses(
      of: service, slice("10.0.0.1"), slice("10.0.0.2", ready: .null), slice("10.0.0.3", ready: false),
      slice("10.0.0.4", owner: "other"), slice("10.0.0.5", portName: "metrics"))
    #expect(found == ["10.0.0.1 8443", "10.0.0.2 8443"])
  }

  @Test func `the second IP family is used only if the first has no ready endpoint`() throws {
    let second = slice("fd00::1", family: "IPv6")
    #expect(try addresses(of: service, second, slice("10.0.0.1")) == ["10.0.0.1 8443"])
    #expect(try addresses(of: service, second, slice("10.0.0.1", ready: false)) == ["fd00::1 8443"])
  }

  @Test func `only an external name takes a port that the Service does not list`() throws {
    let external: JSONValue = ["spec": ["type": "ExternalName", "externalName": "a.example"]]
    #expect(try addresses(of: external, port: 80) == ["a.example 80"])
    let error = #expect(throws: WebhookError.self) { try addresses(of: service, port: 80) }
    #expect(error?.message == #"no service port 80 found for service "s""#)
  }
}
