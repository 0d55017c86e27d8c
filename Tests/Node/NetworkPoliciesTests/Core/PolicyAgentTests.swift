import ControllerRuntime
import KubeObject
import NFTables
import Testing

@testable import NetworkPolicies

private let fromClients =
  "podSelector: {matchLabels: {app: web}}, ingress: [{from: [{podSelector: {matchLabels: {app: client}}}]}]"

/// The local pod web, at 10.0.1.2, admits the remote pod client, at 10.0.2.3.
func guardedServer(limits: PeerIndex.Limits = PeerIndex.Limits()) throws -> PolicyHarness {
  var harness = try PolicyHarness(limits: limits)
  try harness.addPod("web", 2, labels: "app: web")
  try harness.addPod("client", 3, labels: "app: client", isLocal: false)
  try harness.addPolicy("web", fromClients)
  harness.settle()
  return harness
}

@Suite struct PolicyAgentTests {
  @Test func `without policies there is no table and no watch of pods`() throws {
    var harness = try guardedServer()

    harness.set("networkpolicies", ObjectKey(namespace: "a", name: "web"), to: nil)
    harness.settle()

    #expect(!harness.kernel.isLoaded)
    #expect(harness.watched == ["networkpolicies/?", "nodes/?"])
    #expect(harness.reports == ["enforced"])
  }

  @Test func `only the peers of local pods are watched`() throws {
    var harness = try guardedServer()

    try harness.addPolicy("far", in: "b", "podSelector: {}, ingress: [{from: [{namespaceSelector: {}}]}]")
    harness.settle()

    #expect(harness.watched.filter { $0.hasPrefix("pods") } == ["pods/?", "pods/a?app=client"])
    #expect(harness.updates.count == 1)
  }

  @Test func `a change of a peer's label changes only its elements`() throws {
    var harness = try guardedServer()
    #expect(harness.allows("10.0.2.3", "10.0.1.2"))

    try harness.addPod("client", 3, isLocal: false)
    harness.settle()

    #expect(!harness.allows("10.0.2.3", "10.0.1.2"))
    #expect(harness.updates.last?.script == nil)
    #expect(harness.updates.last?.filter.removed.map(\.text).sorted() == ["10.0.2.3", "fd00:2::3"])
  }

  @Test func `a pod's chain is there before its sandbox`() throws {
    var harness = try guardedServer()
    try harness.addPolicy("db", "podSelector: {matchLabels: {app: db}}, ingress: [{ports: [{port: 5432}]}]")
    try harness.addPod("db", 4, labels: "app: db")
    let attachment = harness.attachments.removeLast()
    harness.settle()
    #expect(!harness.kernel.isBound(ip("10.0.1.4"), to: "vethdb"))

    harness.attachments.append(attachment)
    harness.settle()

    #expect(harness.updates.last?.script == nil)
    #expect(harness.kernel.isBound(ip("10.0.1.4"), to: "vethdb"))
    #expect(harness.allows("10.0.2.3", "10.0.1.4", "tcp", 5432) && !harness.allows("10.0.2.3", "10.0.1.4"))
  }

  @Test func `a reused address takes nothing from its last holder`() throws {
    var harness = try guardedServer()
    try harness.addPod("old", 4, labels: "app: client")
    harness.settle()
    #expect(harness.allows("10.0.1.4", "10.0.1.2"))

    try harness.addPod("new", 4)
    harness.settle()

    #expect(!harness.allows("10.0.1.4", "10.0.1.2"))
    #expect(harness.kernel.isBound(ip("10.0.1.4"), to: "vethnew"))
    #expect(!harness.kernel.isBound(ip("10.0.1.4"), to: "vethold"))
  }

  @Test func `a sandbox without its pod is closed only where policies exist`() throws {
    var harness = try guardedServer()

    harness.attachments += [
      PodAttachment(
        pod: ObjectKey(namespace: "a", name: "web"), uid: "other", port: "veth7", addresses: [ip("10.0.1.7")]),
      PodAttachment(
        pod: ObjectKey(namespace: "b", name: "static"), uid: "u", port: "veth8", addresses: [ip("10.0.1.8")]),
    ]
    harness.settle()

    #expect(!harness.allows("10.0.1.7", "192.0.2.1") && !harness.allows("10.0.2.3", "10.0.1.7"))
    #expect(harness.allows("10.0.1.8", "192.0.2.1") && harness.allows("10.0.2.3", "10.0.1.8"))
  }

