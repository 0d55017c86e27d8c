internal import ComponentHost
internal import ControllerRuntime
internal import ControllerSet
internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes
internal import NodeControllers
internal import NodeLiveness

/// The cluster of the workload `silence`, and its checks. They use nothing of the components' code.
///
/// Each node has one pod, which is always ready. The Service `spread` selects all, and `single` that of the first node.
final class SilenceWorld {
  /// The longest pause that must not reset a connection.
  static let briefPause = Duration.milliseconds(1500)
  static let reportAnnotation = "tern.dev/neighbors"
  static let label = "tern.dev/silent"
  static let lease = ObjectKey(namespace: "kube-system", name: "kube-controller-manager")

  let cluster: InMemoryCluster
  let story: Story
  let nodes: [String]
  let network: PingNetwork
  /// The watch of each node has the node's name.
  private(set) var processes: [HostedProcess] = []
  /// They compete for `lease` on the first three nodes. They run only during one incident, since renewals never rest.
  private(set) var candidates: [HostedProcess] = []
  private(set) var kubelets: [String: HostedProcess] = [:]
  /// The last write, apart from renewals of Leases.
  private(set) var lastWrite: RequestRecord?
  private var rule = LivenessRuleCheck()
  private(set) var violation: Violation?
  /// Half of the nodes have lost power together, and the control plane has no fault.
  var isMassSilence = false

  init(nodes: [String], seed: UInt64, echo: ((String) -> Void)?) throws {
    let network = PingNetwork(nodes, seed: ~seed)
    self.nodes = nodes
    self.network = network
    cluster = try InMemoryCluster(seed: seed)
    story = Story(cluster, echo: echo)
    try createObjects()
    processes.append(cluster.start(AllControllers.all().filter { $0.name == "endpointslice-controller" }))
    for name in ["silence-a", "silence-b", "silence-c"] {
      processes.append(cluster.start(name, as: .controllerManager) { NodeSilenceController() })
    }
    for node in nodes {
      processes.append(cluster.start(node, as: .node(node)) { ConnectedNeighborWatch(node, network) })
      kubelets[node] = cluster.start("kubelet-\(node)", as: .node(node)) { LeaseKubelet(node) }
    }
    for node in nodes.prefix(3) {
      var settings = LeaderElection.Settings(lease: Self.lease, identity: "\(node)_1_run")
      settings.replacesSilentHolder = true
      candidates.append(
        cluster.start("candidate-\(node)", as: .controllerManager) { LeaderElection(settings) })
      candidates.last?.kill()
    }
    cluster.onRequest = { [unowned self] record in
      story.record(record, isDeposed: false)
      if record.request.isWrite, !record.sender.process.hasPrefix("kubelet-") { lastWrite = record }
      for change in record.changes {
        check(change)
        if let (invariant, message) = rule.check(change, at: record.uptime) { violate(invariant, message) }
      }
    }
  }

  func beginIncident() {
    network.forgetSilences()
    rule = LivenessRuleCheck()
  }

  /// Starts the node controllers. Each of these nodes gets a pod that could run on any node, and one that could not.
  func startEviction(from victims: [String]) throws {
    for (owner, isPinned) in [("movable", false), ("pinned", true)] {
      try cluster.apply(
        """
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: \(owner)}, spec: {selector: {matchLabels: {a: b}}, \
        template: {metadata: {labels: {a: b}}, spec: {containers: [{name: main, image: v1}]}}}}
        """)
      let uid = cluster.get(ReplicaSet.self, owner)?.uid ?? ""
      for node in victims {
        try cluster.apply(
          """
          {apiVersion: v1, kind: Pod, metadata: {name: \(owner)-\(node), ownerReferences: \
          [{apiVersion: apps/v1, kind: ReplicaSet, name: \(owner), uid: '\(uid)', controller: true}]}, \
          spec: {nodeName: \(node), nodeSelector: {\(isPinned ? "kubernetes.io/hostname: \(node)" : "")}, \
          containers: [{name: main, image: v1}]}}
          """)
      }
    }
    var settings = NodeControllerSet.Settings()
    (settings.lostNodeEvictionDelay, settings.nodeEvictionRate) = (LivenessRuleCheck.evictionDelay, 1)
    let reconcilers = NodeControllerSet.all(settings).filter { $0.serviceAccount == "node-controller" }
    cluster.start("node-controllers", as: .controllerManager) {
      ControllerManager(reconcilers: reconcilers, seed: 1)
    }
  }

