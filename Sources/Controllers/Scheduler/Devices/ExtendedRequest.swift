import KubeHelpers
import KubeObject
import KubeTypes

/// What one container wants of one extended resource.
struct ExtendedRequest: Equatable, Sendable {
  var container: String
  var resource: String
  var count: Int
  /// The container exits before the next one starts. A sidecar does not.
  var isInitializer: Bool
  /// The name that kube-scheduler gives to the claim's request for it.
  var name: String

  /// In the order in which the containers start.
  static func all(of spec: PodSpec) -> [ExtendedRequest] {
    let initCount = spec.initContainers.count
    var all: [ExtendedRequest] = []
    for (index, container) in (spec.initContainers + spec.containers).enumerated() {
      for (place, entry) in container.resources.requests.sorted(by: { $0.key < $1.key }).enumerated() {
        guard entry.value.sign > 0,
          entry.key.hasPrefix(ResourceClaim.classResourcePrefix) || NameRules.isExtendedResource(entry.key)
        else { continue }
        all.append(
          ExtendedRequest(
            container: container.name, resource: entry.key, count: Int(Int32(clamping: entry.value.value)),
            isInitializer: index < initCount && container.restartPolicy != .always,
            name: "container-\(index)-request-\(place)"))
      }
    }
    return all
  }
}
