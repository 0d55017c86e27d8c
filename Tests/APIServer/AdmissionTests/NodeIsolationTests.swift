import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import Admission

struct NodeIsolationTests {
  private let kubelet = UserInfo(name: "system:node:n1", groups: ["system:nodes"])
  private let cluster: Cluster

  private static let ready = """
    metadata: {annotations: {tern.dev/configured-pod-cidrs: 10.244.2.0/24}},
    spec: {podCIDRs: [10.244.2.0/24]}, status: {conditions: [{type: Ready, status: 'True'}],
    addresses: [{type: InternalIP, address: 192.0.2.2}, {type: InternalIP, address: 172.17.0.1},
    {type: ExternalIP, address: 192.0.2.99}]}
    """

  init() throws {
    var dead = try Self.object(Self.status("192.0.2.3"), "dead")
    dead.set("metadata", "annotations", "tern.dev/configured-pod-cidrs", to: "")
    cluster = try Cluster([
      (.nodes, Self.object(Self.ready, "n2")), (.nodes, dead),
      (resource("networking.k8s.io", "servicecidrs"), Self.object("spec: {cidrs: [10.96.0.0/12]}")),
      (resource("networking.k8s.io", "ipaddresses"), Self.object("", "10.96.0.1")),
    ])
  }

  private static func addresses(of node: JSONValue) -> [String] {
    node.array(at: "status", "addresses").map { $0.string(at: "address") }
  }

  private static func object(_ fields: String, _ name: JSONValue = "n1") throws -> JSONValue {
    var object = try YAML.parse(Array("{\(fields)}".utf8))
    object.set("metadata", "name", to: name)
    return object
  }

  private static func status(_ address: String, type: String = "InternalIP") -> String {
    "status: {addresses: [{type: \(type), address: '\(address)'}]}"
  }

  @Test(arguments: [
    ("metadata: {annotations: {tern.dev/machine-state: removed}}", "tern.dev/machine-state"),
    ("metadata: {annotations: {tern.dev/restart-request: a}}", "tern.dev/restart-request"),
    ("metadata: {annotations: {tern.dev/power-request: a}}", "tern.dev/power-request"),
    ("metadata: {annotations: {tern.dev/shutdown: a}}", "tern.dev/shutdown"),
    ("metadata: {annotations: {tern.dev/fencing-request: a}}", "tern.dev/fencing-request"),
    ("metadata: {labels: {tern.dev/simulated: 'true'}}", "tern.dev/simulated"),
    ("metadata: {labels: {tern.dev/silent: 'true'}}", "tern.dev/silent"),
    ("metadata: {finalizers: [example.com/stay]}", "finalizers"),
    ("metadata: {ownerReferences: [{name: a}]}", "ownerReferences"),
    ("spec: {podCIDRs: [0.0.0.0/1]}", "podCIDRs"),
    ("metadata: {annotations: {alpha.kubernetes.io/provided-node-ip: 127.0.0.1}}", "cannot reach"),
    (status("::ffff:127.0.0.1"), "cannot reach"), (status("169.254.0.7", type: "Hostname"), "cannot reach"),
  ])
  func `a node can keep what only others may write`(fields: String, reason: String) async throws {
    let (bare, node) = try (Self.object(""), Self.object(fields))

    #expect(await cluster.refusal(node, .nodes, by: kubelet).contains(reason))
    #expect(await cluster.refusal(node, .nodes, old: bare, by: kubelet).contains(reason))
    #expect(await cluster.refusal(node, .nodes, old: bare) == "")
    #expect(await cluster.refusal(node, .nodes, old: node, by: kubelet) == "")
  }

  @Test(arguments: ["", "metadata: {labels: {tern.dev/silent: 'false'}}"])
  func `a node cannot remove or change the label that calls it silent`(fields: String) async throws {
    let (old, new) = try (Self.object("metadata: {labels: {tern.dev/silent: 'true'}}"), Self.object(fields))

    for subresource in ["", "status"] {
      let refusal = await cluster.refusal(new, .nodes, old: old, subresource: subresource, by: kubelet)
      #expect(refusal.hasSuffix("modify the label tern.dev/silent"))
    }
    #expect(await cluster.refusal(new, .nodes, old: old) == "")
  }

  @Test func `a node can cordon itself, but not uncordon itself`() async throws {
    let (open, cordoned) = try (Self.object(""), Self.object("spec: {unschedulable: true}"))

    #expect(await cluster.refusal(cordoned, .nodes, old: open, by: kubelet) == "")
    #expect(await cluster.refusal(open, .nodes, old: cordoned, by: kubelet).hasSuffix("uncordon itself"))
  }

