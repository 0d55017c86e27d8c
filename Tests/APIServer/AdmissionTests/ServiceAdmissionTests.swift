import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import Admission

struct ServiceAdmissionTests {
  private let cluster: Cluster
  private let slices = resource("discovery.k8s.io", "endpointslices")

  init() throws {
    let servers = try Self.object(
      "subsets: [{addresses: [{ip: 192.0.2.11}], ports: [{port: 6443}]}]", "kubernetes", in: "default")
    cluster = Cluster([(.endpoints, servers), (.namespaces, ["metadata": ["name": "default"]])])
  }

  private static func object(_ fields: String, _ name: JSONValue = "web", in namespace: JSONValue = "team")
    throws -> JSONValue
  {
    var object = try YAML.parse(Array("{\(fields)}".utf8))
    object.set("metadata", "name", to: name)
    object.set("metadata", "namespace", to: namespace)
    return object
  }

  private static func status(_ address: String, port: Int, more: String = "") -> String {
    "spec: {ports: [{port: \(port)}]}, status: {loadBalancer: {ingress: [{ip: \(address)}]}, \(more)}"
  }

  private static let held =
    "conditions: [{type: tern.dev/AddressHeld, status: 'True', message: Held by node a}]"

  @Test(arguments: [
    ("spec: {externalIPs: [192.0.2.11], ports: [{port: 80}, {port: 2379}]}", "the port 2379 of 192.0.2.11"),
    ("spec: {externalIPs: ['::ffff:192.0.2.11'], ports: [{port: 6443}]}", "the port 6443 of 192.0.2.11"),
    ("spec: {clusterIPs: [192.0.2.11]}", "the address 192.0.2.11"),
    ("spec: {healthCheckNodePort: 6443}", "the node port 6443"),
    (status("192.0.2.11", port: 2380), "the port 2380 of 192.0.2.11"),
    (status("192.0.2.11", port: 80, more: held), "the address 192.0.2.11"),
  ])
  func `a Service cannot take a master's ports, but one that has them stays writable`(
    fields: String, claim: String
  ) async throws {
    let (bare, service) = try (Self.object(""), Self.object(fields))

    #expect(await cluster.refusal(service, .services).contains("\(claim) belongs to the control plane"))
    #expect(await cluster.refusal(service, .services, old: bare).contains(claim))
    #expect(await cluster.refusal(service, .services, old: service) == "")
    #expect(await cluster.refusal(bare, .services, old: service) == "")
  }

  @Test(arguments: [
    "spec: {externalIPs: [192.0.2.11], ports: [{port: 443}]}",
    "spec: {externalIPs: [192.0.2.12], ports: [{port: 2379}]}", status("192.0.2.11", port: 80),
    status("192.0.2.12", port: 6443, more: held),
  ])
  func `other ports of a master, and the same ports elsewhere, are free`(fields: String) async throws {
    #expect(await cluster.refusal(try Self.object(fields), .services) == "")
  }

  @Test func `the API's one address is reserved too`() async throws {
    let endpoint = ControlPlaneEndpoint(address: try #require(IPAddress("192.0.2.10")), port: 8443)
    let plugin = ControlPlaneAddresses(reader: cluster.objects, endpoint: endpoint)
    func isRefused(_ fields: String) async throws -> Bool {
      let service = try Self.object(fields)
      let request = try Cluster.request(.create, .services, service, old: nil, by: UserInfo(name: "ann"))
      return await cluster.refusal { () async throws(APIStatus) in try await plugin.validate(service, request)
      } != ""
    }

    #expect(try await isRefused("spec: {externalIPs: [192.0.2.10], ports: [{port: 8443}]}"))
    #expect(try await isRefused(Self.status("192.0.2.10", port: 80, more: Self.held)))
    #expect(try await !isRefused("spec: {externalIPs: [192.0.2.10], ports: [{port: 443}]}"))
  }

  @Test func `DenyServiceExternalIPs lets a Service keep or drop external IPs, and gain none`() async throws {
    let denying = Cluster(enabling: [.denyServiceExternalIPs])
    let one = try Self.object("spec: {externalIPs: [192.0.2.1]}")
    let two = try Self.object("spec: {externalIPs: [192.0.2.2, 192.0.2.1]}")

    #expect(await denying.refusal(one, .services).hasSuffix("external IPs is denied by admission control"))
    #expect(await denying.refusal(two, .services, old: one).hasPrefix("403"))
    #expect(await denying.refusal(one, .services, old: two) == "")
    #expect(await denying.refusal(try Self.object(""), .services) == "")
  }

  @Test func `the Service kubernetes and its endpoints need a right in all namespaces`() async throws {
    let own = try Self.object("", "kubernetes", in: "default")
    let slice = try Self.object("metadata: {labels: {kubernetes.io/service-name: kubernetes}}", in: "default")
    let other = try Self.object("", in: "default")
    let administrator = UserInfo(name: "root", groups: ["system:masters"])

    for (object, resource) in [(own, .services), (own, .endpoints), (own, slices), (slice, slices)] {
      #expect(await cluster.refusal(object, resource).hasSuffix("in all namespaces"))
      #expect(await cluster.refusal(object, resource, old: object, by: administrator) == "")
      #expect(
        await cluster.refusal { () async throws(APIStatus) in try await cluster.delete(object, resource) }
          != "")
      #expect(await cluster.refusal(other, resource) == "")
    }
    #expect(await cluster.refusal(other, slices, old: slice).hasPrefix("403"))
    #expect(await cluster.refusal(try Self.object("", "kubernetes"), .services) == "")
  }
}
