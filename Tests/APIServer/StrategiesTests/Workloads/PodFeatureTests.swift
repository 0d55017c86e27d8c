import KubeObject
import Testing

@Suite struct PodFeatureTests {
  private let pod = WriteFixture("Pod")
  private static let plain = "containers: [{name: c, image: i}]"

  private static func container(_ name: String, _ requests: String = "cpu: 1", _ more: String = "") -> String
  {
    "{name: \(name), image: i, resources: {requests: {\(requests)}}, \(more)}"
  }

  private static func policy(_ restart: String) -> String {
    "resizePolicy: [{resourceName: cpu, restartPolicy: \(restart)}]"
  }

  private static let creations: [(String, [String])] = [
    ("\(plain), initContainers: [\(container("i", "cpu: 1", policy("NotRequired")))]", []),
    (
      "\(plain), initContainers: [\(container("i", "cpu: 1", policy("RestartContainer")))]",
      ["spec.initContainers[0].resizePolicy[0].restartPolicy Invalid"]
    ),
    (
      "containers: [{name: c, image: i, securityContext: {procMount: Unmasked}}]",
      ["spec.containers[0].securityContext.procMount Invalid"]
    ),
    ("hostUsers: false, containers: [{name: c, image: i, securityContext: {procMount: Unmasked}}]", []),
    ("\(plain), hostNetwork: true, hostnameOverride: h", ["spec.hostnameOverride Forbidden"]),
    ("\(plain), dnsConfig: {searches: [., _a.b_c.io.]}", []),
    ("\(plain), dnsConfig: {searches: [a_.io]}", ["spec.dnsConfig.searches[0] Invalid"]),
    ("\(plain), hostnameOverride: ''", ["spec.hostnameOverride Invalid"]),
    ("\(plain), os: {name: windows}, resources: {limits: {cpu: 1}}", ["spec.resources Forbidden"]),
    ("\(plain), volumes: [{name: v, image: {}}]", ["spec.volumes[0].image.reference Required"]),
  ]

  @Test(arguments: creations)
  func `a new pod is validated`(spec: String, expected: [String]) throws {
    #expect(try pod.create("spec: {\(spec)}").causes == expected)
  }

  @Test func `a template may leave an image volume's reference open`() throws {
    let template = "template: {spec: {\(Self.plain), volumes: [{name: v, image: {}}]}}"

    #expect(try WriteFixture("PodTemplate").create(template).causes == [])
  }

  @Test(arguments: [("-5", true), ("0", true), ("+5", false), ("05", false), ("2147483648", false)])
  func `a deletion cost is a 32-bit integer`(cost: String, isValid: Bool) throws {
    let metadata = "metadata: {annotations: {controller.kubernetes.io/pod-deletion-cost: '\(cost)'}}"

    #expect(try pod.create("\(metadata), spec: {\(Self.plain)}").errors.isEmpty == isValid)
  }

  private static let resizes: [(String, [String])] = [
    ("containers: [\(container("a", "cpu: 2, memory: 1Gi")), \(container("b"))]", []),
    ("initContainers: [\(container("i", "cpu: 2"))]", []),
    ("resources: {requests: {cpu: 4}}", []),
    (
      "containers: [\(container("b")), \(container("a"))]",
      ["spec.containers[0].name Forbidden", "spec.containers[1].name Forbidden"]
    ),
    ("containers: [\(container("a"))]", ["spec.containers Forbidden"]),
    ("initContainers: [\(container("j"))]", ["spec.initContainers[0].name Forbidden"]),
    ("initContainers: null", ["spec.initContainers Forbidden"]),
    (
      "containers: [\(container("a", "memory: 1Gi")), \(container("b"))]",
      ["spec.containers[0].resources.requests Forbidden"]
    ),
    (
      "containers: [\(container("a", "cpu: 1, ephemeral-storage: 1")), \(container("b"))]", ["spec Forbidden"]
    ),
    (
      "containers: [\(container("a", "cpu: 1", policy("RestartContainer"))), \(container("b"))]",
      ["spec Forbidden"]
    ),
    ("resources: {limits: {cpu: 4, memory: 1Gi}, requests: {cpu: 4}}", ["spec Invalid"]),
  ]

  @Test(arguments: resizes)
  func `a resize changes CPU and memory only`(change: String, expected: [String]) throws {
    let stored = """
      spec: {containers: [\(Self.container("a")), \(Self.container("b"))], initContainers: [\(Self.container("i"))]}
      """

    #expect(try pod.update(stored, "spec: {\(change)}", subresource: "resize").causes == expected)
  }

