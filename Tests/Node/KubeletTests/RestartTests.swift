import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("Restarts of the kubelet, the runtime and the machine")
struct RestartTests {
  @Test("given a restart of the kubelet with probes that do not answer, then no object is written")
  func undisturbed() throws {
    let node = try RealNode()
    let probe = "{tcpSocket: {port: 80}}"
    try node.add(container: "readinessProbe: \(probe), startupProbe: \(probe), resources: {limits: {cpu: 1}}")
    try node.exit(code: 1)
    let (pod, version) = (try node.pod(), try node.node().resourceVersion)
    node.machine.hangs = ["probe"]

    try node.restart { try node.advance(5) }
    try node.advance(5)

    #expect(try pod.isReady && node.pod() == pod && node.node().resourceVersion == version)
    #expect(Set(node.takeCalls()).isSubset(of: ["inspect", "setUpVolumes", "probe"]))
  }

  @Test("given a runtime that has lost everything, then restart counts go on and nothing runs twice")
  func lostState() throws {
    let node = try RealNode()
    try node.add()
    try node.add("once", spec: "restartPolicy: Never")
    try node.exit(code: 1)

    try node.restart { node.machine.runtime.pods = [:] }

    #expect(try node.pod().isReady && node.main().restartCount == 2)
    #expect(try node.main().lastState.terminated?.reason == "ContainerStatusUnknown")
    #expect(try node.pod("once").status.phase == .failed && node.machine.runtime.pods.count == 1)
  }

  @Test("given a pod that was deleted while the kubelet was away, then it is removed")
  func orphan() throws {
    let node = try RealNode()
    try node.add()

    try node.restart {
      _ = try node.cluster.send(.delete(node.pod(), gracePeriodSeconds: 0))
      node.machine.runtime.pods["directory"] = RuntimePod(uid: "directory")
    }

    #expect(node.machine.runtime.pods.isEmpty && node.takeCalls().contains("stopContainer"))
  }

  @Test("given no API server, then the pods of the API are left alone")
  func noOrphansWithoutAPI() throws {
    let node = try RealNode()
    try node.add()

    try node.restart { node.machine.reachesAPI = false }
    try node.advance(60)

    #expect(node.takeCalls() == [])
  }

  @Test("given a runtime that is down, then the node stays ready for the grace period only")
  func runtimeOutage() throws {
    let node = try RealNode()

    try node.deliver(.runtimeStatus(RuntimeStatus(name: "", version: "", runtimeProblem: "refused")))
    try node.advance(29)
    #expect(try node.condition("Ready") == .true)

    try node.advance(2)
    #expect(try node.condition("Ready") == .false)
    #expect(try node.node().status.nodeInfo.containerRuntimeVersion == "scripted://1")
  }

  @Test("given no pod network, then only pods on the host's network start")
  func network() throws {
    let node = try RealNode { $1.status.networkProblem = "no CNI configuration" }
    try node.add()
    try node.add("host", spec: "hostNetwork: true")
    #expect(try node.condition("Ready") == .false && node.reasons.contains("NetworkNotReady"))
    #expect(try !node.pod().isReady && node.pod("host").isReady)

    try node.deliver(.runtimeStatus(RuntimeStatus(name: "scripted", version: "1")))
    #expect(try node.condition("Ready") == .true && node.pod().isReady)
  }

  @Test("given an external cloud provider, then the node waits for it and keeps its addresses")
  func cloudProvider() throws {
    let node = try RealNode { description, _ in
      (description.usesExternalCloudProvider, description.hasProvidedAddress, description.port) = (
        true, true, 10250
      )
      description.providerID = "fake://1"
    }
    let registered = try node.node()
    #expect(registered.spec.taints.contains { $0.key == "node.cloudprovider.kubernetes.io/uninitialized" })
    #expect(registered.spec.providerID == "fake://1")
    #expect(registered.annotations["alpha.kubernetes.io/provided-node-ip"] == "192.0.2.1")
    #expect(registered.status.daemonEndpoints.kubeletEndpoint.Port == 10250)

    let address = NodeAddress.with { ($0.type, $0.address) = ("ExternalIP", "192.0.2.9") }
    _ = try node.cluster.send(.updateStatus(registered.with { $0.status.addresses.append(address) }))
    try node.restart()

    #expect(try node.node().status.addresses.contains(address))
  }
}