  private func createObjects() throws {
    // The binding of `TernPolicy` by which a node watches all Nodes.
    try cluster.apply(
      """
      {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: node-proxier}, \
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: 'system:node-proxier'}, \
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: 'system:nodes'}]}
      """)
    for node in nodes {
      try cluster.addNode(node)
      try cluster.apply(
        """
        {apiVersion: v1, kind: Pod, metadata: {name: web-\(node), labels: {app: web, node: \(node)}}, \
        spec: {nodeName: \(node), containers: [{name: main, image: v1}]}}
        """)
      try cluster.setReady("web-\(node)")
    }
    for (name, selector) in [("spread", "app: web"), ("single", "node: \(nodes[0])")] {
      try cluster.apply(
        """
        {apiVersion: v1, kind: Service, metadata: {name: \(name)}, \
        spec: {selector: {\(selector)}, ports: [{port: 80}]}}
        """)
    }
  }

  /// Does to a Node what the node lifecycle controller does when its Lease expires, or its kubelet when it returns.
  func setLease(of node: String, isExpired: Bool) throws {
    try cluster.update(Node.self, node, subresource: "status") {
      $0.status.conditions = [.with { ($0.type, $0.status) = ("Ready", isExpired ? .unknown : .true) }]
    }
  }

  func violate(_ invariant: Invariant, _ message: String) {
    guard violation == nil else { return }
    violation = Violation(invariant, message)
    story.close()
    cluster.fail(message)
  }

  /// These hold however stale a cache is, because the network remembers all of the present incident.
  private func check(_ change: ObjectWrite) {
    if let node = change.views(Node.self)?.new, let label = node.labels[Self.label] {
      let silences = network.longestSilences(of: node.name)
      if silences.count < 2 {
        violate(.witnesses, "\(node.name) is \(label), but no two nodes have missed it")
      } else if label == "lost", silences.count(where: { $0 > Self.briefPause }) < 2 {
        violate(.briefPause, "\(node.name) is lost after silences of only \(silences.sorted().map(\.text))")
      } else if isMassSilence {
        // The first reports cannot be told from those of a single loss, so a minority may be avoided until the rest come.
        let count = cluster.list(Node.self).count { $0.labels[Self.label] != nil }
        if label == "lost" || count * 2 >= nodes.count {
          violate(.massSilence, "\(node.name) is \(label), and \(count) of \(nodes.count) nodes are labeled")
        }
      }
    }
    if let slices = change.views(EndpointSlice.self), let old = slices.old,
      slices.new.map(Self.readyNodes)?.isEmpty ?? true
    {
      violate(.lastEndpoints, "EndpointSlice \(old.name) has lost its last ready endpoint")
    }
  }

  private static func readyNodes(in slice: EndpointSlice) -> [String] {
    slice.endpoints.filter { $0.conditions.ready == true }.compactMap(\.nodeName)
  }

  /// Returns how the objects differ from a state in which only the `silent` have the label, and all others get traffic.
  func deviation(silent: [String] = [], label: String? = nil) -> String? {
    for node in cluster.list(Node.self) {
      let (found, wanted) = (node.labels[Self.label], silent.contains(node.name) ? label : nil)
      if found != wanted {
        return "\(node.name) is \(found ?? "in use"), and should be \(wanted ?? "in use")"
      }
    }
    let slices = cluster.list(EndpointSlice.self, labels: ["kubernetes.io/service-name": "spread"])
    let ready: [String] = slices.flatMap(Self.readyNodes).sorted()
    let wanted: [String] = nodes.filter { !silent.contains($0) }.sorted()
    return ready == wanted ? nil : "Service spread has ready endpoints on \(ready), not on \(wanted)"
  }

  /// What is left of an incident.
  var leftover: String? {
    for node in cluster.list(Node.self) where node.annotations[Self.reportAnnotation] != "" {
      return "the report of \(node.name) is \(node.annotations[Self.reportAnnotation] ?? "missing")"
    }
    let slice = cluster.list(EndpointSlice.self).first { $0.annotations["tern.dev/avoided-endpoints"] != nil }
    return deviation() ?? slice.map { "EndpointSlice \($0.name) still names avoided endpoints" }
  }
}