  @Test func `a resize keeps pod-level resources, and needs a kubelet that reports resources`() throws {
    let stored = "spec: {\(Self.plain), resources: {requests: {cpu: 1}}}"
    let running = stored + ", status: {containerStatuses: [{name: c, state: {running: {}}}]}"

    let removed = try pod.update(stored, "spec: {resources: null}", subresource: "resize")
    let grown = try pod.update(running, "spec: {resources: {requests: {cpu: 2}}}", subresource: "resize")

    #expect(removed.errors.last?.detail == "pod-level resources cannot be removed")
    #expect(grown.errors.map(\.detail) == ["Pod running on node without support for resize"])
  }

  @Test(arguments: [
    ("", 1, false), ("restartPolicy: OnFailure", 1, true), ("restartPolicy: OnFailure", 0, false),
    (
      "restartPolicy: Never, restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [7]}}]",
      7, true
    ),
    (
      "restartPolicy: Never, restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [7]}}]",
      8, false
    ),
    (
      "restartPolicy: Never, restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In}}]",
      0, true
    ),
  ])
  func `a container restarts only by its policy and rules`(rules: String, code: Int, restarts: Bool) throws {
    let stored = """
      spec: {restartPolicy: Never, containers: [{name: c, image: i, \(rules)}]},
      status: {containerStatuses: [{name: c, state: {terminated: {exitCode: \(code)}}}]}
      """

    let outcome = try pod.update(
      stored, "status: {containerStatuses: [{name: c, state: {running: {}}}]}", subresource: "status")

    #expect(outcome.errors.isEmpty == restarts)
  }

  @Test(arguments: [
    ("nominatedNodeName: m", "status.nominatedNodeName Forbidden"),
    ("observedGeneration: -1", "status.observedGeneration Invalid"),
    ("hostIP: 10.0.0.1, hostIPs: [{ip: 10.0.0.2}]", "status.hostIPs[0].ip Invalid"),
    ("resourceClaimStatuses: [{name: x}]", "status.resourceClaimStatuses[0].name Invalid"),
    (
      "extendedResourceClaimStatus: {resourceClaimName: x}",
      "status.extendedResourceClaimStatus.requestMappings Required"
    ),
    (
      "containerStatuses: [{name: c, allocatedResourcesStatus: [{name: a.io/gpu}]}]",
      "status.containerStatuses[0].allocatedResourcesStatus[0].name Invalid"
    ),
    (
      "containerStatuses: [{name: c, user: {linux: {uid: -1}}}]",
      "status.containerStatuses[0].user.linux.uid Invalid"
    ),
  ])
  func `the status of a bound pod is validated`(status: String, expected: String) throws {
    let outcome = try pod.update(
      "spec: {nodeName: m, \(Self.plain)}", "status: {\(status)}", subresource: "status")

    #expect(outcome.causes == [expected])
  }

  @Test func `observed generations outlive a client that omits them`() throws {
    let stored =
      "spec: {\(Self.plain)}, status: {observedGeneration: 1, conditions: [{type: Ready, observedGeneration: 1}]}"

    let status = try pod.update(
      stored, "status: {observedGeneration: null, conditions: [{type: Ready}]}", subresource: "status"
    ).object.value(at: "status")

    #expect(status["observedGeneration"] == 1)
    #expect(status["conditions"]?[0]?["observedGeneration"] == 1)
  }

  @Test func `binding clears the nominated node`() throws {
    let outcome = try pod.update(
      "spec: {\(Self.plain)}, status: {nominatedNodeName: m}", "spec: {nodeName: m}", subresource: "binding")

    #expect(!outcome.object.hasValue(at: "status", "nominatedNodeName"))
  }

  @Test func `a workload's template gets warnings when its spec changes`() throws {
    let deployment = WriteFixture("Deployment", group: "apps")
    let body = """
      spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}},
        spec: {\(Self.plain), imagePullSecrets: [{name: s}, {name: s}]}}}
      """
    let warning = #"spec.template.spec.imagePullSecrets[1].name: duplicate name "s""#

    #expect(try deployment.create(body).warnings == [warning])
    #expect(try deployment.update(body, "spec: {replicas: 2}").warnings == [warning])
    #expect(try deployment.update(body, "metadata: {labels: {c: d}}").warnings == [])
  }
}