  @Test(arguments: [
    ("10.244.2.7", false), ("10.96.0.9", false), ("192.0.2.3", true),
    ("192.0.2.99", true), ("172.17.0.1", true),
  ])
  func `a node can move only to an address that is free, and its status is stored anyway`(
    address: String, isAllowed: Bool
  ) async throws {
    var (old, new) = try (Self.object(Self.status("192.0.2.1")), Self.object(Self.status(address)))
    old.set("status", "conditions", to: [["type": "Ready", "status": "False"]])
    new.set("status", "conditions", to: [["type": "Ready", "status": "True"]])

    let stored = try await cluster.write(new, .nodes, old: old, subresource: "status", by: kubelet)

    #expect(Self.addresses(of: stored) == [isAllowed ? address : "192.0.2.1"])
    #expect(stored.holds("Ready"))
  }

  @Test(arguments: [
    ("192.0.2.2", false), ("10.244.2.7", false), ("10.96.0.1", false), ("192.0.2.3", true),
    ("10.100.0.5", true),
  ])
  func `a new node registers without an address that is in use`(address: String, isAllowed: Bool) async throws
  {
    let stored = try await cluster.write(Self.object(Self.status(address)), .nodes, by: kubelet)

    #expect(Self.addresses(of: stored) == (isAllowed ? [address] : []))
  }

  @Test(arguments: ["", status("2001:db8::5"), status("192.0.2.99", type: "ExternalIP")])
  func `a replacement in the range of Services gets its address once that is free`(other: String) async throws
  {
    let (waiting, node) = try (Self.object(other), Self.object(Self.status("10.100.0.5")))
    var holder = try Self.object(Self.status("10.100.0.5"), "n3")
    var stored: [Bool] = []

    for ready: JSONValue in ["True", "Unknown"] {
      holder.set("status", "conditions", to: [["type": "Ready", "status": ready]])
      cluster.objects.put(.nodes, holder)
      let result = try await cluster.write(node, .nodes, old: waiting, subresource: "status", by: kubelet)
      stored.append(Self.addresses(of: result).contains("10.100.0.5"))
    }

    #expect(stored == [false, true])
  }

  @Test func `a node that waits for the address of another gives up its own, so that two can swap`()
    async throws
  {
    var (old, new) = try (Self.object(Self.status("192.0.2.1")), Self.object(Self.status("192.0.2.2")))
    old.set("status", "conditions", to: [["type": "Ready", "status": "False"]])
    new.set("status", "conditions", to: [["type": "Ready", "status": "True"]])

    let waiting = try await cluster.write(new, .nodes, old: old, subresource: "status", by: kubelet)
    cluster.objects.put(.nodes, try Self.object(Self.status("192.0.2.1"), "n2"))
    let moved = try await cluster.write(new, .nodes, old: waiting, subresource: "status", by: kubelet)

    #expect(Self.addresses(of: waiting).isEmpty && waiting.holds("Ready"))
    #expect(Self.addresses(of: moved) == ["192.0.2.2"])
  }

  @Test func `a node that has cleared its addresses gets no loopback or cluster IP`() async throws {
    let (bare, loopback) = try (Self.object(""), Self.object(Self.status("127.0.0.1")))
    let entries = ["10.96.0.1", "10.96.0.9", "192.0.2.1"].map { "{type: InternalIP, address: \($0)}" }
    let greedy = try Self.object("status: {addresses: [\(entries.joined(separator: ", "))]}")

    let refusal = await cluster.refusal(loopback, .nodes, old: bare, subresource: "status", by: kubelet)
    let stored = try await cluster.write(greedy, .nodes, old: bare, subresource: "status", by: kubelet)

    #expect(refusal.contains("cannot reach"))
    #expect(Self.addresses(of: stored) == ["192.0.2.1"])
  }

  private struct GatedReader: ObjectReader {
    let gate: AsyncStream<Void>

    func object(
      _ resource: GroupResource, namespace: String, name: String, isNewest: Bool
    ) async throws(APIStatus) -> JSONValue? { nil }

