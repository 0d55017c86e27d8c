import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import NodeControllers

@Suite struct LostNodeEvictionTests {
  private var fleet: NodeFleet

  init() throws {
    var settings = NodeControllerSet.Settings()
    settings.extendsFormerTolerations = true
    fleet = try NodeFleet(nodes: 2, leaseSeconds: 40, tolerationSeconds: 9999, settings: settings)
  }

  private static let formerDefaults = """
    tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}, \
    {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}]
    """

  private static func toleration(_ seconds: Int) -> String {
    "tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: \(seconds)}]"
  }

  /// Adds a pod on n0 and its owner. `admitted` is what the pod has beyond its template.
  private func add(
    _ name: String, of kind: String? = "ReplicaSet", spec: String = "", admitted: String = "", port: Int = 0
  ) throws {
    let fields = ["containers: [{name: c, image: i, ports: [{containerPort: 1, hostPort: \(port)}]}]", spec]
    func mapping(_ fields: [String]) -> String {
      "{" + fields.filter { !$0.isEmpty }.joined(separator: ", ") + "}"
    }
    var owner = ""
    if let kind {
      try fleet.cluster.apply(
        """
        {apiVersion: apps/v1, kind: \(kind), metadata: {name: \(name)}, spec: {selector: {matchLabels: {a: b}}, \
        template: {metadata: {labels: {a: b}}, spec: \(mapping(fields))}}}
        """)
      let uid =
        fleet.cluster.get(ReplicaSet.self, name)?.uid ?? fleet.cluster.get(StatefulSet.self, name)?.uid
      owner = "{apiVersion: apps/v1, kind: \(kind), name: \(name), uid: '\(uid ?? "")', controller: true}"
    }
    try fleet.cluster.apply(
      """
      {apiVersion: v1, kind: Pod, metadata: {name: \(name), ownerReferences: [\(owner)]}, \
      spec: \(mapping(fields + ["nodeName: n0", admitted]))}
      """)
  }

  private func label(_ value: String, for seconds: Double) throws {
    try fleet.cluster.patch(Node.self, "n0", "metadata: {labels: {tern.dev/silent: \(value)}}")
    try fleet.advance(seconds)
  }

  @Test func `only pods whose replacements can run elsewhere leave early`() throws {
    try add("web")
    try add("former", admitted: Self.formerDefaults)
    try add("bare", of: nil)
    try add("member", of: "StatefulSet")
    try add("pinned", spec: "nodeSelector: {kubernetes.io/hostname: n0}")
    try add("chosen", spec: Self.toleration(300))
    try add("flagged", admitted: Self.toleration(600))
    try add("foreign", spec: "schedulerName: other")
    try add(
      "repelled",
      spec: "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
        + "[{labelSelector: {}, topologyKey: kubernetes.io/hostname}]}}")

    try label("lost", for: 29)
    #expect(fleet.evictedPods == [] && fleet.taints(of: "n0") == ["unreachable:NoSchedule"])
    try fleet.advance(30)

    #expect(fleet.evictedPods == ["former", "web"])
  }

  @Test func `after a shutdown of the cluster, pods wait 15 minutes for their node`() throws {
    try add("web")
    try fleet.addPod("impatient", on: "n0", tolerationSeconds: 0)
    try fleet.cluster.patch(Node.self, "n0", "metadata: {annotations: {tern.dev/shutdown: a}}")

    try label("lost", for: 0)
    try fleet.post("Ready", "False", on: "n0")
    try fleet.advance(890)
    #expect(fleet.evictedPods == [] && fleet.evictingNodes == [])
    try fleet.advance(60)

    #expect(fleet.evictedPods == ["impatient", "web"])
    #expect(fleet.cluster.get(Node.self, "n0")?.annotations["tern.dev/shutdown"] == nil)
  }

  @Test(arguments: ["ReadWriteOnce", "ReadWriteMany"])
  func `a volume for one node holds its pod back`(mode: String) throws {
    try fleet.cluster.apply(
      """
      {apiVersion: v1, kind: PersistentVolume, metadata: {name: v}, \
      spec: {accessModes: [\(mode)], capacity: {storage: 1}, nfs: {server: s, path: /}}}
      ---
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c, annotations: {pv.kubernetes.io/bind-completed: 'yes'}}, \
      spec: {accessModes: [\(mode)], resources: {requests: {storage: 1}}, volumeName: v}}
      """)
    try add("web", spec: "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]")

    try label("lost", for: 31)

    #expect(fleet.evictedPods == (mode == "ReadWriteMany" ? ["web"] : []))
  }

  @Test func `pods wait for room, and only as many leave as fit`() throws {
    for name in ["a", "b"] { try add(name, port: 80) }
    try fleet.cluster.patch(Node.self, "n1", "spec: {unschedulable: true}")
    try label("lost", for: 35)
    #expect(fleet.evictedPods == [])

    try fleet.cluster.patch(Node.self, "n1", "spec: {unschedulable: false}")
    try fleet.advance(10)

    #expect(fleet.evictedPods == ["a"])
  }

