internal import KubeObject
package import KubeTypes

/// The marks of the local-path provisioner's helper pods, by which the kubelet knows them. The namespace keeps a
/// tenant from claiming what they are granted.
package enum LocalPathPod {
  package enum Job: String, CaseIterable, Sendable {
    case create, delete

    package var namePrefix: String { "local-path-\(rawValue)-" }
  }

  package static let namespace = "kube-system"
  /// Its value is the volume's name.
  package static let label = WellKnownKey.localPathVolume

  /// Nil for any other pod.
  package static func job(of pod: Pod) -> Job? {
    guard pod.namespace == namespace, pod.labels[label] != nil else { return nil }
    return Job.allCases.first { pod.name.hasPrefix($0.namePrefix) }
  }
}
