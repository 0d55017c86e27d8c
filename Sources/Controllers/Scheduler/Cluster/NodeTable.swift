import KubeObject

/// The index of a node in the scheduler's arrays.
typealias NodeSlot = Int

/// The nodes and what is on them, in arrays that are indexed by slot.
///
/// A name has a slot while its Node exists or a pod is on it: the two watches are not ordered.
struct NodeTable: Sendable {
  private(set) var names: [String] = []
  private(set) var infos: [NodeInfo?] = []
  private(set) var usages: [NodeUsage] = []
  /// Changes whenever a slot's info or usage does, and is never zero.
  private(set) var versions: [UInt32] = []
  var pods: [[PodInfo]] = []
  /// How many volumes of a node's pods use each claim.
  private(set) var claims: [[ObjectKey: Int]] = []
  /// The number of Nodes that exist.
  private(set) var count = 0

  private var slots: [String: NodeSlot] = [:]
  private var freeSlots: [NodeSlot] = []
  private var cachedOrder: [NodeSlot]?

  var slotCount: Int { names.count }

  /// Returns the slot of a Node that exists.
  func slot(ofNode name: String) -> NodeSlot? { slots[name].flatMap { infos[$0] == nil ? nil : $0 } }

  mutating func reserveSlot(_ name: String) -> NodeSlot {
    if let slot = slots[name] { return slot }
    if freeSlots.isEmpty {
      freeSlots.append(slotCount)
      names.append("")
      infos.append(nil)
      usages.append(NodeUsage())
      versions.append(1)
      pods.append([])
      claims.append([:])
    }
    let slot = freeSlots.removeLast()
    names[slot] = name
    slots[name] = slot
    return slot
  }

  mutating func releaseIfUnused(_ slot: NodeSlot) {
    guard infos[slot] == nil, pods[slot].isEmpty else { return }
    assert(usages[slot] == NodeUsage(), "a node without pods is in use")
    slots[names[slot]] = nil
    freeSlots.append(slot)
  }

  mutating func setInfo(_ info: NodeInfo?, at slot: NodeSlot) {
    count += (info == nil ? 0 : 1) - (infos[slot] == nil ? 0 : 1)
    if info?.labels != infos[slot]?.labels { cachedOrder = nil }
    infos[slot] = info
    touch(slot)
  }

  mutating func count(_ pod: PodInfo, on slot: NodeSlot, sign: Int) {
    usages[slot].count(pod.footprint.value, sign: sign)
    for claim in pod.claimKeys { claims[slot].adjust(claim, by: sign) }
    touch(slot)
  }

  /// Returns the existing nodes, taking one of each zone in turn, so that any sample of them has every zone.
  mutating func order() -> [NodeSlot] {
    if let cachedOrder { return cachedOrder }
    var seen: [String: Int] = [:]
    var rounds: [[NodeSlot]] = []
    for slot in infos.indices {
      guard let labels = infos[slot]?.labels else { continue }
      let zone = labels[Label.zone] ?? ""
      let round = seen[zone, default: 0]
      seen[zone] = round + 1
      if round == rounds.count { rounds.append([]) }
      rounds[round].append(slot)
    }
    let order = Array(rounds.joined())
    cachedOrder = order
    return order
  }

  private mutating func touch(_ slot: NodeSlot) { versions[slot] = max(versions[slot] &+ 1, 1) }
}
