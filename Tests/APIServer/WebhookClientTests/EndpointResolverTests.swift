import KubeAccess
import KubeObject
import KubeSchema
import Testing
import WebhookClient

/// A Node's name says whether it is `healthy`, `missing` or `unreadable`, or else is the value of its label.
private struct FixedReader: ObjectReader {
  var service: JSONValue
  var slices: [JSONValue]

  func object(_ resource: GroupResource, namespace: String, name: String, isNewest: Bool)
    async throws(APIStatus) -> JSONValue?
  {
    guard resource.resource == "nodes" else { return service }
    guard name != "unreadable" else { throw .serviceUnavailable("the cache is not ready") }
    guard name != "missing" else { return .none }
    var node: JSONValue = ["metadata": ["name": .string(name)]]
    if name != "healthy" { node.set("metadata", "labels", "tern.dev/silent", to: .string(name)) }
    return node
  }

  func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue] { slices }
}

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

  /// Returns the hosts that are chosen among 10.0.0.1 and so on, which are ready on these nodes.
  private func chosenHosts(on nodes: String...) async throws -> Set<String> {
    let slices = nodes.enumerated().map { index, node -> JSONValue in
      let address = JSONValue.string("10.0.0.\(index + 1)")
      var placed = slice(address)
      placed.set("endpoints", to: [["addresses": [address], "nodeName": .string(node)]])
      return placed
    }
    let resolver = EndpointResolver(reader: FixedReader(service: service, slices: slices))
    var hosts: Set<String> = []
    for _ in 0..<64 {
      hosts.insert(try await resolver.resolve(ServiceReference(namespace: "n", name: "s")).host)
    }
    return hosts
  }

  @Test(arguments: ["healthy", "missing", "unreadable"])
  func `endpoints on silent nodes are passed over before the slices say so`(other: String) async throws {
    let hosts = try await chosenHosts(on: "avoided", other, "lost")
    #expect(hosts == ["10.0.0.2"])
  }

  @Test(arguments: ["healthy", "lost"])
  func `all endpoints are used if none is better`(node: String) async throws {
    let hosts = try await chosenHosts(on: node, node)
    #expect(hosts == ["10.0.0.1", "10.0.0.2"])
  }

  @Test func `only an external name takes a port that the Service does not list`() throws {
    let external: JSONValue = ["spec": ["type": "ExternalName", "externalName": "a.example"]]
    #expect(try addresses(of: external, port: 80) == ["a.example 80"])
    let error = #expect(throws: WebhookError.self) { try addresses(of: service, port: 80) }
    #expect(error?.message == #"no service port 80 found for service "s""#)
  }
}
