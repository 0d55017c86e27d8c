import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

@Suite("Image volumes")
struct ImageVolumeTests {
  private func makePod(policy: String) throws -> SteppedPod {
    try SteppedPod(
      """
      volumes: [{name: v, image: {reference: data, pullPolicy: \(policy)}}, {name: unused, image: {reference: other}}],
      containers: [{name: main, image: app, volumeMounts: [{name: v, mountPath: /a}, {name: v, mountPath: /b}]}]
      """)
  }

  @Test("given a mounted image, then it is pulled, and the container is created with its ID")
  func pull() throws {
    var pod = try makePod(policy: "Always")

    pod.run(until: "createContainer main")

    guard case .createContainer(let container, _, _, let imageID) = pod.inFlight.first?.operation else {
      throw CancellationError()
    }
    #expect(container.imageVolumes.map(\.imageID) == ["id-data"] && imageID == "id-app")
    #expect(!pod.runtime.images.contains("other"))
  }

  @Test("given a pull that fails, then the container waits for it with a back-off")
  func backoff() throws {
    var pod = try makePod(policy: "IfNotPresent")
    pod.runtime.errors["pullImage"] = ("denied", nil)

    pod.run()
    #expect(pod.status.containerStatuses[0].state.waiting?.reason == "ErrImagePull")
    pod.advance(seconds: 2)
    #expect(pod.status.containerStatuses[0].state.waiting?.message == #"Back-off pulling image "data""#)

    pod.runtime.errors = [:]
    pod.advance(seconds: 8)
    pod.run()
    #expect(pod.status.phase == .running)
  }

  @Test("given the policy Never, then a missing image is not pulled")
  func never() throws {
    var pod = try makePod(policy: "Never")

    pod.run()

    #expect(pod.status.containerStatuses[0].state.waiting?.reason == "ErrImageNeverPull")
  }
}
