import KubeHelpers
import KubeObject
import KubeTypes
import Testing

private func parse<Value: View>(_ yaml: String) throws -> Value { Value(try YAML.parse(Array(yaml.utf8))) }

@Suite struct PodResourceTotalsTests {
  @Test func initContainersRunBesideTheSidecarsBeforeThem() throws {
    let pod: Pod = try parse(
      """
      spec:
        overhead: {cpu: 10m}
        initContainers:
        - {name: first, resources: {requests: {cpu: 2100m}}}
        - {name: sidecar, restartPolicy: Always, resources: {requests: {cpu: 500m, memory: 1Gi}}}
        - {name: second, resources: {requests: {cpu: "2"}}}
        containers:
        - {name: app, resources: {requests: {cpu: "1", memory: 1Gi}}}
      """)
    #expect(pod.requests() == ["cpu": Quantity(milli: 2510), "memory": Quantity(2 << 30)])
    #expect(pod.requests(.excludingOverhead)["cpu"] == Quantity(milli: 2500))
  }

  @Test func podLevelResourcesReplaceThoseOfTheContainers() throws {
    let pod: Pod = try parse(
      """
      spec:
        overhead: {cpu: "1", memory: 1Mi}
        resources: {requests: {cpu: "3"}, limits: {cpu: "4"}}
        containers: [{name: app, resources: {requests: {cpu: "1", example.com/gpu: "2"}}}]
      """)
    #expect(pod.requests(.excludingOverhead) == ["cpu": Quantity(3), "example.com/gpu": Quantity(2)])
    #expect(pod.requests([.excludingOverhead, .excludingPodLevel])["cpu"] == Quantity(1))
    #expect(pod.limits() == ["cpu": Quantity(5)])
  }

  @Test(arguments: [("2", "Deferred", 3), ("5", "Deferred", 5), ("5", "Infeasible", 3)])
  func aResizedPodHoldsTheLargerAmount(desired: String, reason: String, held: Int64) throws {
    let pod: Pod = try parse(
      """
      spec: {containers: [{name: app, resources: {requests: {cpu: "\(desired)"}}}]}
      status:
        conditions: [{type: PodResizePending, reason: \(reason)}]
        containerStatuses: [{name: app, resources: {requests: {cpu: "1"}}, allocatedResources: {cpu: "3"}}]
      """)
    #expect(pod.requests(.includingStatus)["cpu"] == Quantity(held))
    #expect(pod.requests()["cpu"] == Quantity(desired))
  }

  @Test(arguments: [
    ("{}", QualityOfService.bestEffort), ("{requests: {cpu: 1}}", .burstable),
    ("{requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 2, memory: 1Gi}}", .burstable),
    ("{requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 1000m, memory: 1Gi}}", .guaranteed),
  ])
  func qualityOfService(resources: String, expected: QualityOfService) throws {
    let pod: Pod = try parse("spec: {containers: [{name: app, resources: \(resources)}]}")
    #expect(pod.qualityOfService == expected)
  }
}

@Suite struct NodeMatchingTests {
  @Test(arguments: [
    ("{operator: Exists}", true), ("{key: a, value: b}", true), ("{key: a, value: c}", false),
    ("{key: a, operator: Exists, effect: NoExecute}", false), ("{key: a, operator: Gt, value: b}", false),
  ])
  func tolerations(toleration: String, tolerates: Bool) throws {
    let taint: Taint = try parse("{key: a, value: b, effect: NoSchedule}")
    #expect((try parse(toleration) as Toleration).tolerates(taint) == tolerates)
  }

  @Test(arguments: [
    ("[]", false), ("[{}]", false),
    ("[{}, {matchExpressions: [{key: size, operator: Gt, values: ['3']}]}]", true),
    ("[{matchExpressions: [{key: size, operator: Exists}, {key: gpu, operator: Exists}]}]", false),
    ("[{matchExpressions: [{key: gpu, operator: NotIn, values: [a]}]}]", true),
    ("[{matchFields: [{key: metadata.name, operator: In, values: [one]}]}]", true),
    ("[{matchFields: [{key: metadata.name, operator: NotIn, values: [one]}]}]", false),
  ])
  func nodeSelectors(terms: String, matches: Bool) throws {
    let node: Node = try parse("metadata: {name: one, labels: {size: '4'}}")
    let selector: NodeSelector = try parse("nodeSelectorTerms: \(terms)")
    #expect(NodeMatcher(selector).matches(node) == matches)
  }

  @Test(arguments: [
    ("hostIP: 10.0.0.1", true), ("hostIP: 10.0.0.2", false), ("hostIP: 0.0.0.0", true),
    ("protocol: UDP", false),
  ])
  func hostPorts(other: String, conflicts: Bool) throws {
    let spec: PodSpec = try parse(
      "containers: [{ports: [{containerPort: 1}, {hostPort: 80, hostIP: 10.0.0.1}, {hostPort: 80, \(other)}]}]"
    )
    try #require(spec.hostPorts.count == 2)
    #expect(spec.hostPorts[0].conflicts(with: spec.hostPorts[1]) == conflicts)
  }
}
