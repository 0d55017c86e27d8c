import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@Suite("The life cycle of a pod on a simulated node")
struct PodLifecycleTests {
  private let nodes: NodeCluster
  private var cluster: InMemoryCluster { nodes.cluster }

  init() throws { nodes = try NodeCluster() }

  @Test("given a new pod, then one write makes it ready, and nothing follows")
  func start() throws {
    _ = cluster.takeWrites()

    try nodes.add(
      container: "readinessProbe: {httpGet: {port: 80}}, livenessProbe: {exec: {command: [check]}}")
    try nodes.advance(120)

    let pod = try nodes.pod()
    #expect(pod.status.phase == .running && pod.isReady)
    #expect(pod.status.observedGeneration == 1 && pod.status.hostIP == "198.18.0.1")
    #expect(cluster.takeWrites() == ["update pods/status default/web"])
    #expect(cluster.events.map(\.reason) == ["Pulling", "Pulled", "Created", "Started"])
  }

  @Test(
    "given a container that exits, then its policy decides the phase",
    arguments: [
      ("Never", "true", "Succeeded", 0), ("Never", "false", "Failed", 0),
      ("OnFailure", "true", "Succeeded", 0),
      ("OnFailure", "false", "Running", 1), ("Always", "true", "Running", 1),
      ("Never", "unknown", "Succeeded", 0),
    ])
  func exit(policy: String, command: String, phase: String, restarts: Int) throws {
    try nodes.add(container: "command: ['\(command)']", spec: "restartPolicy: \(policy)")

    try nodes.advance(2)

    #expect(try nodes.pod().status.phase.rawValue == phase)
    #expect(try nodes.main().restartCount == restarts)
  }

  @Test("given a container that keeps failing, then the pauses double")
  func crashLoop() throws {
    try nodes.add(container: "command: [sh, -c, exit 3]")

    let counts = try [5, 10, 20, 40].map { seconds in
      try nodes.advance(Double(seconds))
      return try nodes.main().restartCount
    }

    #expect(counts == [1, 2, 3, 4])
    #expect(try nodes.main().state.waiting?.reason == "CrashLoopBackOff")
    #expect(try nodes.main().lastState.terminated?.exitCode == 3)
  }

  @Test("given a restart rule and a file in an emptyDir, then the second attempt succeeds")
  func restartRule() throws {
    try nodes.add(
      container: """
        command: [sh, -c, "if [[ -r /data/foo ]]; then exit 0; else touch /data/foo; exit 42; fi"], \
        volumeMounts: [{name: data, mountPath: /data}], restartPolicy: Never, \
        restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]
        """, spec: "restartPolicy: Never, volumes: [{name: data, emptyDir: {}}]")

    try nodes.advance(1)

    #expect(try nodes.pod().status.phase == .succeeded)
    #expect(try nodes.main().restartCount == 1)
  }

  @Test("given init containers and a sidecar, then they start in order, and the sidecar stops last")
  func initialization() throws {
    try nodes.add(
      container: "command: [sleep, '5']",
      spec: """
        restartPolicy: Never, initContainers: [{name: first, image: a, command: [sleep, '2']}, \
        {name: side, image: a, restartPolicy: Always, startupProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 2}}]
        """)
    #expect(
      try nodes.pod().status.condition("Initialized")?.message
        == "containers with incomplete status: [first side]")

    try nodes.advance(3)
    #expect(try nodes.main().state.waiting?.reason == "PodInitializing")

    try nodes.advance(2)
    #expect(try nodes.pod().isReady)

