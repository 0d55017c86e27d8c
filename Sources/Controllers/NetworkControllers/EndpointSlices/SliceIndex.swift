internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Finds the slices that the EndpointSlice controller manages: those of a Service, those that hold a pod, and those
/// that have room for more endpoints.
struct SliceIndex: Sendable {
  static let manager = "endpointslice-controller.k8s.io"

  let index: CacheIndex<EndpointSlice>

  init(capacity: Int) {
    index = CacheIndex("endpointslices-by-service") { slice in
      guard let service = slice.service(managedBy: Self.manager) else { return [] }
      var values = [service.description]
      values += slice.podNames.sorted().map { Self.value(service, pod: $0) }
      if slice.endpoints.count < capacity { values.append(Self.value(service, roomIn: SliceGroup(slice))) }
      return values
    }
  }

  func slices(of service: ObjectKey, in cache: Cache) -> [EndpointSlice] {
    cache.list(index, service.description)
  }

  func slices(of service: ObjectKey, holding pod: String, in cache: Cache) -> [EndpointSlice] {
    cache.list(index, Self.value(service, pod: pod))
  }

  func slices(of service: ObjectKey, withRoomIn group: SliceGroup, in cache: Cache) -> [EndpointSlice] {
    cache.list(index, Self.value(service, roomIn: group))
  }

  private static func value(_ service: ObjectKey, pod: String) -> String { "\(service) pod \(pod)" }

  private static func value(_ service: ObjectKey, roomIn group: SliceGroup) -> String {
    let ports = group.ports.map { "\($0.name):\($0.number ?? 0):\($0.transport)" }
    return "\(service) room \(group.addressType) \(ports.joined(separator: ","))"
  }
}

extension EndpointSlice {
  var podNames: Set<String> { Set(endpoints.compactMap(\.targetRef?.name)) }
}
