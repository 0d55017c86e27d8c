internal import KubeObject
internal import KubeTypes

/// The ready endpoints of headless Services, which have no routes.
///
/// Invariant: `owners` names the list of `services` that has each slice, and no list is empty.
struct HeadlessPods: Sendable {
  private var services: [ObjectKey: [String: [IPAddress]]] = [:]
  private var owners: [ObjectKey: ObjectKey] = [:]

  var keys: [ObjectKey] { Array(services.keys) }

  func addresses(of service: ObjectKey) -> [IPAddress] { services[service]?.values.flatMap(\.self) ?? [] }

  /// Takes any slice.
  mutating func put(_ slice: EndpointSlice) {
    remove(slice.key)
    guard slice.isHeadless, let name = slice.labels[ServiceDirectory.ownerLabel] else { return }
    let owner = ObjectKey(namespace: slice.key.namespace, name: name)
    owners[slice.key] = owner
    services[owner, default: [:]][slice.name] = slice.endpoints.filter { $0.conditions.ready != false }
      .compactMap { $0.addresses.first.flatMap { IPAddress($0) } }
  }

  mutating func remove(_ slice: ObjectKey) {
    guard let owner = owners.removeValue(forKey: slice) else { return }
    services[owner]?[slice.name] = nil
    if services[owner]?.isEmpty == true { services[owner] = nil }
  }
}

extension EndpointSlice {
  var isHeadless: Bool { labels["service.kubernetes.io/headless"] != nil }
}
