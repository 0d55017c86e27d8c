internal import KubeTypes

/// A subset of Endpoints: each of its addresses serves each of its ports.
struct Subset: Equatable, Sendable {
  var ports: [BackendPort]
  var ready: [Backend.Address] = []
  var notReady: [Backend.Address] = []

  var count: Int { ready.count + notReady.count }
}

extension Subset {
  init(_ subset: EndpointSubset) {
    self.init(
      ports: subset.ports.map(BackendPort.init), ready: subset.addresses.map(Backend.Address.init),
      notReady: subset.notReadyAddresses.map(Backend.Address.init))
  }

  var view: EndpointSubset {
    .with {
      $0.addresses = ready.map(\.view)
      $0.notReadyAddresses = notReady.map(\.view)
      $0.ports = ports.map(\.endpointPort)
    }
  }
}

/// An address of one port, by its position among all addresses.
private struct Member: Hashable {
  let address: Int
  let isReady: Bool
}

extension [Subset] {
  /// Packs backends into the canonical form: each port is in one subset, ports with the same addresses share a
  /// subset, and everything is sorted. An address that is both ready and not ready for a port is not ready.
  init(packing backends: [Backend]) {
    var addresses: [Backend.Address] = []
    // Backends with the same ports are handled together, so the work does not grow with ports times addresses.
    var groupNumbers: [SliceGroup: Int] = [:]
    var groups: [[Member]] = []
    // Nil stands for the missing ports of a headless Service.
    var groupsByPort: [BackendPort?: [Int]] = [:]
    for backend in backends.sorted(by: { $0.address.identity < $1.address.identity }) {
      if addresses.last.map({ $0.identity != backend.address.identity }) ?? true {
        addresses.append(backend.address)
      }
      let key = SliceGroup(addressType: "", ports: backend.ports)
      let number = groupNumbers[key] ?? groups.count
      if number == groups.count {
        groupNumbers[key] = number
        groups.append([])
        let ports: [BackendPort?] = backend.ports.isEmpty ? [nil] : backend.ports
        for port in ports { groupsByPort[port, default: []].append(number) }
      }
      groups[number].append(Member(address: addresses.count - 1, isReady: backend.isReady))
    }
    var ports: [[Member]: [BackendPort]] = [:]
    for (numbers, entries) in Dictionary(grouping: groupsByPort, by: \.value) {
      let listed: [Member] = numbers.flatMap { groups[$0] }
      let readiness = [Int: Bool](listed.map { ($0.address, $0.isReady) }, uniquingKeysWith: { $0 && $1 })
      let members = readiness.sorted { $0.key < $1.key }.map { Member(address: $0.key, isReady: $0.value) }
      ports[members, default: []] += entries.compactMap(\.key)
    }
    let subsets = ports.map { members, ports in
      Subset(
        ports: ports.sorted(), ready: members.filter(\.isReady).map { addresses[$0.address] },
        notReady: members.filter { !$0.isReady }.map { addresses[$0.address] })
    }
    self = subsets.sorted { $0.ports.lexicographicallyPrecedes($1.ports) }
  }

  /// Packing takes memory for each pair of an address and a port, and one object can describe hundreds of millions.
  private static let pairLimit = 250_000

  /// The same addresses and ports in the canonical form. Beyond `pairLimit` only the ports are sorted.
  var repacked: [Subset] {
    guard reduce(0, { $0 + $1.count * $1.ports.count }) <= Self.pairLimit else {
      return filter { $0.count > 0 }.map {
        Subset(ports: $0.ports.sorted(), ready: $0.ready, notReady: $0.notReady)
      }
    }
    var backends: [Backend] = []
    for subset in self {
      backends += subset.ready.map { Backend(address: $0, isReady: true, ports: subset.ports) }
      backends += subset.notReady.map { Backend(address: $0, isReady: false, ports: subset.ports) }
    }
    return [Subset](packing: backends)
  }

  /// Returns the subsets cut down to this many addresses, or nil if they have no more than that. Ready addresses
  /// are kept first, and each subset keeps its share.
  func truncated(to capacity: Int) -> [Subset]? {
    let ready = reduce(0) { $0 + $1.ready.count }
    let notReady = reduce(0) { $0 + $1.notReady.count }
    guard ready + notReady > capacity else { return nil }
    let cutsReady = ready > capacity
    let (total, allowed) = cutsReady ? (ready, capacity) : (notReady, capacity - ready)
    var room = allowed
    func share(of addresses: [Backend.Address]) -> [Backend.Address] {
      let count = Swift.min((addresses.count * allowed + total - 1) / total, room)
      room -= count
      return [Backend.Address](addresses.prefix(count))
    }
    let cut = map { subset in
      cutsReady
        ? Subset(ports: subset.ports, ready: share(of: subset.ready))
        : Subset(ports: subset.ports, ready: subset.ready, notReady: share(of: subset.notReady))
    }
    return cut.repacked
  }
}
