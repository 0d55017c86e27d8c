import ControllerRuntime
import KubeObject
import KubeTypes
import PKI
import Testing

@testable import CoreControllers

@Suite struct KubeletServingApproverTests {
  private static let servers = """
    - items:
      - metadata:
          labels: {kubernetes.io/hostname: 10.0.0.1}
          annotations: {tern.dev/serving-names: "api.example,*.lb.example,10.0.0.100"}
    - subsets: [{addresses: [{ip: 10.0.0.2}]}]
    """

  private func node(_ name: String, _ addresses: [String]) -> Node {
    Node.with { node in
      node.metadata.name = name
      node.status.addresses = addresses.map { address in .with { $0.address = address } }
    }
  }

  private func csr(name: String, dns: String? = nil, address: String, user: String? = nil) throws
    -> CertificateSigningRequest
  {
    let request = try CertificateRequest.make(
      subject: DistinguishedName(commonName: "system:node:" + name, organizations: ["system:nodes"]),
      alternativeNames: AlternativeNames(
        dns: [dns ?? name], addresses: [try #require(IPAddress(address)).bytes]),
      key: .generateP256())
    return CertificateSigningRequest.with {
      ($0.metadata.name, $0.spec.request) = ("csr", Base64Data(text: request.pem))
      ($0.spec.signerName, $0.spec.usages) = (
        "kubernetes.io/kubelet-serving", ["digital signature", "server auth"]
      )
      ($0.spec.username, $0.spec.groups) = (user ?? "system:node:" + name, ["system:nodes"])
    }
  }

  /// Returns "approved", the Event's message, or nil if the request is ignored. The node claims `address` in its status.
  private func verdict(
    name: String = "a", dns: String? = nil, address: String = "10.0.0.5", isListed: Bool = true,
    user: String? = nil
  ) throws -> String? {
    let csr = try csr(name: name, dns: dns, address: address, user: user)
    let approver = KubeletServingApprover()
    var cache = Cache(for: approver)
    cache.put(csr)
    cache.put(node(name, [isListed ? address : "10.0.0.99", dns ?? name]))
    cache.put(node("b", ["10.0.0.6", "B.example"]))
    cache.put(ServiceCIDR.with { ($0.metadata.name, $0.spec.cidrs) = ("kubernetes", ["10.96.0.0/12"]) })
    let context = ReconcileContext(cache: cache, now: Timestamp(seconds: 1))
    guard let step = approver.reconcile(csr.queueKey, in: context).step else { return nil }
    let responses = try YAML.parse(Array(Self.servers.utf8)).array ?? []
    let plan = approver.resume(csr.queueKey, at: step, responses: responses.map { .success($0) }, in: context)
    return plan.requests.first?.subresource == "approval" ? "approved" : plan.events.first?.message
  }

  @Test func `a node gets its own name and address`() throws { #expect(try verdict() == "approved") }

  @Test func `a request by somebody else is ignored`() throws {
    #expect(try verdict(user: "system:node:b") == nil)
  }

  @Test func `an address must be in the Node, and a name be the node's`() throws {
    #expect(try verdict(isListed: false)?.contains("is not an address of node a") == true)
    #expect(try verdict(dns: "other.example")?.contains("is not the name of node a") == true)
  }

  @Test(arguments: [
    ("10.0.0.6", "node b"), ("::ffff:10.0.0.6", "node b"), ("10.0.0.1", "API server"),
    ("10.0.0.2", "API server"),
    ("10.0.0.100", "API server"), ("10.96.0.1", "reserved"), ("127.0.0.1", "reserved"),
  ])
  func `a node does not get another's address by listing it`(address: String, reason: String) throws {
    #expect(try verdict(address: address)?.contains(reason) == true)
  }

  @Test(arguments: [
    ("b.example", "node b"), ("api.example", "API server"), ("x.lb.example", "API server"),
    ("kubernetes", "reserved"),
    ("hook.dev.svc", "reserved"), ("localhost", "reserved"), ("10.0.0.77", "reserved"),
  ])
  func `a node does not get another's name by taking it`(name: String, reason: String) throws {
    #expect(try verdict(name: name)?.contains(reason) == true)
  }

  @Test func `a change of a node queues only the requests that it concerns`() throws {
    let request = try csr(name: "a", address: "10.0.0.5")
    let watches = Watches(of: KubeletServingApprover())
    var cache = Cache(for: KubeletServingApprover())
    cache.put(request)

    let changes = [
      cache.put(node("b", ["10.0.0.6"])), cache.put(node("a", ["10.0.0.7"])),
      cache.put(node("b", ["10.0.0.5"])),
      cache.remove(node("b", [])),
    ]

    let own = [request.queueKey]
    #expect(changes.map { watches.keys(for: $0, in: cache) } == [[], own, own, own])
  }
}
