import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite struct ShutdownTests {
  private let node: RealNode

  init() throws {
    node = try RealNode()
    try node.cluster.apply(
      "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: system-node-critical}, "
        + "value: 2000001000}")
    // A new Node has the taint, and this cluster has no controller that would remove it.
    _ = try node.cluster.update(Node.self, "node-1") { $0.spec.taints = [] }
  }

  /// The pods whose containers were told to stop, with their grace periods in seconds.
  private var stops: [String] {
    node.machine.calls.compactMap { call in
      guard case .stopContainer(_, let timeout) = call.operation else { return nil }
      return "\(call.pod.name) \(timeout.components.seconds)"
    }
  }

  private func taint() throws {
    _ = try node.cluster.update(Node.self, "node-1") {
      $0.spec.taints = [.with { ($0.key, $0.effect) = ("node.kubernetes.io/not-ready", .noSchedule) }]
    }
    try node.advance(0)
  }

  private func configureGracePeriod() throws {
    node.machine.settings.failsPodsAtShutdown = true
    try node.restart()
  }

  @Test func `a pod stops, stays, and runs again after the boot`() throws {
    try node.add(spec: "restartPolicy: Always")

    try node.deliver(.shutdown)
    try taint()
    #expect(stops == ["web 30"] && node.machine.hasShutDown)
    try node.add("late")
    try node.advance(60)
    #expect(try node.pod().status.phase == .running && !node.pod().isReady)
    #expect(try node.main().state.running == nil && node.pod("late").status.phase == .pending)
    try node.restart()
    try node.advance(5)

    #expect(try node.pod().isReady && node.main().restartCount == 1 && node.pod("late").isReady)
  }

  @Test(arguments: ["Never", "OnFailure"])
  func `interrupted work that would not start again fails as disrupted`(policy: String) throws {
    try node.add(spec: "restartPolicy: \(policy)")
    node.machine.runtime.stopExitCode = 0

    try node.deliver(.shutdown)
    try taint()

    #expect(try node.pod().status.phase == .failed && node.pod().status.reason == "Terminated")
  }

  @Test func `with a configured period, pods stop by priority and fail as disrupted`() throws {
    try configureGracePeriod()
    try node.add("a-critical", spec: "priorityClassName: system-node-critical")
    try node.add("brief", spec: "terminationGracePeriodSeconds: 5")
    try node.add("long", spec: "terminationGracePeriodSeconds: 600")

    try node.deliver(.shutdown)
    #expect(try node.condition("Ready") == .false && stops == [] && !node.machine.hasShutDown)
    try taint()

    #expect(stops.dropLast().sorted() == ["brief 5", "long 30"] && stops.last == "a-critical 15")
    #expect(node.machine.hasShutDown)
    let status = try node.pod("long").status
    #expect(status.phase == .failed && status.reason == "Terminated")
    #expect(status.condition("DisruptionTarget")?.reason == "TerminationByKubelet")
    #expect(node.takeCalls().count { $0 == "tearDownVolumes" } == 3)
  }

  @Test func `a configured period fails no pod when the whole cluster goes off`() throws {
    try configureGracePeriod()
    try node.add(spec: "restartPolicy: Always")
    _ = try node.cluster.update(Node.self, "node-1") { $0.metadata.annotations["tern.dev/shutdown"] = "a" }
    try node.advance(1)

    try node.deliver(.shutdown)
    try taint()

    #expect(stops == ["web 30"] && node.machine.hasShutDown)
    #expect(try node.pod().status.phase == .running && !node.pod().isReady)
  }

  private let volume = "kubernetes.io/csi/d^h"
  private let exported = "volumes: [{name: v, nfs: {server: s, path: /}}]"

  @Test func `a driver stops only when the volumes of other pods are unstaged and reported as free`() throws {
    try node.add("driver", spec: "priorityClassName: system-node-critical")
    try node.add(spec: exported)
    try node.deliver(.heldVolumes([volume]))
    try node.deliver(.shutdown)
    try taint()
    try node.deliver(.unmounted(podUID: node.pod().uid))
    try node.advance(20)
    #expect(stops == ["web 30"])

    try node.deliver(.volumeHolds([volume: false]))

    #expect(stops == ["web 30", "driver 15"] && node.machine.hasShutDown)
    #expect(try node.node().status.volumesInUse == [])
  }

  @Test(arguments: [
    ("", "volumes: [{name: r, hostPath: {path: /var/lib/kubelet/plugins_registry/}}]"),
    ("priorityClassName: system-node-critical, ", "priorityClassName: system-node-critical"),
  ])
  func `a driver outlasts the pods of its own stage`(user: String, driver: String) throws {
    try node.add("a-driver", spec: driver)
    try node.add(spec: user + exported)
    node.machine.hangs = ["tearDownVolumes"]
    try node.deliver(.shutdown)
    try taint()
    #expect(stops.count == 1 && stops[0].hasPrefix("web"))

    try node.deliver(.unmounted(podUID: node.pod().uid))

    #expect(stops.dropFirst() == ["a-driver 15"])
  }

  @Test func `a pod that uses up its period leaves time for its volumes, but not for ever`() throws {
    try node.add("driver", spec: "priorityClassName: system-node-critical")
    try node.add(spec: exported)
    node.machine.hangs = ["stopContainer"]
    try node.deliver(.shutdown)
    try taint()

    try node.advance(39)
    #expect(stops == ["web 30"])
    try node.advance(1)

    #expect(stops.last == "driver 15")
  }

  @Test func `the volumes of a pod that cannot be torn down are unmounted all the same`() throws {
    try node.add(spec: exported)
    try node.add("other")
    node.machine.hangs = ["stopSandbox"]

    try node.deliver(.shutdown)
    try taint()

    #expect(try node.machine.unmounts == [node.pod().uid] && !node.takeCalls().contains("tearDownVolumes"))
  }

  @Test func `with a configured period, a pod that arrives during a shutdown is rejected`() throws {
    try configureGracePeriod()
    try node.deliver(.shutdown)

    try node.add()

    #expect(try node.pod().status.reason == "NodeShutdown" && !node.takeCalls().contains("runSandbox"))
  }

  @Test func `a container that does not stop holds up neither later stages nor the machine`() throws {
    try node.add()
    try node.add("critical", spec: "priorityClassName: system-node-critical")
    node.machine.hangs = ["stopContainer"]

    try node.deliver(.shutdown)
    try node.advance(31)
    #expect(stops == ["web 30"])
    try node.advance(20)
    #expect(stops.last == "critical 15" && !node.machine.hasShutDown)
    try node.advance(1)

    #expect(node.machine.hasShutDown && ShutdownStage.duration(of: ShutdownStage.defaults) == .seconds(87))
  }

  @Test func `a static pod stops without an API server, and runs again after the boot`() throws {
    let manifest = Pod(try YAML.parse(Array(RealNode.manifest(spec: "restartPolicy: Always").utf8)))
    node.machine.manifests = [manifest]
    try node.restart()
    #expect(try node.main("web-node-1").state.running != nil)
    node.machine.reachesAPI = false

    try node.restart { node.machine.inbox = [.shutdown] }
    try node.advance(3)
    #expect(stops == ["web-node-1 15"] && node.machine.hasShutDown)
    node.machine.reachesAPI = true
    try node.restart()
    try node.advance(30)

    #expect(try node.main("web-node-1").state.running != nil && node.condition("Ready") == .true)
  }
}
