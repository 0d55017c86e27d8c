/// The sets of NUMA nodes that could meet a request for one resource.
struct TopologyHints {
  /// A CPU or a device.
  struct Unit: Hashable {
    enum State {
      case free, taken
      /// The pod has it already, so each hint must include one of its nodes.
      case own
    }

    let nodes: NUMANodes
    let state: State
  }

  let possible: Set<NUMANodes>
  /// Those that have no more nodes than the request would need on an idle machine.
  let preferred: Set<NUMANodes>

  /// Returns nil if no unit is on one of the machine's nodes, so that the resource has no say.
  init?(count: Int, units: [Unit], machineNodes: NUMANodes) {
    // A plugin can offer thousands of devices, but only a few kinds of them.
    let kinds = Dictionary(
      units.map { (Unit(nodes: $0.nodes.intersection(machineNodes), state: $0.state), 1) },
      uniquingKeysWith: +
    ).filter { !$0.key.nodes.isEmpty }
    guard !kinds.isEmpty else { return nil }
    func amount(on nodes: NUMANodes, _ states: [Unit.State]) -> Int {
      kinds.reduce(0) {
        states.contains($1.key.state) && !nodes.isDisjoint(with: $1.key.nodes) ? $0 + $1.value : $0
      }
    }
    let all = kinds.keys.reduce(NUMANodes()) { $0.union($1.nodes) }
    let sufficient = all.subsets.filter { amount(on: $0, [.free, .taken, .own]) >= count }
    let (fewest, own) = (sufficient.map(\.count).min(), amount(on: all, [.own]))
    possible = Set(
      sufficient.filter { amount(on: $0, [.free, .own]) >= count && amount(on: $0, [.own]) == own })
    preferred = possible.filter { $0.count == fewest }
  }
}