  @Test(arguments: ["Fail", "Ignore"], ["n0", "n1"])
  func `pods stay while a fail-closed webhook runs only on the lost node`(policy: String, node: String) throws
  {
    try add("web")
    try fleet.cluster.apply(
      """
      {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: hook}, \
      webhooks: [{name: hook.example.com, admissionReviewVersions: [v1], sideEffects: None, failurePolicy: \(policy), \
      clientConfig: {service: {namespace: default, name: hook}}, \
      rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}
      ---
      {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, \
      metadata: {name: hook, labels: {kubernetes.io/service-name: hook}}, \
      endpoints: [{addresses: ['10.1.0.1'], nodeName: \(node)}]}
      """)

    try label("lost", for: 31)

    let expected: [String] = policy == "Fail" && node == "n0" ? [] : ["web"]
    #expect(fleet.evictedPods == expected)
  }

  @Test(arguments: [
    ("n1", "labels: {tern.dev/silent: avoided}"), ("n2", "annotations: {tern.dev/neighbors: 'n1=lost'}"),
    ("n1", "annotations: {tern.dev/neighbors: 'n2=lost,n3=lost'}"),
    ("n0", "annotations: {tern.dev/watched: 'false'}"),
  ])
  mutating func `pods stay if their only room or most nodes are in doubt, or their node is not watched`(
    node: String, metadata: String
  ) throws {
    fleet = try NodeFleet(nodes: 4, leaseSeconds: 40)
    try add("web")
    for name in ["n2", "n3"] { try fleet.cluster.patch(Node.self, name, "spec: {unschedulable: true}") }
    try fleet.cluster.patch(Node.self, node, "metadata: {\(metadata)}")

    try label("lost", for: 31)

    #expect(fleet.evictedPods == [])
  }

  @Test(arguments: [(600, 40), (50, 600)])
  mutating func `a longer grace period or Lease keeps the pods`(grace: Int, lease: Int) throws {
    var settings = NodeControllerSet.Settings()
    settings.nodeMonitorGracePeriod = .seconds(grace)
    fleet = try NodeFleet(nodes: 2, leaseSeconds: lease, settings: settings)
    try add("web")

    try label("lost", for: 60)

    #expect((settings.warning != nil) == (grace > 50))
    #expect(fleet.evictedPods == [])
  }

  @Test func `room that comes after the pings have ended evicts nothing`() throws {
    try add("web")
    try fleet.cluster.patch(Node.self, "n1", "spec: {unschedulable: true}")
    fleet.silent = ["n0"]
    try label("lost", for: 75)

    try fleet.cluster.patch(Node.self, "n1", "spec: {unschedulable: false}")
    try fleet.advance(20)

    #expect(fleet.evictedPods == [])
  }

  @Test(arguments: ["lost", "avoided"], ["", "tern.dev/watched: 'false'", nil])
  mutating func `a delay beyond the grace period evicts only while pings find the node lost`(
    last: String, ofPinger annotation: String?
  ) throws {
    var settings = NodeControllerSet.Settings()
    settings.lostNodeEvictionDelay = .seconds(120)
    fleet = try NodeFleet(nodes: 2, leaseSeconds: 40, tolerationSeconds: 9999, settings: settings)
    try add("web")
    if let annotation {
      let annotations = annotation.isEmpty ? "" : ", \(annotation)"
      try fleet.cluster.patch(
        Node.self, "n1", "metadata: {annotations: {tern.dev/neighbors: ''\(annotations)}}")
    }
    fleet.silent = ["n0"]
    try label("lost", for: 115)
    #expect(fleet.evictedPods == [])

    try label(last, for: 10)

    let expected: [String] = annotation == "" && last == "lost" ? ["web"] : []
    #expect(fleet.evictedPods == expected)

    try fleet.cluster.patch(
      Node.self, "n1", "metadata: {annotations: {tern.dev/neighbors: '', tern.dev/watched: 'true'}}")
    try label(last, for: 11)

    #expect(fleet.evictedPods.isEmpty == (last == "avoided"))
  }

  @Test func `a pod without a template keeps its own toleration of 30 s`() throws {
    try add("chosen", of: nil, spec: Self.toleration(30))
    try add("former", of: nil, admitted: Self.formerDefaults)

    fleet.silent = ["n0"]
    try fleet.advance(120)

    #expect(fleet.evictedPods == ["chosen"])
  }

  @Test func `a sign of life starts the delay anew`() throws {
    try add("web")

    try label("lost", for: 25)
    try label("avoided", for: 60)
    try label("lost", for: 25)

    #expect(fleet.evictedPods == [])
  }

  @Test func `a node that only misses its Lease gets upstream's times, unless an owner has chosen others`()
    throws
  {
    try add("web")
    try add("former", admitted: Self.formerDefaults)
    try add("chosen", spec: Self.toleration(30))

    fleet.silent = ["n0"]
    try fleet.advance(75)
    #expect(fleet.evictedPods == [])
    try fleet.advance(270)
    #expect(fleet.evictedPods == ["chosen"])
    try fleet.advance(10)

    #expect(fleet.evictedPods == ["chosen", "former", "web"])
  }
}