  @Test(arguments: ["networkpolicies", "nodes", "pods", "namespaces", "services"])
  func `a new process keeps the tables until it knows everything`(silent: String) throws {
    var harness = try guardedServer()

    harness.silent = [silent]
    harness.restart()
    harness.settle()
    #expect(harness.updates.count == 1 && harness.kernel.isLoaded)
    harness.silent = []
    harness.settle()

    #expect(harness.updates.count == 2 && harness.allows("10.0.2.3", "10.0.1.2"))
  }

  @Test func `a running pod that the runtime has no record of is named in the log`() throws {
    var harness = try guardedServer()
    let fields = "spec: {nodeName: node}, status: {podIPs: [{ip: 10.0.1.9}]}"
    harness.put("pods", try yaml("{metadata: {namespace: a, name: lost}, \(fields)}"))

    harness.restart()
    harness.settle()

    #expect(harness.warnings.count == 1 && harness.warnings[0].contains("1 pods, such as a/lost"))
  }

  @Test func `a refused watch of peers shows on the Node`() throws {
    var harness = try guardedServer()
    harness.silent = ["pods"]
    try harness.addPolicy("all", "podSelector: {}, ingress: [{from: [{namespaceSelector: {}}]}]")
    harness.settle()

    harness.forbid()
    harness.settle()

    #expect(harness.reports == ["enforced", .null])
  }

  @Test func `a refusal after an outage shows on the Node, and the outage does not`() throws {
    var harness = try guardedServer()
    harness.send(.disconnected(.serviceUnavailable("down")), to: "nodes", "networkpolicies")
    harness.settle()
    #expect(harness.reports == ["enforced"])

    harness.send(.connected, to: "nodes")
    harness.settle(steps: 1)
    #expect(harness.reports == ["enforced"])
    harness.send(.disconnected(APIStatus(code: 403, reason: "Forbidden", message: "")), to: "networkpolicies")
    harness.wait(.seconds(2))
    harness.settle(steps: 1)
    #expect(harness.reports == ["enforced", .null])
    harness.send(.connected, to: "networkpolicies")
    harness.settle()

    #expect(harness.reports == ["enforced", .null, "enforced"])
  }

  @Test(arguments: ["networkpolicies", "pods", "namespaces"], [500, 503])
  func `a watch that keeps failing while the Node's works shows on the Node`(resource: String, code: Int)
    throws
  {
    var harness = try guardedServer()
    harness.send(.disconnected(APIStatus(code: code, reason: "", message: "broken")), to: resource)

    harness.wait(WatchHealth.timeout - .seconds(1))
    harness.settle(steps: 1)
    #expect(harness.reports == ["enforced"])
    harness.settle()
    #expect(harness.reports == ["enforced", .null] && harness.warnings.count == 1)
    #expect(harness.allows("10.0.2.3", "10.0.1.2") && !harness.allows("10.0.2.9", "10.0.1.2"))
    harness.send(.connected, to: resource)
    harness.settle()

    #expect(harness.reports == ["enforced", .null, "enforced"])
  }

  @Test func `a broken watch that is no longer needed does not show on the Node`() throws {
    var harness = try guardedServer()
    harness.send(.disconnected(.serviceUnavailable("down")), to: "pods")

    harness.set("networkpolicies", ObjectKey(namespace: "a", name: "web"), to: nil)
    harness.settle()

    #expect(harness.reports == ["enforced"] && harness.warnings.isEmpty)
  }

  @Test func `a long outage does not show on the Node`() throws {
    var harness = try guardedServer()
    harness.send(.disconnected(.serviceUnavailable("down")), to: "nodes", "networkpolicies", "pods")
    harness.wait(.seconds(600))

    harness.send(.connected, to: "nodes")
    harness.settle(steps: 1)
    harness.send(.connected, to: "networkpolicies", "pods")
    harness.settle()

    #expect(harness.reports == ["enforced"])
  }

  @Test func `a proxy in user space shows on the Node and in the log, and the rules stay`() throws {
    var harness = try guardedServer()

    let outputs = harness.agent.foundUserspaceProxy(true)
    harness.settle()
    #expect(outputs.count == 1 && !harness.allows("10.0.2.9", "10.0.1.2"))
    _ = harness.agent.foundUserspaceProxy(false)
    harness.settle()

    #expect(harness.reports == ["enforced", .null, "enforced"])
  }

