import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

@Suite("A pod's worker under faults of the runtime, the sandbox and the clock")
struct PodWorkerFaultTests {
  private let plain = "containers: [{name: main, image: app}]"
  private let withPostStart =
    "containers: [{name: main, image: app, lifecycle: {postStart: {exec: {command: [warm-up]}}}}]"

  // MARK: - Starts

  @Test("given a start of unknown outcome, when the pod is deleted, then it ends only after the container")
  func deletionAfterLostStart() throws {
    var pod = try SteppedPod(plain)
    pod.run(until: "startContainer main")
    pod.loseResponse()

    pod.delete()
    #expect(pod.status.phase == .pending)

    pod.advance(seconds: 2)
    #expect(pod.calls == ["inspect main"])
    pod.complete()
    #expect(pod.calls == ["stopContainer main"])
    #expect(pod.status.phase == .running)
    pod.complete()
    #expect(pod.status.phase == .failed)
  }

  @Test("given a start of unknown outcome, when the container is seen to run, then its postStart hook runs")
  func postStartAfterLostStart() throws {
    var pod = try SteppedPod(withPostStart)
    pod.run(until: "startContainer main")
    pod.loseResponse()

    pod.observe()

    #expect(pod.calls == ["runHook main"])
    #expect(!pod.worker.containers[0].hasStarted)
    pod.complete()
    #expect(pod.worker.containers[0].hasStarted)
  }

  @Test("given a start in flight, when the container is seen to run, then its postStart hook still waits")
  func postStartAfterSlowStart() throws {
    var pod = try SteppedPod(withPostStart)
    pod.run(until: "startContainer main")
    let result = pod.perform()

    pod.observe()

    #expect(pod.calls.isEmpty)
    pod.deliver(result)
    #expect(pod.calls == ["runHook main"])
  }

  // MARK: - Stops

  @Test("given a pod past its deadline, then it is unready while its container stops")
  func unreadyAtDeadline() throws {
    var pod = try SteppedPod("activeDeadlineSeconds: 5, " + plain)
    pod.run()

    pod.advance(seconds: 5)

    #expect(pod.calls == ["stopContainer main"] && pod.status.phase == .running)
    #expect(pod.status.conditions.first { $0.type == "Ready" }?.reason == "PodFailed")
  }

  @Test("given a start in flight, when the pod is deleted, then its sidecar stops after that container")
  func sidecarOutlivesSlowStart() throws {
    var pod = try SteppedPod("initContainers: [{name: proxy, image: app, restartPolicy: Always}], " + plain)
    pod.run(until: "startContainer main")

    pod.delete()

    #expect(pod.calls == ["startContainer main"])
    pod.complete()
    #expect(pod.calls == ["stopContainer main"])
    pod.complete()
    #expect(pod.calls == ["stopContainer proxy"])
  }

  @Test("given a stop that fails, then the pod keeps running and the stop is repeated after a second")
  func failedStop() throws {
    var pod = try SteppedPod(plain)
    pod.run()
    pod.runtime.errors["stopContainer"] = (message: "unavailable", reason: nil)

    pod.delete()
    pod.complete()

    #expect(pod.calls.isEmpty)
    #expect(pod.status.phase == .running)
    pod.advance(seconds: 1)
    #expect(pod.calls == ["stopContainer main"])
  }

  @Test("given a preStop hook that hangs, when the grace period ends, then the container is stopped")
  func slowPreStop() throws {
    var pod = try SteppedPod(
      "terminationGracePeriodSeconds: 30, "
        + "containers: [{name: main, image: app, lifecycle: {preStop: {exec: {command: [drain]}}}}]")
    pod.run()
    pod.delete()

    pod.advance(seconds: 29)
    #expect(pod.calls == ["runHook main"])
    pod.advance(seconds: 1)
    #expect(pod.calls == ["runHook main", "stopContainer main"])
  }

  // MARK: - Sandboxes

  @Test("given a sandbox that cannot be created, then the pause between attempts doubles up to 16 seconds")
  func failedSandbox() throws {
    var pod = try SteppedPod(plain)
    pod.runtime.errors["runSandbox"] = (message: "no address left", reason: nil)
    pod.run()

    let pauses: [Int64] = [1, 2, 4, 8, 16, 16]
    for pause in pauses {
      pod.advance(seconds: pause - 1)
      #expect(pod.calls.isEmpty)
      pod.advance(seconds: 1)
      #expect(pod.calls == ["runSandbox"])
      pod.complete()
    }
  }

  /// The API refuses a status in which a container leaves `terminated` against its restart policy.
  @Test("given a completed init container, when it runs in a new sandbox, then its status stays terminated")
  func initContainerInNewSandbox() throws {
    var pod = try SteppedPod(
      "restartPolicy: OnFailure, initContainers: [{name: setup, image: app}], " + plain)
    pod.run()
    pod.exit("setup", code: 0)
    pod.run()
    pod.writeStatus()

    pod.killSandbox()
    pod.run()

    #expect(pod.worker.containers[0].isRunning)
    let reported = pod.status.initContainerStatuses[0]
    #expect(reported.state.terminated?.exitCode == 0)
    #expect(reported.state.running == nil)
    #expect(reported.restartCount == 0)
    pod.exit("setup", code: 0)
    #expect(pod.status.initContainerStatuses[0].restartCount == 1)
  }

  // MARK: - The wall clock

  @Test("given a probe's initial delay, when the clock steps back, then the probe runs on time")
  func probeAfterClockStep() throws {
    var pod = try SteppedPod(
      "containers: [{name: main, image: app, "
        + "readinessProbe: {exec: {command: [check]}, initialDelaySeconds: 5, periodSeconds: 10}}]")
    pod.run()

    pod.stepWallClock(seconds: -3600)

    pod.advance(seconds: 4)
    #expect(pod.calls.isEmpty)
    pod.advance(seconds: 1)
    #expect(pod.calls == ["probe main"])
  }

  @Test("given a container in CrashLoopBackOff, when the clock steps back, then it restarts on time")
  func restartAfterClockStep() throws {
    var pod = try SteppedPod(plain)
    pod.run()
    pod.exit("main", code: 1)
    pod.run()
    pod.exit("main", code: 1)
    #expect(pod.worker.containers[0].waiting?.reason == "CrashLoopBackOff")

    pod.stepWallClock(seconds: -3600)

    pod.advance(seconds: 9)
    #expect(pod.calls.isEmpty)
    pod.advance(seconds: 1)
    pod.run()
    #expect(pod.worker.containers[0].isRunning)
    #expect(pod.status.containerStatuses[0].restartCount == 2)
  }

  @Test(
    "given a restart, then the container waits until its postStart hook has succeeded",
    arguments: [false, true])
  func postStartAfterRestart(fails: Bool) throws {
    var pod = try SteppedPod(withPostStart)
    pod.run()
    pod.exit("main", code: 1)
    pod.run(until: "runHook main")
    let main = pod.status.containerStatuses[0]
    #expect(main.state.waiting?.reason == "ContainerCreating" && main.lastState.terminated?.exitCode == 1)
    #expect(pod.status.phase == .running)

    if fails { pod.runtime.errors["runHook"] = (message: "exited with 1", reason: nil) }
    pod.complete()

    #expect((pod.status.containerStatuses[0].state.running == nil) == fails)
  }
}
