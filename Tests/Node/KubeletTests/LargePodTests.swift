import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

@Suite("A pod with many containers")
struct LargePodTests {
  private func containers(_ count: Int) -> String {
    "containers: [" + (0..<count).map { "{name: c\($0), image: app}" }.joined(separator: ", ") + "]"
  }

  @Test("given 2,000 containers, then eight start at a time, and a deletion waits only for those")
  func window() throws {
    var pod = try SteppedPod(containers(2000))

    pod.run(until: "createContainer c0")

    #expect(pod.calls == (0..<8).map { "createContainer c\($0)" })
    pod.delete()
    pod.run()
    #expect(pod.worker.hasEnded && pod.worker.runtime?.containers.count == 8)
  }

  @Test("given a large pod, then a later small one is ready first, and the large one's events are limited")
  func pacing() throws {
    let node = try RealNode()
    try node.cluster.apply(
      "{apiVersion: v1, kind: Pod, metadata: {name: large}, "
        + "spec: {nodeName: node-1, automountServiceAccountToken: false, \(containers(80))}}")

    try node.add("small")

    #expect(try node.pod("small").isReady && !node.pod("large").isReady)
    try node.advance(2)
    #expect(try node.pod("large").isReady)
    #expect((200...210).contains(node.machine.events.count { $0.subject.key.name == "large" }))
    _ = try node.cluster.send(.delete(node.pod("large")))
    try node.advance(2)
    #expect(node.cluster.get(Pod.self, "large") == nil)
  }

  @Test("given a pause after a write, then changes wait for its end and become one request")
  func statusPause() {
    var (gate, effects) = (RequestGate(.node), KubeletEffects())
    gate.send()
    gate.pause(until: .seconds(4), &effects)
    gate.finish(.superseded, at: .zero, &effects)

    gate.objectChanged(&effects)
    gate.wake(at: .seconds(3), &effects)

    #expect(effects.readyTasks.isEmpty)
    gate.wake(at: .seconds(4), &effects)
    #expect(effects.readyTasks == [.node])
  }

  @Test("given a long termination message, then it is cut to its share of 12 KiB, between characters")
  func terminationMessage() throws {
    var pod = try SteppedPod("restartPolicy: Never, " + containers(12))
    pod.run()

    pod.runtime.pods["u"]?.state.containers[0].exit = .init(
      code: 1, message: String(repeating: "€", count: 1000), finishedAt: Timestamp(seconds: 1))
    pod.observe()

    #expect(pod.status.containerStatuses[0].state.terminated?.message == String(repeating: "€", count: 341))
  }
}
