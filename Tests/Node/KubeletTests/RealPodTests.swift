import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("A pod on a real node")
struct RealPodTests {
  private let node: RealNode

  init() throws { node = try RealNode() }

  @Test("given a pod, then its volumes come before the sandbox and go after it")
  func lifeCycle() throws {
    try node.add()
    #expect(
      node.takeCalls() == [
        "inspect", "setUpVolumes", "runSandbox", "findImage", "createContainer", "startContainer",
      ])
    #expect(try node.pod().isReady && node.reasons == ["Pulled", "Created", "Started"])

    _ = try node.cluster.update(Pod.self, "web") { $0.metadata.labels["a"] = "b" }
    try node.advance(0)
    #expect(node.takeCalls() == ["setUpVolumes"])

    _ = try node.cluster.send(.delete(node.pod()))
    try node.advance(0)
    #expect(node.takeCalls() == ["stopContainer", "stopSandbox", "tearDownVolumes", "removeSandboxes"])
    #expect(node.cluster.get(Pod.self, "web") == nil)
  }

  @Test("given volumes that cannot be set up, then the pod waits until they can")
  func failedMount() throws {
    node.machine.runtime.errors["setUpVolumes"] = ("secret \"a\" not found", nil)
    try node.add()
    #expect(try node.reasons == ["FailedMount"] && node.main().state.waiting?.reason == "ContainerCreating")

    node.machine.runtime.errors = [:]
    try node.advance(1)
    #expect(try node.pod().isReady)
  }

  @Test("given a pull that fails, then it backs off, and an image that is imported meanwhile is used")
  func pullBackoff() throws {
    node.machine.runtime.errors["pullImage"] = ("not found", .errImagePull)
    try node.add(image: "other")
    #expect(try node.main().state.waiting?.reason == "ErrImagePull")

    try node.advance(25)
    #expect(try node.main().state.waiting?.reason == "ImagePullBackOff")
    #expect(node.takeCalls().count { $0 == "pullImage" } == 2)

    node.machine.runtime.images.insert("other")
    try node.deliver(.images([RuntimeImage(id: "other", names: ["other:latest"], sizeBytes: 1)]))
    #expect(try node.pod().isReady && node.node().status.images.map(\.names) == [["other:latest"]])
  }

  @Test("given a pull that hangs, then the pod can be deleted")
  func hangingPull() throws {
    node.machine.hangs = ["pullImage"]
    try node.add(image: "other")

    _ = try node.cluster.send(.delete(node.pod()))
    try node.advance(0)

    #expect(node.cluster.get(Pod.self, "web") == nil && node.machine.runtime.pods.isEmpty)
  }

  @Test("given a missing image and the policy Never, then nothing is pulled")
  func neverPull() throws {
    try node.cluster.apply(RealNode.manifest(image: "other").replacing("IfNotPresent", with: "Never"))
    try node.advance(30)

    #expect(try node.main().state.waiting?.reason == "ErrImageNeverPull")
    #expect(!node.takeCalls().contains("pullImage"))
  }

  @Test("given a configuration error, then the status names it until it is gone")
  func configError() throws {
    node.machine.runtime.errors["createContainer"] = ("no such key", .createContainerConfigError)
    try node.add()
    #expect(try node.main().state.waiting?.reason == "CreateContainerConfigError")

    node.machine.runtime.errors = [:]
    try node.advance(1)
    #expect(try node.pod().isReady && node.main().restartCount == 0)
  }

  @Test("given restarts, then the previous instance and its message are kept, and older ones removed")
  func oldInstances() throws {
    try node.add()

    for message in ["first", "second"] {
      try node.exit(code: 1, message: message)
      try node.advance(10)
    }

    #expect(try node.main().restartCount == 2 && node.main().lastState.terminated?.message == "second")
    #expect(node.machine.runtime.pods.values.first?.state.containers.map(\.attempt) == [1, 2])
  }

  @Test("given a sandbox that dies, then its container is stopped gracefully and runs again in a new one")
  func deadSandbox() throws {
    try node.add()
    let pod = try node.pod()
    _ = node.takeCalls()

    node.machine.runtime.pods[pod.uid]?.state.sandbox?.isReady = false
    try node.deliver(.runtimeChanged(podUID: pod.uid, #require(node.machine.runtime.pods[pod.uid]).state))

    #expect(node.takeCalls().prefix(3) == ["stopContainer", "stopSandbox", "runSandbox"])
    #expect(try node.pod().isReady && node.pod().status.podIP != pod.status.podIP)
  }

  @Test("given another image, then the container is restarted with it")
  func changedImage() throws {
    try node.add()

    _ = try node.cluster.update(Pod.self, "web") { $0.spec.containers[0].image = "app2" }
    try node.advance(0)

    #expect(try node.main().imageID == "id-app2" && node.main().restartCount == 1 && node.pod().isReady)
  }

  @Test("given a program that needs a moment, then it is ready long before the probe's period is over")
  func earlyProbes() throws {
    node.machine.runtime.errors["probe"] = ("connection refused", nil)
    let probe = "{tcpSocket: {port: 80}, failureThreshold: 1}"
    try node.add(container: "readinessProbe: \(probe), livenessProbe: \(probe)")
    try node.advance(0.3)

    node.machine.runtime.errors = [:]
    try node.advance(0.2)

    #expect(try node.pod().isReady && node.main().restartCount == 0 && !node.reasons.contains("Unhealthy"))
  }

  @Test("given probes that cannot be run, then they do not count")
  func probeErrors() throws {
    try node.add(container: "livenessProbe: {exec: {command: [a]}}")

    node.machine.runtime.errors["probe"] = ("the runtime is down", .probeError)
    try node.advance(60)

    #expect(try node.main().restartCount == 0)
  }

  @Test("given a postStart hook that takes its time, then the next container waits for it")
  func postStartOrder() throws {
    node.machine.hangs = ["runHook"]

    try node.add(container: "lifecycle: {postStart: {sleep: {seconds: 5}}}}, {name: next, image: app")
    #expect(node.machine.calls.allSatisfy { $0.container != "next" })

    let hook = try #require(node.machine.calls.last)
    try node.deliver(.runtimeResult(node.machine.runtime.perform(hook, now: node.cluster.now)))
    #expect(try node.pod().isReady)
  }

  @Test("given a postStart hook that never returns, then the container restarts and the pod can be deleted")
  func hangingPostStart() throws {
    node.machine.hangs = ["runHook"]
    try node.add(container: "lifecycle: {postStart: {httpGet: {port: 80}}}")

    try node.exit(code: 1)
    #expect(try node.main().restartCount == 1 && !node.pod().isReady)

    _ = try node.cluster.send(.delete(node.pod()))
    try node.advance(0)
    #expect(node.cluster.get(Pod.self, "web") == nil && node.machine.runtime.pods.isEmpty)
  }

  @Test("given a container that is seen running before its start has returned, then it waits for its hook")
  func earlyRunningState() throws {
    node.machine.hangs = ["startContainer"]
    try node.add(container: "lifecycle: {postStart: {httpGet: {port: 80}}}")

    let start = try #require(node.machine.calls.last)
    let state = node.machine.runtime.perform(start, now: node.cluster.now).state
    try node.deliver(.runtimeChanged(podUID: start.podUID, state))

    #expect(
      try node.main().state.waiting?.reason == "ContainerCreating" && node.pod().status.phase == .pending)
  }

  @Test("given an old instance that cannot be removed, then the container is restarted all the same")
  func failedRemoval() throws {
    try node.add()
    node.machine.runtime.errors["removeContainer"] = ("device or resource busy", nil)

    for _ in 1...3 {
      try node.exit(code: 1)
      try node.advance(20)
    }

    #expect(try node.main().restartCount == 3 && node.takeCalls().count { $0 == "removeContainer" } == 2)
  }

  @Test("given a replaced container that its policy would not restart, then it never shows as terminated")
  func replacementUnderNever() throws {
    try node.add(spec: "restartPolicy: Never")
    node.machine.hangs = ["findImage"]

    _ = try node.cluster.update(Pod.self, "web") { $0.spec.containers[0].image = "app2" }
    try node.advance(0)
    #expect(try node.main().state.waiting != nil && node.main().lastState.terminated?.exitCode == 143)

    let lookup = try #require(node.machine.calls.last)
    try node.deliver(.runtimeResult(node.machine.runtime.perform(lookup, now: node.cluster.now)))
    #expect(try node.main().restartCount == 1 && node.pod().isReady)
  }

  @Test("given a finished pod whose status the API refuses, then it can be deleted")
  func refusedStatus() throws {
    try node.add()
    var refusal = APIStatus.cancelled
    refusal.code = 422
    node.cluster.intercept = { [refusal] in $0.subresource == "status" ? refusal : nil }

    _ = try node.cluster.send(.delete(node.pod()))
    _ = try node.cluster.send(.updateStatus(node.pod().with { $0.status.phase = .failed }))
    try node.advance(10)

    #expect(node.cluster.get(Pod.self, "web") == nil && node.machine.runtime.pods.isEmpty)
  }

  @Test("given a RuntimeClass, then the sandbox has its handler")
  func runtimeClass() throws {
    try node.cluster.apply(
      "{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: safe}, handler: kata}")

    try node.add(spec: "runtimeClassName: safe")

    #expect(
      node.machine.calls.contains { if case .runSandbox(_, "kata", _) = $0.operation { true } else { false } }
    )
  }

  @Test(
    "given something that the node cannot do, then the pod fails with an event that says so",
    arguments: [
      ("securityContext: {appArmorProfile: {type: RuntimeDefault}}", "AppArmor", "not enabled"),
      (
        "securityContext: {sysctls: [{name: kernel.msgmax, value: '1'}]}", "SysctlForbidden",
        "not allowlisted"
      ),
    ])
  func refusal(spec: String, reason: String, text: String) throws {
    node.machine.status.supportsAppArmor = false
    try node.deliver(.runtimeStatus(node.machine.status))
    try node.add(spec: spec)

    #expect(try node.pod().status.phase == .failed && node.pod().status.reason == reason)
    #expect(node.machine.events.map { $0.message.contains(text) } == [true])
  }

  @Test(
    "given something that upstream waits for, then the pod stays pending with an event, and can be deleted",
    arguments: [
      ("hostUsers: false", "runSandbox", "FailedCreatePodSandBox"),
      ("volumes: [{name: v, csi: {driver: d}}]", "setUpVolumes", "FailedMount"),
      ("volumes: [{name: v, nfs: {server: s, path: /}}]", "setUpVolumes", "FailedMount"),
      ("resourceClaims: [{name: gpu, resourceClaimName: gpu}]", "", "FailedPrepareDynamicResources"),
    ])
  func waiting(spec: String, failingCall: String, reason: String) throws {
    node.machine.runtime.errors[failingCall] = ("not supported", nil)

    try node.add(spec: spec)

    #expect(try node.pod().status.phase == .pending && node.reasons == [reason])
    _ = try node.cluster.send(.delete(node.pod()))
    try node.advance(0)
    #expect(node.cluster.get(Pod.self, "web") == nil)
  }

  @Test("given an extended resource that the node does not list, then it is the cluster's, and the pod runs")
  func clusterResource() throws {
    try node.add(container: "resources: {limits: {example.com/licence: 1}}")

    #expect(try node.pod().isReady)
  }

  @Test("given a safe sysctl with slashes, then the pod runs")
  func safeSysctl() throws {
    try node.add(spec: "securityContext: {sysctls: [{name: kernel/shm_rmid_forced, value: '1'}]}")

    #expect(try node.pod().isReady)
  }

  @Test("given a container that awaits its replacement, when the kubelet restarts, then it is still replaced")
  func replacementAfterRestart() throws {
    try node.add(spec: "restartPolicy: OnFailure")
    (node.machine.runtime.stopExitCode, node.machine.hangs) = (0, ["findImage"])
    _ = try node.cluster.update(Pod.self, "web") { $0.spec.containers[0].image = "app2" }
    try node.advance(0)

    try node.restart { node.machine.hangs = [] }

    #expect(try node.pod().isReady && node.main().restartCount == 1)
  }

  @Test("given a running init container, when its image changes, then it finishes undisturbed")
  func changedInitImage() throws {
    try node.add(spec: "initContainers: [{name: setup, image: app}]")

    _ = try node.cluster.update(Pod.self, "web") { $0.spec.initContainers[0].image = "app2" }
    try node.advance(0)

    #expect(!node.takeCalls().contains("stopContainer"))
    try node.exit(code: 0)
    #expect(try node.pod().isReady && node.pod().status.initContainerStatuses[0].restartCount == 0)
  }
}
