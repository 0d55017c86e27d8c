internal import KubeObject
internal import KubeTypes

/// The Services and their EndpointSlices, and which Services have changed.
///
/// Invariant: `sliceOwners` names the list of `slices` that has each slice, and no list is empty.
struct ServiceDirectory: Sendable {
  private static let ownerLabel = "kubernetes.io/service-name"

  private(set) var services: [ObjectKey: ServiceInfo] = [:]
  private(set) var slices: [ObjectKey: [SliceInfo]] = [:]
  private var sliceOwners: [ObjectKey: ObjectKey] = [:]
  private var changed: Set<ObjectKey> = []
  private let nodeName: String

  init(nodeName: String) { self.nodeName = nodeName }

  var hasChanges: Bool { !changed.isEmpty }

  mutating func takeChanged() -> [ObjectKey] {
    defer { changed = [] }
    return changed.sorted()
  }

  mutating func markAllChanged() { changed.formUnion(services.keys) }

  mutating func put(_ service: Service) { set(ServiceInfo(service), for: service.key) }

  mutating func removeService(_ key: ObjectKey) { set(nil, for: key) }

  mutating func replaceServices(_ all: some Sequence<Service>) {
    var gone = Set(services.keys)
    for service in all {
      gone.remove(service.key)
      put(service)
    }
    for key in gone { removeService(key) }
  }

  mutating func put(_ slice: EndpointSlice) {
    let key = slice.key
    guard let ownerName = slice.labels[Self.ownerLabel] else { return removeSlice(key) }
    let owner = ObjectKey(namespace: key.namespace, name: ownerName)
    let info = SliceInfo(slice, nodeName: nodeName)
    guard slices[owner]?.contains(info) != true else { return }
    removeSlice(key)
    sliceOwners[key] = owner
    slices[owner, default: []].append(info)
    changed.insert(owner)
  }

  mutating func removeSlice(_ key: ObjectKey) {
    guard let owner = sliceOwners.removeValue(forKey: key) else { return }
    let rest = slices[owner]?.filter { $0.name != key.name } ?? []
    slices[owner] = rest.isEmpty ? nil : rest
    changed.insert(owner)
  }

  mutating func replaceSlices(_ all: some Sequence<EndpointSlice>) {
    var gone = Set(sliceOwners.keys)
    for slice in all {
      gone.remove(slice.key)
      put(slice)
    }
    for key in gone { removeSlice(key) }
  }

  private mutating func set(_ info: ServiceInfo?, for key: ObjectKey) {
    guard services[key] != info else { return }
    services[key] = info
    changed.insert(key)
  }
}
