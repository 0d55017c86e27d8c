import Testing

@testable import Kubelet

@Suite("What the metrics learn of a pod")
struct PodTimingsTests {
  @Test("given a start, an exit and a deletion, then each is observed once")
  func life() throws {
    var pod = try SteppedPod("containers: [{name: main, image: app}]")

    pod.run(until: "runSandbox")
    pod.advance(seconds: 3)
    pod.run()
    pod.exit("main", code: 139)
    pod.run()
    pod.delete()
    pod.advance(seconds: 1)
    pod.run()

    #expect(
      pod.observations == [
        .podStarted(after: .seconds(3)), .podSynced(operation: "create", duration: .seconds(3)),
        .containerExited(.regular, code: 139, reason: "Error"),
        .podSynced(operation: "sync", duration: .zero),
        .containerExited(.regular, code: 143, reason: "Error"),
        .podSynced(operation: "kill", duration: .seconds(1)),
      ])
  }
}
