internal import KubeObject
package import KubeTypes

/// What one container wants of one extended resource, or of exclusive CPUs.
package struct DeviceRequest: Equatable, Sendable {
  static let cpu = "cpu"

  package var container: String
  package var resource: String
  package var count: Int
  /// The container exits before the next one starts, so that one may have the same devices. A sidecar does not.
  package var isInitializer: Bool

  package init(container: String, resource: String, count: Int, isInitializer: Bool = false) {
    self.container = container
    self.resource = resource
    self.count = count
    self.isInitializer = isInitializer
  }

  var isForCPUs: Bool { resource == Self.cpu }

  static func containers(of pod: Pod) -> [(container: Container, isInitializer: Bool)] {
    pod.spec.initContainers.map { ($0, $0.restartPolicy != .always) }
      + pod.spec.containers.map { ($0, false) }
  }

  /// In the order in which the containers start. The API makes requests of extended resources equal their limits.
  package static func all(of pod: Pod) -> [DeviceRequest] {
    let claimed = pod.claimedResources
    return containers(of: pod).flatMap { container, isInitializer in
      container.resources.limits.filter { $0.value.sign > 0 && NameRules.isExtendedResource($0.key) }
        .filter { !claimed.contains($0.key) }.sorted { $0.key < $1.key }
        .map { resource, amount in
          DeviceRequest(
            container: container.name, resource: resource, count: Int(amount.value),
            isInitializer: isInitializer)
        }
    }
  }
}
