internal import KubeObject
internal import KubeTypes

/// Makes all images present that the next instance of a container needs, one after another: those of its image
/// volumes, and then its own.
struct ContainerImages: Sendable {
  private var fetches: [ImageFetch]
  /// The place of the first image that is not there yet.
  private var next = 0

  init(of container: PodContainer) {
    let volumes = container.imageVolumes.map { volume in
      Container.with { ($0.image, $0.imagePullPolicy) = (volume.source.reference, volume.source.pullPolicy) }
    }
    fetches = (volumes + [container.spec]).map { ImageFetch($0) }
  }

  /// The ID of the container's own image. Nil until all are there.
  var imageID: String? { fetches.last?.imageID }
  var volumeImageIDs: [String] { fetches.dropLast().compactMap(\.imageID) }
  var waiting: ContainerWorker.Waiting? { pending?.waiting }
  var hasCallInFlight: Bool { pending?.hasCallInFlight ?? false }
  var needsPull: Bool { pending?.needsPull ?? false }

  private var pending: ImageFetch? { next < fetches.count ? fetches[next] : nil }

  mutating func lookAgain() {
    if pending != nil { fetches[next].lookAgain() }
  }

  mutating func step(_ container: PodContainer, _ actions: inout PodActions) {
    if pending != nil { fetches[next].step(container, &actions) }
  }

  mutating func receive(
    _ result: RuntimeResult, for image: String, _ container: PodContainer, _ actions: inout PodActions
  ) {
    guard pending?.image == image else { return }
    fetches[next].receive(result, container, &actions)
    if fetches[next].imageID != nil { next += 1 }
  }
}
