internal import KubeObject
internal import KubeTypes

/// The Services and their EndpointSlices, and which Services have changed.
///
/// Invariant: `sliceOwners` names the list of `slices` that has each slice, and no list is empty.
struct ServiceDirectory: Sendable {
  static let ownerLabel = "kubernetes.io/service-name"

  private(set) var services: [ObjectKey: ServiceInfo] = [:]
  private var slices: [ObjectKey: [String: SliceInfo]] = [:]
  private var sliceOwners: [ObjectKey: ObjectKey] = [:]
  var changed = ChangeQueue()
  private let nodeName: String

  init(nodeName: String) { self.nodeName = nodeName }

  /// The Service's first slices by name, until they have `limit` endpoints and ports, and how many others it has.
  func slices(of service: ObjectKey, limit: Int) -> (read: [SliceInfo], unread: Int) {
    let all = (slices[service] ?? [:]).sorted { $0.key < $1.key }
    var (read, size): ([SliceInfo], Int) = ([], 0)
    for (_, slice) in all where size < limit {
      read.append(slice)
      size += slice.ports.count + slice.members.count
    }
    return (read, all.count - read.count)
  }

  mutating func markAllChanged() {
    for key in services.keys.sorted() { changed.insert(key) }
  }

  mutating func put(_ service: Service) { set(ServiceInfo(service), for: service.key) }

  mutating func removeService(_ key: ObjectKey) { set(nil, for: key) }

  mutating func replaceServices(_ all: some Sequence<Service>) {
    var gone = Set(services.keys)
    for service in all {
      gone.remove(service.key)
      put(service)
    }
    for key in gone.sorted() { removeService(key) }
  }

  /// Returns the Service whose endpoints this has changed, if any.
  @discardableResult
  mutating func put(_ slice: EndpointSlice) -> ObjectKey? {
    let key = slice.key
    guard let ownerName = slice.labels[Self.ownerLabel] else {
      removeSlice(key)
      return nil
    }
    let owner = ObjectKey(namespace: key.namespace, name: ownerName)
    let info = SliceInfo(slice, nodeName: nodeName)
    guard slices[owner]?[key.name] != info else { return nil }
    removeSlice(key)
    sliceOwners[key] = owner
    slices[owner, default: [:]][key.name] = info
    changed.insert(owner)
    return owner
  }

  mutating func removeSlice(_ key: ObjectKey) {
    guard let owner = sliceOwners.removeValue(forKey: key) else { return }
    slices[owner]?[key.name] = nil
    if slices[owner]?.isEmpty == true { slices[owner] = nil }
    changed.insert(owner)
  }

  mutating func replaceSlices(_ all: some Sequence<EndpointSlice>) {
    var gone = Set(sliceOwners.keys)
    for slice in all {
      gone.remove(slice.key)
      put(slice)
    }
    for key in gone.sorted() { removeSlice(key) }
  }

  private mutating func set(_ info: ServiceInfo?, for key: ObjectKey) {
    guard services[key] != info else { return }
    services[key] = info
    changed.insert(key)
  }
}
