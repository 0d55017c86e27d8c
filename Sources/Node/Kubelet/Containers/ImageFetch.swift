internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import Timing

/// Makes one image present for the next instance of a container, as its pull policy says.
struct ImageFetch: Sendable {
  private static let lookupInterval = Duration.seconds(10)

  /// Only its image and pull policy count.
  private let spec: Container
  /// Set once the image is there.
  private(set) var imageID: String?
  /// Why it is not.
  private(set) var waiting: ContainerWorker.Waiting?
  /// When the call in flight was made.
  private var callTime: Duration?
  private var isKnownMissing = false
  private var lookupTime = Duration.zero
  private var failedPulls = 0
  private var failureTime = Duration.zero

  init(_ spec: Container) { self.spec = spec }

  var image: String { spec.image }
  /// It has to be pulled, which may take any time.
  var needsPull: Bool { imageID == nil && (isKnownMissing || spec.imagePullPolicy == "Always") }
  var hasCallInFlight: Bool { callTime != nil }

  /// The node's images have changed, so it may have this one by now.
  mutating func lookAgain() { isKnownMissing = false }

  mutating func step(_ container: PodContainer, _ actions: inout PodActions) {
    guard imageID == nil, callTime == nil else { return }
    let policy = spec.imagePullPolicy
    if policy != "Always", !isKnownMissing || policy == "Never" {
      if actions.hasReached(lookupTime) { call(.findImage(spec), container, &actions) }
    } else if failedPulls == 0
      || actions.hasReached(failureTime + Backoff.imagePull.delay(afterFailures: failedPulls))
    {
      actions.event(.normal, "Pulling", "Pulling image \"\(image)\"", about: container)
      call(.pullImage(spec), container, &actions)
    } else if waiting?.reason != "ImagePullBackOff", waiting?.reason != "InvalidImageName",
      // The error stays visible for a moment before the back-off replaces it.
      actions.hasReached(failureTime + .seconds(2))
    {
      let message = "Back-off pulling image \"\(image)\""
      waiting = .init(reason: "ImagePullBackOff", message: message)
      actions.event(.normal, "BackOff", message, about: container)
    }
  }

  mutating func receive(_ result: RuntimeResult, _ container: PodContainer, _ actions: inout PodActions) {
    guard let callTime = callTime.take() else { return }
    guard case .pullImage = result.call.operation else { return receiveLookup(result, container, &actions) }
    if let error = result.error {
      (failedPulls, failureTime) = (failedPulls + 1, actions.time.uptime)
      waiting = .init(reason: (result.errorReason ?? .errImagePull).rawValue, message: error)
      return actions.event(
        .warning, "Failed", "Failed to pull image \"\(image)\": \(error)", about: container)
    }
    imageID = result.image?.id ?? image
    let total = actions.time.uptime - callTime
    func text(_ time: Duration) -> String { GoDuration.text(Int64(time / .milliseconds(1)) * 1_000_000) }
    let message =
      "Successfully pulled image \"\(image)\" in \(text(result.pullTime ?? total)) (\(text(total)) including waiting). "
      + "Image size: \(result.image?.sizeBytes ?? 0) bytes."
    actions.event(.normal, "Pulled", message, about: container)
  }

  private mutating func receiveLookup(
    _ result: RuntimeResult, _ container: PodContainer, _ actions: inout PodActions
  ) {
    func fail(_ reason: String, event: String, _ message: String) {
      waiting = .init(reason: reason, message: message)
      lookupTime = actions.time.uptime + Self.lookupInterval
      actions.event(.warning, event, message, about: container)
    }
    if let error = result.error {
      let reason = result.errorReason ?? .imageInspectError
      fail(reason.rawValue, event: "InspectFailed", "Failed to inspect image \"\(image)\": \(error)")
    } else if let found = result.image {
      imageID = found.id
      let message = "Container image \"\(image)\" already present on machine and can be accessed by the pod"
      actions.event(.normal, "Pulled", message, about: container)
    } else if spec.imagePullPolicy == "Never" {
      let message = "Container image \"\(image)\" is not present with pull policy of Never"
      fail("ErrImageNeverPull", event: "ErrImageNeverPull", message)
    } else {
      isKnownMissing = true
    }
  }

  private mutating func call(
    _ operation: RuntimeCall.Operation, _ container: PodContainer, _ actions: inout PodActions
  ) {
    callTime = actions.time.uptime
    actions.call(operation, for: container)
  }
}
