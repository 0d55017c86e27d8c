import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

@Suite("The order and times of hooks and signals")
struct TerminationTests {
  private let hook = "lifecycle: {preStop: {exec: {command: [drain]}}}"
  private let main = "containers: [{name: main, image: app}]"

  private func sidecar(_ name: String, _ fields: String = "") -> String {
    "{name: \(name), image: app, restartPolicy: Always, \(fields)}"
  }

  private func running(_ spec: String) throws -> SteppedPod {
    var pod = try SteppedPod(spec)
    pod.run()
    return pod
  }

  @Test(
    "given sidecars, when the pod or its sandbox ends, then their hooks run at once and their signals in turn",
    arguments: [true, false])
  func sidecarOrder(isDeleted: Bool) throws {
    var pod = try running("initContainers: [\(sidecar("a", hook)), \(sidecar("b", hook))], \(main)")

    if isDeleted { pod.delete() } else { pod.killSandbox() }

    #expect(pod.calls == ["stopContainer main", "runHook b", "runHook a"])
    pod.advance(seconds: 10)
    pod.run(until: "stopContainer b")
    #expect(pod.calls == ["stopContainer b"] && pod.timeouts == [.seconds(20)])
    pod.complete()
    #expect(pod.calls == ["stopContainer a"])
  }

  @Test("given a container that uses up the grace period, then each sidecar still gets two seconds")
  func minimumTimeout() throws {
    var pod = try running("initContainers: [\(sidecar("a")), \(sidecar("b"))], \(main)")
    pod.delete()

    pod.advance(seconds: 30)

    #expect(pod.timeouts == [.seconds(30), .seconds(2), .seconds(2)])
  }

  @Test("given a sidecar that waits for its turn, then its readiness is still probed")
  func waitingSidecar() throws {
    let probe = "readinessProbe: {exec: {command: [a]}, periodSeconds: 5}"
    var pod = try running("initContainers: [\(sidecar("a", probe))], \(main)")
    pod.delete()

    pod.advance(seconds: 5)

    #expect(pod.calls == ["stopContainer main", "probe a"])
  }

  @Test("given an init and an ephemeral container, then a sidecar waits for neither")
  func otherRoles() throws {
    var pod = try running(
      "initContainers: [\(sidecar("a")), {name: setup, image: app}], \(main), "
        + "ephemeralContainers: [{name: debug, image: app}]")

    pod.delete()

    #expect(pod.calls == ["stopContainer debug", "stopContainer setup", "stopContainer a"])
  }

  @Test("given no grace period, then the hook gets one second and the signal two")
  func forcedDeletion() throws {
    var pod = try running("containers: [{name: main, image: app, \(hook)}]")

    pod.delete(gracePeriod: 0)
    pod.advance(seconds: 1)

    #expect(pod.calls == ["runHook main", "stopContainer main"])
    #expect(pod.timeouts == [.seconds(1), .seconds(2)])
  }

  @Test("given a hook that hangs, when the grace period is shortened, then the pod ends without it")
  func shortenedGracePeriod() throws {
    var pod = try running("containers: [{name: main, image: app, \(hook)}]")
    pod.delete(gracePeriod: 600)
    _ = pod.perform()

    pod.delete(gracePeriod: 5)
    pod.advance(seconds: 5)
    pod.complete()

    #expect(pod.status.phase == .failed)
  }

  @Test("given a probe with its own grace period, when it fails, then the hook and the signal share that")
  func probeGracePeriod() throws {
    let probe = "livenessProbe: {exec: {command: [a]}, terminationGracePeriodSeconds: 7}"
    var pod = try running("containers: [{name: main, image: app, \(hook), \(probe)}]")
    pod.runtime.errors["probe"] = (message: "hangs", reason: nil)

    pod.advance(seconds: 1)
    pod.complete()

    #expect(pod.timeouts == [.seconds(7)])
    pod.advance(seconds: 3)
    pod.complete()
    #expect(pod.calls == ["stopContainer main"] && pod.timeouts == [.seconds(4)])
  }

  @Test("given a postStart hook that fails, then the preStop hook runs with the pod's grace period")
  func failedPostStart() throws {
    let hooks = "lifecycle: {postStart: {exec: {command: [a]}}, preStop: {exec: {command: [b]}}}"
    var pod = try SteppedPod("containers: [{name: main, image: app, \(hooks)}]")
    pod.runtime.errors["runHook"] = (message: "exited with 1", reason: nil)
    pod.run(until: "runHook main")

    pod.complete()

    #expect(pod.calls == ["runHook main"] && pod.timeouts == [.seconds(30)])
    pod.complete()
    #expect(pod.calls == ["stopContainer main"])
  }

  @Test("given a postStart hook, when the sandbox is replaced, then the next container waits for it again")
  func postStartInNewSandbox() throws {
    var pod = try running(
      "containers: [{name: proxy, image: app, lifecycle: {postStart: {exec: {command: [a]}}}}, "
        + "{name: main, image: app}]")

    pod.killSandbox()
    pod.run(until: "runHook proxy")

    #expect(pod.calls == ["runHook proxy"] && !pod.worker.containers[1].isRunning)
    pod.run()
    #expect(pod.worker.containers[1].isRunning)
  }
}