    try nodes.advance(5)
    #expect(try nodes.pod().status.phase == .succeeded)
    #expect(try nodes.pod().status.initContainerStatuses.map { $0.state.terminated?.exitCode } == [0, 0])
  }

  @Test("given an init container that fails for good, then the pod fails and nothing else starts")
  func failedInitialization() throws {
    try nodes.add(spec: "restartPolicy: Never, initContainers: [{name: first, image: a, command: ['false']}]")

    try nodes.advance(1)

    #expect(try nodes.pod().status.phase == .failed)
    #expect(try nodes.main().state.waiting?.reason == "PodInitializing")
  }

  @Test("given an image that is not there, then the pod waits until it is corrected")
  func image() throws {
    try nodes.add(image: "webserver:404")
    #expect(try nodes.main().state.waiting?.reason == "ErrImagePull")
    try nodes.advance(5)
    #expect(try nodes.main().state.waiting?.reason == "ImagePullBackOff")

    for image in ["nginx:1", "nginx:2"] {
      try cluster.patch(Pod.self, "web", "spec: {containers: [{name: main, image: '\(image)'}]}")
      try nodes.advance(0)
      #expect(try nodes.pod().isReady && nodes.main().image == image)
    }
    #expect(try nodes.main().restartCount == 1)
  }

  @Test("given a liveness probe that begins to fail, then the container is restarted at the threshold")
  func liveness() throws {
    try nodes.add(
      container: """
        args: [/bin/sh, -c, "touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600"], \
        livenessProbe: {exec: {command: [cat, /tmp/healthy]}, initialDelaySeconds: 6, periodSeconds: 5}
        """)

    try nodes.advance(40)
    #expect(try nodes.main().restartCount == 0)

    try nodes.advance(2)
    #expect(try nodes.main().restartCount == 1)
    #expect(try nodes.main().lastState.terminated?.exitCode == 137)
  }

  @Test("given a readiness gate, then the pod is ready once somebody else sets its condition")
  func readinessGate() throws {
    try nodes.add(spec: "readinessGates: [{conditionType: example.com/gate}]")
    #expect(try nodes.pod().status.condition("Ready")?.reason == "ReadinessGatesNotReady")

    try cluster.patch(
      Pod.self, "web", subresource: "status",
      "status: {conditions: [{type: example.com/gate, status: 'True'}]}")
    try nodes.advance(0)

    #expect(try nodes.pod().isReady)
    #expect(try nodes.pod().status.condition("example.com/gate")?.status == .true)
  }

  @Test("given annotations, then they steer a running pod")
  func steering() throws {
    try nodes.add(
      spec: "restartPolicy: Never",
      annotations: "simulated.tern.dev/run-time: 1h, simulated.tern.dev/ready-after: '3'")
    #expect(try !nodes.pod().isReady)
    try nodes.advance(3)
    #expect(try nodes.pod().isReady)

    try nodes.annotate("ready", "false")
    #expect(try !nodes.pod().isReady)

    try nodes.annotate("exit-code", "7")
    try nodes.annotate("run-time", "0s")
    #expect(try nodes.main().state.terminated?.exitCode == 7)
  }

  @Test("given an active deadline, then the pod fails when it is reached")
  func deadline() throws {
    try nodes.add(spec: "activeDeadlineSeconds: 5")

    try nodes.advance(5)

    #expect(try nodes.pod().status.phase == .failed && nodes.pod().status.reason == "DeadlineExceeded")
  }

  @Test("given a deletion, then the hook runs, and the terminal status is written before the pod goes")
  func termination() throws {
    try nodes.add(
      container: "lifecycle: {preStop: {sleep: {seconds: 3}}}",
      annotations: "simulated.tern.dev/stop-time: 2s")
    _ = cluster.takeWrites()

    try cluster.delete(Pod.self, "web")
    try nodes.advance(4.9)
    #expect(try nodes.pod().status.phase == .running)

    try nodes.advance(0.2)
    #expect(cluster.get(Pod.self, "web") == nil)
    #expect(cluster.takeWrites().suffix(2) == ["update pods/status default/web", "delete pods default/web"])
  }

  @Test("given a container that does not stop, then it is killed when the shortest grace period ends")
  func gracePeriod() throws {
    try nodes.add(annotations: "simulated.tern.dev/stop-time: 1h")
    _ = try cluster.update(Pod.self, "web") { $0.metadata.finalizers = ["example.com/keep"] }

    try cluster.delete(Pod.self, "web", gracePeriodSeconds: 1 << 30)
    try nodes.advance(1)
    try cluster.delete(Pod.self, "web", gracePeriodSeconds: 3)
    try nodes.advance(3)

    #expect(try nodes.pod().status.phase == .failed && nodes.main().state.terminated?.exitCode == 137)
  }

  @Test(
    "given a pod that does not fit, then it is rejected",
    arguments: [
      ("resources: {requests: {cpu: 2}}", "", "OutOfcpu"),
      ("ports: [{containerPort: 1, hostPort: 80}]", "", "NodePorts"),
      ("", "nodeSelector: {disk: ssd}", "NodeAffinity"), ("", "os: {name: windows}", "PodOSNotSupported"),
    ])
  func admission(container: String, spec: String, reason: String) throws {
    try nodes.add(
      "first", container: "resources: {requests: {cpu: 31}}, ports: [{containerPort: 1, hostPort: 80}]")

    try nodes.add(container: container, spec: spec)

    #expect(try nodes.pod().status.phase == .failed)
    #expect(try nodes.pod().status.reason == reason)
    #expect(try nodes.pod("first").isReady)
  }

  @Test("given a watch of nodes that lags, then a pod that fits the real node is admitted")
  func staleNode() throws {
    nodes.process.delayWatches(of: Node.resource, by: .seconds(5), for: .seconds(1))
    _ = try cluster.update(Node.self, "node-1") { $0.metadata.labels["disk"] = "ssd" }

    try nodes.add(spec: "nodeSelector: {disk: ssd}")

    #expect(try nodes.pod().isReady)
  }
}
