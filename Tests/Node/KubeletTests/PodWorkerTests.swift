import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

/// Each test begins with the creation of the first container in flight.
@Suite("A pod's worker on a runtime that is slow or fails")
struct PodWorkerTests {
  private var worker: PodWorker
  private var state = PodRuntimeState()
  private var time = ComponentTime(now: Timestamp(seconds: 1000), uptime: .zero)
  private var pending: [RuntimeCall] = []

  init() throws {
    let yaml = "{metadata: {name: web, uid: u}, spec: {containers: [{name: main, image: a}]}}"
    worker = PodWorker(Pod(try YAML.parse(Array(yaml.utf8))))
    worker.admit(at: time)
    step()
    for operation in ["inspect", "setUpVolumes", "runSandbox", "findImage"] {
      try #require(operations == [operation])
      if operation == "runSandbox" {
        state.sandbox = Sandbox(id: "s0", attempt: 0, isReady: true, addresses: [])
      }
      complete()
    }
  }

  private var operations: [String] { pending.map { String("\($0.operation)".prefix { $0 != "(" }) } }
  private var phase: PodPhase { PodStatusReport(worker, now: time.now).status(hostIPs: []).phase }

  private mutating func step(_ change: (inout PodWorker, inout PodActions) -> Void = { _, _ in }) {
    var actions = PodActions(worker.pod, at: time)
    change(&worker, &actions)
    worker.step(PodWorker.StartConditions(), &actions)
    pending += actions.calls
  }

  private mutating func complete(error: String? = nil) {
    let result = RuntimeResult(
      pending.removeFirst(), error: error, image: RuntimeImage(id: "a"), state: state)
    step { $0.receive(result, &$1) }
  }

  private mutating func create() {
    state.containers = [
      ContainerInstance(id: "c0", name: "main", sandboxID: "s0", attempt: 0, image: "a", imageID: "")
    ]
    complete()
  }

  private mutating func start() {
    state.containers[0].startedAt = time.now
    complete()
  }

  @Test("given a call in flight, then further steps do not repeat it")
  mutating func noRepetition() {
    step()

    #expect(operations == ["createContainer"])
  }

  @Test("given a deletion while a container starts, then the pod ends only after that has been stopped")
  mutating func deletionDuringStart() {
    create()

    step { worker, _ in
      worker.update(worker.pod.with { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) })
    }
    #expect(phase == .pending)

    start()
    #expect(operations == ["stopContainer"] && phase == .running)

    state.containers[0].exit = ContainerInstance.Exit(code: 143, finishedAt: time.now)
    complete()
    #expect(phase == .failed)
    #expect(operations == [], "the sandbox keeps its address until the API has the phase")
  }

  @Test("given a call that fails, then the status says why, and it is retried after a pause")
  mutating func failure() {
    complete(error: "no space left")
    #expect(worker.containers[0].waiting?.message == "no space left" && operations == [])

    time.uptime += .seconds(10)
    step()
    complete()
    #expect(operations == ["createContainer"])
  }

  @Test("given a sandbox that dies, then its containers and it are stopped before another is run")
  mutating func deadSandbox() {
    create()
    start()

    state.sandbox?.isReady = false
    step { [state] in $0.observe(state, &$1) }
    #expect(operations == ["stopContainer"])

    state.containers[0].exit = ContainerInstance.Exit(code: 143, finishedAt: time.now)
    complete()
    #expect(operations == ["stopSandbox"])

    complete()
    #expect(operations == ["runSandbox"] && phase == .running)
  }

  @Test("given an ephemeral container that is listed before an older one, then each keeps its own instances")
  func reorderedEphemeralContainers() throws {
    func pod(_ names: [String]) throws -> Pod {
      let list = names.map { "{name: \($0), image: a}" }.joined(separator: ", ")
      let yaml = "{spec: {containers: [{name: main, image: a}], ephemeralContainers: [\(list)]}}"
      return Pod(try YAML.parse(Array(yaml.utf8)))
    }
    var worker = PodWorker(try pod(["old"]))
    var state = PodRuntimeState()
    state.containers = [
      ContainerInstance(id: "e0", name: "old", sandboxID: "s0", attempt: 0, image: "a", imageID: "")
    ]
    var actions = PodActions(worker.pod, at: time)
    worker.observe(state, &actions)

    worker.update(try pod(["new", "old"]))

    let instances = worker.containers.map { "\($0.container.name):\($0.current?.id ?? "")" }
    #expect(instances == ["main:", "old:e0", "new:"])
  }
}
