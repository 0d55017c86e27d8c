internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// The slices of a Service that one reconciliation looks at, and the endpoints that belong in them. After changes
/// of a few pods these are a few slices, however large the Service is.
///
/// Invariant: no desired endpoint is in a slice outside the scope.
struct SliceScope {
  /// How many slices with room are considered for new endpoints.
  private static let candidates = 4

  private let service: SelectingService
  private let cache: Cache
  private var resolvedPorts = SelectingService.ResolvedPorts()
  private(set) var slices: [EndpointSlice] = []
  private(set) var desired: [SliceGroup: [SliceEndpoint]] = [:]
  /// The pods that are left out because their node does not exist.
  private(set) var podsWithoutNode: [Pod] = []
  /// The silent nodes that have a ready endpoint. Only the whole Service tells whether those can be avoided.
  private(set) var silentNodes: Set<String?> = []
  private var avoided: Set<String> = []

  /// The whole Service.
  init(_ service: SelectingService, slices: [EndpointSlice], cache: Cache) {
    (self.service, self.cache, self.slices) = (service, cache, slices)
    for pod in service.pods(in: cache) { add(pod, families: service.sliceFamilies) }
    if !silentNodes.isEmpty { avoidSilentNodes() }
  }

  /// The part of the Service that these changes affect.
  init(
    _ service: SelectingService, changes: ServiceTracker.Changes, slices all: [EndpointSlice],
    index: SliceIndex, cache: Cache
  ) {
    (self.service, self.cache) = (service, cache)
    var names = changes.slices
    for pod in changes.pods {
      names.formUnion(index.slices(of: service.key, holding: pod, in: cache).map(\.name))
    }
    for pod in service.pods(named: changes.pods, in: cache) { add(pod, families: service.sliceFamilies) }
    let placed = Set(all.filter { names.contains($0.name) }.flatMap(\.podNames))
    for (group, endpoints) in desired
    where endpoints.contains(where: { !placed.contains($0.target?.name ?? "") }) {
      let roomy = index.slices(of: service.key, withRoomIn: group, in: cache)
      names.formUnion(roomy.prefix(Self.candidates).map(\.name))
    }
    // A placeholder has to go when its family gets endpoints.
    for family in service.sliceFamilies {
      let placeholder = SliceGroup(addressType: family.rawValue, ports: [])
      names.formUnion(index.slices(of: service.key, withRoomIn: placeholder, in: cache).prefix(1).map(\.name))
    }
    slices = all.filter { names.contains($0.name) }
    // The other pods of these slices may have their address of the other family in a slice outside the scope.
    for family in service.sliceFamilies {
      let others = Set(slices.filter { $0.addressType == family.rawValue }.flatMap(\.podNames))
      for pod in service.pods(named: others.subtracting(changes.pods), in: cache) {
        add(pod, families: [family])
      }
    }
  }

  /// The value of `NodeSilence.endpointsAnnotation` for a slice.
  func avoidedEndpoints(in slice: EndpointSlice) -> String? {
    guard !avoided.isEmpty else { return nil }
    let addresses = slice.endpoints.flatMap(\.addresses).filter(avoided.contains)
    return addresses.isEmpty ? nil : addresses.joined(separator: ",")
  }

  /// The last endpoints of a port stay, because a node that has only paused is better than none.
  private mutating func avoidSilentNodes() {
    for (group, endpoints) in desired {
      let ready = endpoints.indices.filter { endpoints[$0].isReady == true }
      let silent = ready.filter { silentNodes.contains(endpoints[$0].nodeName) }
      guard silent.count < ready.count || PlantedControllerBug.avoidsLastEndpoints.isPlanted else { continue }
      for index in silent {
        desired[group]?[index].avoid()
        avoided.formUnion(endpoints[index].addresses)
      }
    }
  }

  private mutating func add(_ pod: Pod, families: [IPAddress.Family]) {
    let addresses = pod.endpointAddresses.filter { families.contains($0.family) }
    guard !addresses.isEmpty else { return }
    let node = cache.get(Node.self, name: pod.spec.nodeName)
    guard node != nil || service.publishesNotReadyAddresses else { return podsWithoutNode.append(pod) }
    let ports = service.ports(of: pod, resolved: &resolvedPorts)
    for address in addresses {
      var endpoint = SliceEndpoint(pod, at: address, in: node?.zone, of: service)
      if endpoint.isReady == true, !service.publishesNotReadyAddresses, node?.silence != nil {
        silentNodes.insert(endpoint.nodeName)
      }
      endpoint.hints = service.hinting.hints(for: endpoint)
      desired[SliceGroup(addressType: address.family.rawValue, ports: ports), default: []].append(endpoint)
    }
  }
}

extension SelectingService {
  var sliceFamilies: [IPAddress.Family] { families.isEmpty ? [.v4, .v6] : families }
}
