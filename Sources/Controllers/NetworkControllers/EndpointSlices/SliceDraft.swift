internal import KubeTypes

/// What the endpoints of one EndpointSlice have in common.
struct SliceGroup: Hashable, Comparable, Sendable {
  let addressType: String
  /// Sorted.
  let ports: [BackendPort]

  /// A group is looked up for each pod, and may have thousands of ports.
  func hash(into hasher: inout Hasher) {
    hasher.combine(addressType)
    hasher.combine(ports.count)
    hasher.combine(ports.prefix(16))
  }

  static func < (one: Self, other: Self) -> Bool {
    one.addressType == other.addressType
      ? one.ports.lexicographicallyPrecedes(other.ports) : one.addressType < other.addressType
  }
}

extension SliceGroup {
  init(_ slice: EndpointSlice) {
    self.init(addressType: slice.addressType, ports: slice.ports.map(BackendPort.init).sorted())
  }
}

/// An EndpointSlice as it is meant to be, and the stored one that it replaces.
struct SliceDraft: Sendable {
  struct Stored: Sendable {
    let slice: EndpointSlice
    let group: SliceGroup
    let endpoints: [SliceEndpoint]
  }

  let group: SliceGroup
  var endpoints: [SliceEndpoint]
  var stored: Stored?

  /// Whether the ports or the endpoints have to be written.
  var isChanged: Bool { stored.map { $0.group != group || $0.endpoints != endpoints } ?? true }
}

extension SliceDraft {
  init(_ slice: EndpointSlice) {
    self.init(group: SliceGroup(slice), endpoints: slice.endpoints.map(SliceEndpoint.init))
    stored = Stored(slice: slice, group: group, endpoints: endpoints)
  }
}
