import KubeObject
import KubeTypes
import Testing

@testable import PodEnvironment

struct ContainerVariablesTests {
  private func variables(_ container: String, pod more: String = "", _ objects: any ResourceView...) throws
    -> ContainerVariables
  {
    let pod = try makePod("containers: [{name: c, \(container)}], \(more)", metadata: "labels: {app: shop}")
    let downwardAPI = DownwardAPI(
      pod: pod, nodeIPs: [IPAddress("192.0.2.1")!], podIPs: [IPAddress("fd00::7")!, IPAddress("10.0.0.7")!],
      allocatable: ["cpu": Quantity(4), "memory": Quantity(4096)])
    return try ContainerVariables(
      of: pod.spec.containers[0], downwardAPI: downwardAPI, objects: SourceCache(for: pod, objects),
      files: [:])
  }

  private func lines(_ variables: ContainerVariables) -> [String] {
    variables.all.map { "\($0.name)=\($0.value)" }
  }

  @Test(arguments: [
    ("$(A)-$(A)", "1-1"), ("$$(A)", "$(A)"), ("$$$(A)", "$1"), ("$(B)", "$(B)"), ("$(A", "$(A"),
    ("$A $", "$A $"),
    ("$()", "$()"), ("$(A$(A))", "$(A$(A))"), ("$(R)", "$(A)"), ("$($$", "$($"), (")$(", ")$("),
  ])
  func referencesAreExpandedOnce(text: String, expected: String) throws {
    #expect(try VariableExpansion.expand(text) { ["A": "1", "R": "$(A)"][$0] } == expected)
  }

  @Test func laterSourcesWinAndSeeEarlierOnes() throws {
    let found = try variables(
      """
      envFrom: [{configMapRef: {name: config}}, {prefix: S_, secretRef: {name: keys}},
        {secretRef: {name: absent, optional: true}}],
      env: [{name: A, value: "$(A)+$(S_K)+$(LATER)"},
        {name: LATER, valueFrom: {configMapKeyRef: {name: config, key: B}}},
        {name: NONE, valueFrom: {secretKeyRef: {name: keys, key: absent, optional: true}}}]
      """, makeConfigMap("A: a, B: $(A)"), makeSecret(["K": "k"]))
    #expect(lines(found) == ["A=a+k+$(LATER)", "B=$(A)", "LATER=$(A)", "S_K=k"])
  }

  @Test(arguments: [
    ("fieldRef: {fieldPath: status.podIPs}", "10.0.0.7,fd00::7"),
    ("fieldRef: {fieldPath: status.hostIP}", "192.0.2.1"),
    ("fieldRef: {fieldPath: \"metadata.labels['app']\"}", "shop"),
    ("resourceFieldRef: {resource: requests.cpu}", "2"),
    ("resourceFieldRef: {resource: requests.cpu, divisor: 1m}", "1250"),
    ("resourceFieldRef: {resource: requests.memory}", "0"),
    ("resourceFieldRef: {resource: limits.cpu, divisor: '0'}", "3"),
    ("resourceFieldRef: {resource: limits.memory, divisor: 1Ki, containerName: c}", "4"),
  ])
  func aPodLearnsAboutItself(source: String, value: String) throws {
    let found = try variables(
      "resources: {requests: {cpu: 1250m}}, env: [{name: A, valueFrom: {\(source)}}]",
      pod: "resources: {limits: {cpu: '3'}}")
    #expect(lines(found) == ["A=\(value)"])
  }

  @Test func servicesAreLinkedUnlessThePodDeclines() throws {
    let api = try Service(
      yaml: "{metadata: {name: kubernetes, namespace: default}, spec: {clusterIP: 10.96.0.1}}")
    let headless = try Service(yaml: "{metadata: {name: h, namespace: shop}, spec: {clusterIP: None}}")
    let own = try Service(
      yaml: """
        metadata: {name: my-db, namespace: shop}
        spec: {clusterIP: "fd00::1", ports: [{name: a-b, port: 53, protocol: UDP}]}
        """)
    #expect(
      try lines(variables("", api, headless, own)) == [
        "KUBERNETES_SERVICE_HOST=10.96.0.1", "MY_DB_PORT=udp://[fd00::1]:53",
        "MY_DB_PORT_53_UDP=udp://[fd00::1]:53",
        "MY_DB_PORT_53_UDP_ADDR=fd00::1", "MY_DB_PORT_53_UDP_PORT=53", "MY_DB_PORT_53_UDP_PROTO=udp",
        "MY_DB_SERVICE_HOST=fd00::1", "MY_DB_SERVICE_PORT=53", "MY_DB_SERVICE_PORT_A_B=53",
      ])
    #expect(
      try lines(variables("", pod: "enableServiceLinks: false", api, own)) == [
        "KUBERNETES_SERVICE_HOST=10.96.0.1"
      ])
  }

  @Test func badVariablesAreErrors() throws {
    let missingKey = "env: [{name: A, valueFrom: {configMapKeyRef: {name: config, key: k}}}]"
    #expect(
      failure { try variables(missingKey, makeConfigMap("")) }
        == "couldn't find key k in ConfigMap shop/config")
    #expect(
      failure { try variables("envFrom: [{secretRef: {name: keys}}]", makeSecret(["K": "a\0b"])) }
        == "the variable K contains a null byte")
    let doubling = String(repeating: "{name: A, value: '$(A)$(A)'}, ", count: 64)
    #expect(failure { try variables("env: [\(doubling)]") }?.contains("longer than 128 KiB") == true)
  }

  @Test(arguments: [
    ("$(EMPTY)/$(UNSET)", "missing value for EMPTY, UNSET"), ("$(UP)/a", "must not contain '..'"),
    ("$(ROOT)", "must not be an absolute path"),
  ])
  func aSubPathExpressionIsCheckedAfterExpansion(expression: String, reason: String) throws {
    let found = try variables("env: [{name: EMPTY}, {name: UP, value: ..}, {name: ROOT, value: /tmp}]")
    let container = try Container(
      yaml: "volumeMounts: [{name: v, mountPath: /v, subPathExpr: \(expression)}]")
    let message = failure {
      try MountPlan.all(of: container, volumes: ["v": ReadyVolume(path: "/d")], variables: found)
    }
    #expect(message?.hasSuffix(reason) == true)
  }

  @Test func anEnvironmentFileHasQuotedValues() throws {
    let file = Array("# note\n\n  A='one' # why\nEMPTY= text\nB='two\nC=lines'\nA='again'".utf8)
    let values = try ["A", "B", "C", "EMPTY"].map { try EnvironmentFile.value(of: $0, in: file) }
    #expect(values == ["one", "two\nC=lines", nil, nil])
    for line in ["A", "=", "A=", "A=one", "A ='one'", "A='", "A='one' two"] {
      #expect(
        failure { try EnvironmentFile.value(of: "A", in: Array(line.utf8)) as Any }?.hasPrefix("line 1")
          == true)
    }
  }
}