  @Test func `an attachment to another network is left alone`() throws {
    var harness = try guardedServer()

    let key = ObjectKey(namespace: "a", name: "web")
    harness.attachments.append(
      PodAttachment(pod: key, uid: "uweb", port: "veth9", addresses: [ip("192.0.2.9")]))
    harness.settle()

    #expect(harness.updates.count == 1)
  }

  @Test func `failed updates are repaired, and show on the Node meanwhile`() throws {
    var harness = try guardedServer()

    harness.failsUpdates = true
    try harness.addPod("client", 3, isLocal: false)
    harness.settle(steps: 20)
    harness.failsUpdates = false
    harness.settle()

    #expect(harness.reports == ["enforced", .null, "enforced"])
    #expect(!harness.allows("10.0.2.3", "10.0.1.2"))
  }

  @Test func `a drop is explained by the policies that select the pod`() throws {
    var harness = try guardedServer()
    let key: [UInt8] = [10, 0, 1, 2, 10, 0, 2, 9, 6, 0, 0, 0, 0x1f, 0x90, 0, 0]

    harness.report(try #require(DroppedConnection(key: key, .ingress, .v4)))

    #expect(harness.events.map(\.subject.key.name) == ["web"])
    #expect(
      harness.events.first?.message
        == "Dropped a connection from 10.0.2.9 to TCP port 8080: the pod is isolated "
        + "for ingress by NetworkPolicy web, and no rule allows it")
  }

  @Test func `a bridge that is not filtered shows on the Node for as long as that lasts`() throws {
    var harness = try guardedServer()

    let outputs = harness.agent.foundUnfilteredBridge(for: [.v6])
    harness.settle()
    #expect(outputs.count == 1 && harness.reports == ["enforced", .null])
    _ = harness.agent.foundUnfilteredBridge(for: [])
    harness.settle()

    #expect(harness.reports == ["enforced", .null, "enforced"])
  }

  @Test func `an update that hangs shows on the Node until it ends`() throws {
    var harness = try guardedServer()
    harness.hangsInUpdates = true

    try harness.addPod("client", 3, isLocal: false)
    harness.settle()
    #expect(harness.reports == ["enforced", .null] && harness.time.uptime >= PolicyAgent.effectTimeout)
    _ = harness.agent.finished(.done, at: harness.time)
    harness.settle()

    #expect(harness.reports == ["enforced", .null, "enforced"])
  }

  @Test func `inherited tables that are lost during an outage give way to a closure`() throws {
    var harness = try guardedServer()
    harness.silent = ["networkpolicies"]
    harness.restart()
    harness.settle()

    harness.loseTables()
    #expect(harness.closures == 1 && harness.updates.count == 1)
    _ = harness.agent.closureFailed("no nft")
    harness.settle()
    #expect(harness.reports == ["enforced", .null])
    harness.silent = []
    harness.settle()

    #expect(harness.reports == ["enforced", .null, "enforced"] && harness.updates.last?.tables != nil)
  }

  @Test func `a cached result gives the port and the addresses`() throws {
    func attachment(_ port: String) throws -> PodAttachment? {
      PodAttachment(
        cachedResult: try yaml(
          """
          cniArgs: [[K8S_POD_NAMESPACE, a], [K8S_POD_NAME, web], [K8S_POD_UID, u]]
          result:
            interfaces: [{name: cni0}, {name: '\(port)'}, {name: eth0, sandbox: /run/netns/x}]
            ips: [{address: 10.0.1.2/24}, {address: 'fd00:1::2/64'}]
          """))
    }
    let (key, addresses) = (ObjectKey(namespace: "a", name: "web"), [ip("10.0.1.2"), ip("fd00:1::2")])

    #expect(
      try attachment("veth1a") == PodAttachment(pod: key, uid: "u", port: "veth1a", addresses: addresses))
    #expect(try attachment("veth\"}") == nil)
  }
}

