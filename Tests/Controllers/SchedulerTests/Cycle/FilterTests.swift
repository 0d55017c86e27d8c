import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@Suite struct FilterTests {
  private func term(_ key: String, app: String = "web", _ more: String = "") -> String {
    "{requiredDuringSchedulingIgnoredDuringExecution: "
      + "[{topologyKey: \(key), labelSelector: {matchLabels: {app: \(app)}}, \(more)}]}"
  }

  @Test func theSummaryCountsEachNodeForItsFirstFailingFilter() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 4)
    try cluster.patch(Node.self, "n1", "spec: {unschedulable: true}")
    try cluster.patch(Node.self, "n2", "spec: {taints: [{key: gpu, effect: NoSchedule}]}")
    try cluster.addPod("other", cpu: "3", spec: "nodeName: n3")

    let outcome = try cluster.schedule(
      "web", cpu: "2", spec: "nodeSelector: {topology.kubernetes.io/zone: a}")

    #expect(
      outcome == """
        0/4 nodes are available: 1 Insufficient cpu, 1 node(s) didn't match Pod's node affinity/selector, \
        1 node(s) had untolerated taint(s), 1 node(s) were unschedulable. no new claims to deallocate, \
        preemption: 0/4 nodes are available: 1 No preemption victims found for incoming pod, \
        3 Preemption is not helpful for scheduling.
        """)
    #expect(cluster.get(Pod.self, "web")?.status.condition("PodScheduled")?.reason == "Unschedulable")
    #expect(
      cluster.events.map { "\($0.source) \($0.reason) \($0.message)" } == [
        "default-scheduler FailedScheduling \(outcome)"
      ])
  }

  @Test func extendedResourcesAreCounted() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    try cluster.patch(Node.self, "n2", subresource: "status", "status: {allocatable: {example.com/gpu: '1'}}")
    let gpu = "initContainers: [{name: init, image: app, resources: {limits: {example.com/gpu: '1'}}}]"

    #expect(try cluster.schedule("first", spec: gpu) == "n2")
    #expect(try cluster.schedule("second", spec: gpu).contains(": 2 Insufficient example.com/gpu."))
  }

  @Test func hugeRequestsNeitherOverflowNorFit() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    for index in 0..<3 { try cluster.addPod("huge-\(index)", cpu: "9e30", spec: "nodeName: n1") }

    #expect(try cluster.schedule("huge", cpu: "9e30").contains("2 Insufficient cpu"))
    #expect(try cluster.schedule("small") == "n2")
  }

  @Test func aHostPortOnAllAddressesConflictsWithOneOnAny() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)

    #expect(try cluster.schedule("any", container: "ports: [{containerPort: 80, hostPort: 80}]") == "n1")
    #expect(
      try cluster.schedule("udp", container: "ports: [{containerPort: 80, hostPort: 80, protocol: UDP}]")
        == "n1")
    let local = try cluster.schedule(
      "local", container: "ports: [{containerPort: 80, hostPort: 80, hostIP: 127.0.0.1}]")
    #expect(local.contains("1 node(s) didn't have free ports for the requested pod ports."))
  }

  @Test func aPodThatNamesItsNodeIsTriedOnlyThere() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3)
    let pinned = """
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: \
      [{matchFields: [{key: metadata.name, operator: In, values: [n2]}]}]}}}
      """

    #expect(try cluster.schedule("first", cpu: "3", spec: pinned) == "n2")
    let second = try cluster.schedule("second", cpu: "3", spec: pinned)
    #expect(second.contains(": 1 Insufficient cpu, 2 node(s) didn't satisfy plugin(s) [NodeAffinity]."))
  }

  @Test func antiAffinityHoldsInBothDirections() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 4)
    let apart = "affinity: {podAntiAffinity: \(term("topology.kubernetes.io/zone"))}"
    for name in ["one", "two"] { try cluster.addPod(name, metadata: "labels: {app: web}", spec: apart) }

    try cluster.settle()

    #expect(
      try cluster.schedule("own", spec: apart).contains("4 node(s) didn't match pod anti-affinity rules."))
    let foreign = try cluster.schedule("foreign", metadata: "labels: {app: web}")
    #expect(foreign.contains("4 node(s) didn't satisfy existing pods anti-affinity rules."))
    try cluster.removePod("own")
    try cluster.removePod("one")
    #expect(try cluster.outcome("foreign").hasPrefix("n"))
  }

  @Test func theFirstPodOfAGroupThatAttractsItselfGoesAnywhere() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 4)
    let near = "affinity: {podAffinity: \(term("kubernetes.io/hostname"))}"
    #expect(
      try cluster.schedule("follower", spec: near).contains("4 node(s) didn't match pod affinity rules."))

    for name in ["one", "two"] { try cluster.addPod(name, metadata: "labels: {app: web}", spec: near) }
    try cluster.settle()

    #expect(Array(cluster.podsByNode.values) == [3])
  }

  @Test func aNamespaceSelectorFollowsTheLabelsOfNamespaces() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3)
    try cluster.apply("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}")
    try cluster.addPod("db", metadata: "namespace: shop, labels: {app: db}", spec: "nodeName: n3")
    let near = term("kubernetes.io/hostname", app: "db", "namespaceSelector: {matchLabels: {team: red}}")
    #expect(try cluster.schedule("web", spec: "affinity: {podAffinity: \(near)}").hasPrefix("0/3"))

    try cluster.patch(Namespace.self, "shop", "metadata: {labels: {team: red}}")

    #expect(try cluster.outcome("web") == "n3")
  }

  @Test func missingDomainsCountAsEmpty() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    let spread = """
      topologySpreadConstraints: [{maxSkew: 1, minDomains: 3, topologyKey: kubernetes.io/hostname, \
      whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}, matchLabelKeys: [version]}]
      """
    for name in ["a", "b", "c"] {
      try cluster.addPod(name, metadata: "labels: {app: web, version: v1}", spec: spread)
    }
    #expect(try cluster.outcome("c").contains("2 node(s) didn't match pod topology spread constraints."))
    #expect(
      try cluster.schedule("new", metadata: "labels: {app: web, version: v2}", spec: spread).hasPrefix("n"))

    try cluster.addNode(number: 3)

    #expect(try cluster.outcome("c") == "n3")
  }

  @Test func aPodNeedsANodeThatDeclaresItsFeatures() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    let rules = """
      restartPolicy: Never, \
      restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [42]}}]
      """
    #expect(
      try cluster.schedule("web", container: rules).contains(
        "2 node(s) didn't match Pod's required features."))

    try cluster.patch(
      Node.self, "n2", subresource: "status",
      "status: {declaredFeatures: [RestartAllContainersOnContainerExits]}")

    #expect(try cluster.outcome("web") == "n2")
  }

  @Test func aPodWithTooManyConstraintsIsUnschedulable() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    let constraints = (0...100).map { "{maxSkew: 1, topologyKey: k\($0), whenUnsatisfiable: ScheduleAnyway}" }

    let outcome = try cluster.schedule(
      "web", spec: "topologySpreadConstraints: [\(constraints.joined(separator: ", "))]")

    #expect(outcome.contains("the pod has 101 topology spread constraints, and at most 100 are supported"))
  }
}
