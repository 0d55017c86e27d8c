import KubeObject

/// The placed pods, grouped by their labels, so that a selector is matched once for all replicas.
struct PodGroups: Sendable {
  typealias Group = Interned<PodLabels>

  private static let indexedKeyLimit = 64

  /// The number of each group's pods on each node.
  private(set) var placements: [Group: [NodeSlot: Int]] = [:]
  /// The groups by label key and value. Only keys that selectors have asked for are indexed.
  private var index: [String: [String: Set<Group>]] = [:]

  mutating func count(_ group: Group, on slot: NodeSlot, sign: Int) {
    let isNew = placements[group] == nil
    placements[group, default: [:]].adjust(slot, by: sign)
    let isGone = placements[group]?.isEmpty == true
    if isGone { placements[group] = nil }
    guard isNew || isGone, !index.isEmpty else { return }
    for label in group.value.labels.all {
      if isNew {
        index[label.key]?[label.value, default: []].insert(group)
      } else {
        index[label.key]?[label.value]?.remove(group)
        if index[label.key]?[label.value]?.isEmpty == true { index[label.key]?[label.value] = nil }
      }
    }
  }

  /// Returns each group that the selector may match, once, in no particular order.
  mutating func candidates(for selector: LabelSelector) -> [Group] {
    guard !selector.isNothing else { return [] }
    var best: [Set<Group>]?
    func size(_ sets: [Set<Group>]) -> Int { sets.reduce(0) { $0 + $1.count } }
    for requirement in selector.anchors {
      buildIndex(for: requirement.key)
      let sets = Set(requirement.values.map(\.text)).compactMap { index[requirement.key]?[$0] }
      if size(sets) < best.map(size) ?? .max { best = sets }
    }
    return best.map { Array($0.joined()) } ?? Array(placements.keys)
  }

  private mutating func buildIndex(for key: String) {
    guard index[key] == nil else { return }
    if index.count >= Self.indexedKeyLimit { index.removeAll() }
    var groups: [String: Set<Group>] = [:]
    for group in placements.keys {
      if let value = group.value.labels[key] { groups[value, default: []].insert(group) }
    }
    index[key] = groups
  }
}