    func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue] {
      for await _ in gate {}
      return []
    }
  }

  @Test func `requests before the sync share the load that is under way`() async {
    let (gate, opener) = AsyncStream<Void>.makeStream()
    let (nodes, reader) = (NodeAddresses(), GatedReader(gate: gate))

    let (first, second) = (nodes.load(from: reader), nodes.load(from: reader))
    opener.finish()
    _ = await first.value

    #expect(first == second)
    #expect(nodes.load(from: reader) != first)
  }

  @Test func `only the disputed one of several addresses is left out, with a warning`() async throws {
    let node = try Self.object(
      "status: {addresses: [{address: 192.0.2.2}, {address: 192.0.2.1}, {address: n1}]}")
    let notes = RequestNotes()

    let stored = try await RequestNotes.$current.withValue(notes) {
      try await cluster.write(node, .nodes, by: kubelet)
    }

    #expect(Self.addresses(of: stored) == ["192.0.2.1", "n1"])
    #expect(notes.warnings.map { $0.contains(#"192.0.2.2, which belongs to node "n2""#) } == [true])
  }

  @Test func `a cloud provider is not given another node's address`() async throws {
    let bare = try Self.object("")
    let node = try Self.object("metadata: {annotations: {alpha.kubernetes.io/provided-node-ip: 192.0.2.2}}")

    #expect(await cluster.refusal(node, .nodes, by: kubelet).contains("belongs to node"))
    #expect(await cluster.refusal(node, .nodes, old: bare, by: kubelet).contains("belongs to node"))
    let stored = try await cluster.write(node, .nodes, old: bare, subresource: "status", by: kubelet)
    #expect(stored.annotations.count == 0)
  }

  @Test func `a synced index is used in place of the Nodes, and follows them`() async throws {
    let nodes = NodeAddresses()
    let cluster = Cluster(nodes: nodes)
    let replacement = try Self.object(Self.status("192.0.2.2"))
    var (holder, stored) = (try Self.object(Self.ready, "n2"), [[String]]())
    nodes.markSynced()

    let original = holder
    holder.set("metadata", "labels", "tern.dev/simulated", to: "true")
    for state in [original, nil, original, holder, try Self.object(Self.status("192.0.2.2"), "n2")] {
      nodes.update("n2", state)
      stored.append(Self.addresses(of: try await cluster.write(replacement, .nodes, by: kubelet)))
    }

    #expect(stored == [[], ["192.0.2.2"], [], ["192.0.2.2"], ["192.0.2.2"]])
  }

  private func report(podIPs: [String]) async throws -> JSONValue {
    let old = pod("web", ["nodeName": "n1"])
    var new = old
    new.set("status", "phase", to: "Running")
    new.set("status", "podIP", to: .string(podIPs[0]))
    new.set("status", "podIPs", to: .array(podIPs.map { ["ip": .string($0)] }))
    return try await cluster.write(new, .pods, old: old, subresource: "status", by: kubelet)
  }

  private func isStored(podIP: String) async -> Bool {
    (try? await report(podIPs: [podIP]))?.string(at: "status", "podIP") == podIP
  }

  @Test(arguments: [(["192.0.2.2"], [String]()), (["192.0.2.2", "2001:db8::1"], ["2001:db8::1"])])
  func `a pod's status is stored without a disputed address`(reported: [String], kept: [String]) async throws
  {
    let stored = try await report(podIPs: reported)

    #expect(stored.string(at: "status", "phase") == "Running")
    #expect(stored.string(at: "status", "podIP") == (kept.first ?? ""))
    #expect(stored.array(at: "status", "podIPs").map { $0.string(at: "ip") } == kept)
  }

  @Test(arguments: [
    ("127.0.0.1", false), ("fe80::1", false), ("10.244.2.7", false), ("192.0.2.2", false),
    ("::ffff:192.0.2.2", false), ("10.96.0.1", false), ("10.244.1.7", true), ("10.100.0.5", true),
    ("192.0.2.3", true),
  ])
  func `a pod IP must not lead somewhere else`(address: String, isAllowed: Bool) async {
    #expect(await isStored(podIP: address) == isAllowed)
  }

  @Test func `a pod on the host's network has an address that its Node has`() async throws {
    cluster.objects.put(.nodes, try Self.object(Self.status("192.0.2.2")))

    #expect(await isStored(podIP: "192.0.2.2"))
  }

  @Test func `with another CNI plugin, one node cannot reserve its pod range`() async throws {
    for name: JSONValue in ["dead", "n3"] { cluster.objects.put(.nodes, try Self.object("", name)) }

    #expect(await isStored(podIP: "10.244.2.7"))
  }
}
