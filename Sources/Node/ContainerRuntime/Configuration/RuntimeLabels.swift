/// The labels and annotations of sandboxes and containers. Tools such as crictl and log shippers read upstream's.
enum RuntimeLabels {
  static let podName = "io.kubernetes.pod.name"
  static let podNamespace = "io.kubernetes.pod.namespace"
  static let podUID = "io.kubernetes.pod.uid"
  static let containerName = "io.kubernetes.container.name"

  static let restartCount = "io.kubernetes.container.restartCount"
  static let terminationMessagePath = "io.kubernetes.container.terminationMessagePath"
  static let terminationMessagePolicy = "io.kubernetes.container.terminationMessagePolicy"
  static let preStopHandler = "io.kubernetes.container.preStopHandler"
  static let ports = "io.kubernetes.container.ports"
  static let terminationGracePeriod = "io.kubernetes.pod.terminationGracePeriod"
  /// The image as the pod named it. The runtime reports any one of an image's names.
  static let image = "tern.dev/image"
  /// The IDs of the images that a container mounts, with commas between them. They are in use like its own.
  static let volumeImages = "tern.dev/volume-images"
}