@Suite struct PolicyLimitsTests {
  @Test func `rules beyond a namespace's budget deny, and leave other namespaces alone`() throws {
    var harness = try guardedServer()
    try harness.addPod("big", 4, in: "b")
    let rules = (1...1000).map { "{ports: [{port: \($0)}]}" }.joined(separator: ", ")

    try harness.addPolicy("huge", in: "b", "podSelector: {}, ingress: [\(rules)]")
    harness.settle()

    #expect(
      harness.allows("10.0.2.3", "10.0.1.4", "tcp", 1) && !harness.allows("10.0.2.3", "10.0.1.4", "tcp", 1000)
    )
    #expect(harness.allows("10.0.2.3", "10.0.1.2"))
    #expect(harness.events.map { "\($0.subject.key) \($0.reason)" } == ["b/huge NetworkPolicyTooLarge"])
  }

  @Test func `a namespace whose policies are too large to match is closed`() throws {
    var harness = try guardedServer()
    try harness.addPod("big", 4, in: "b")
    var policy = try yaml("{metadata: {namespace: b, name: huge}, spec: {ingress: [{}]}}")
    let values = JSONValue.array(Array(repeating: "v", count: PolicyDirectory.maxTerms))
    policy.set(
      "spec", "podSelector", to: ["matchExpressions": [["key": "k", "operator": "In", "values": values]]])

    harness.put("networkpolicies", policy)
    harness.settle()

    #expect(!harness.allows("10.0.2.3", "10.0.1.4") && harness.allows("10.0.2.3", "10.0.1.2"))
    #expect(harness.events.map(\.reason) == ["NetworkPolicyTooLarge"])
  }

  @Test func `peers beyond a namespace's limit are denied, and take no room from another`() throws {
    var harness = try guardedServer(limits: PeerIndex.Limits(namespaceMembers: 4))
    try harness.addPod("big", 4, in: "b")
    try harness.addPolicy("all", in: "b", "podSelector: {}, ingress: [{from: [{podSelector: {}}]}]")
    harness.settle()

    for number in 10..<13 {
      try harness.addPod("p\(number)", number, in: "b", isLocal: false)
      harness.settle()
    }
    try harness.addPod("second", 20, labels: "app: client", isLocal: false)
    harness.settle()

    #expect((10..<13).map { harness.allows("10.0.2.\($0)", "10.0.1.4") } == [true, false, false])
    #expect(harness.allows("10.0.2.20", "10.0.1.2"))
  }

  @Test func `a peer is revoked while another namespace makes the watches change`() throws {
    var harness = try guardedServer()
    try harness.addPod("big", 4, in: "b")
    let selector = "namespaceSelector: {matchLabels: {n: n#}}"
    for number in 0..<PeerFeed.maxCount {
      harness.put("namespaces", try yaml("metadata: {name: n\(number), labels: {n: n\(number)}}"))
    }
    let peers = (0..<PeerFeed.maxCount).map { "{\(selector.replacing("#", with: "\($0)"))}" }
    harness.settle()
    harness.silent = ["pods"]
    try harness.addPolicy(
      "many", in: "b", "podSelector: {}, ingress: [{from: [\(peers.joined(separator: ", "))]}]")
    harness.settle()

    try harness.addPod("client", 3, isLocal: false)
    harness.settle()
    #expect(!harness.allows("10.0.2.3", "10.0.1.2"))
    harness.silent = []
    harness.settle()

    #expect(harness.watched.filter { $0.hasPrefix("pods") } == ["pods/?", "pods/?"])
  }

  @Test func `a namespace that keeps changing its selectors does not hold up a new process`() throws {
    var harness = try guardedServer()
    try harness.addPod("big", 4, in: "b")
    harness.silent = ["k=a", "k=b"]
    harness.restart()
    try harness.addPod("client", 3, isLocal: false)

    for value in ["a", "b"] {
      let peer = "{namespaceSelector: {}, podSelector: {matchLabels: {k: \(value)}}}"
      try harness.addPolicy("restless", in: "b", "podSelector: {}, ingress: [{from: [\(peer)]}]")
      harness.settle()
    }

    #expect(!harness.allows("10.0.2.3", "10.0.1.2"))
  }

  @Test func `many selectors share a wider watch`() throws {
    var harness = try guardedServer()
    try harness.addPod("big", 4, in: "b")
    try harness.addPod("peer", 5, in: "b", labels: "k: v7", isLocal: false)
    let peers = (0..<PeerFeed.maxCount).map { "{podSelector: {matchLabels: {k: v\($0)}}}" }.joined(
      separator: ", ")

    try harness.addPolicy("many", in: "b", "podSelector: {}, ingress: [{from: [\(peers)]}]")
    harness.settle()

    #expect(
      harness.watched.filter { $0.hasPrefix("pods") } == ["pods/?", "pods/a?app=client", "pods/b?"])
    #expect(harness.allows("10.0.2.5", "10.0.1.4") && !harness.allows("10.0.2.3", "10.0.1.4"))
  }
}
