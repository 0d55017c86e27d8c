internal import KubeTypes

/// Distributes endpoints over EndpointSlices with as few writes as possible (KEP-752). Every write goes to every
/// node, so fewer writes matter more than full slices, and an endpoint never moves while it keeps its ports.
///
/// Invariant: every stored slice that was passed in is either in one draft or obsolete.
struct SlicePacking: Sendable {
  var drafts: [SliceDraft] = []
  private(set) var obsolete: [SliceDraft.Stored] = []
  private let capacity: Int

  /// Stored endpoints keep their hints if `keepsHints` is set.
  init(
    _ desired: [SliceGroup: [SliceEndpoint]], into slices: [EndpointSlice], capacity: Int,
    keepsHints: Bool = false
  ) {
    precondition(capacity > 0, "a slice must have room for an endpoint")
    self.capacity = capacity
    let existing = Dictionary(grouping: slices.map(SliceDraft.init), by: \.group)
    for group in Set(desired.keys).union(existing.keys).sorted() {
      var updated = existing[group] ?? []
      let added = Self.update(&updated, to: desired[group] ?? [], keepsHints: keepsHints)
      obsolete += updated.filter(\.endpoints.isEmpty).compactMap(\.stored)
      updated.removeAll(where: \.endpoints.isEmpty)
      place(added[...], of: group, in: &updated)
      drafts += updated
    }
  }

  /// Turns pairs of a creation and a deletion into one update. The address type of a slice is immutable.
  mutating func reuseObsoleteSlices() {
    for index in drafts.indices where drafts[index].stored == nil {
      let group = drafts[index].group
      let match =
        obsolete.firstIndex { $0.group == group }
        ?? obsolete.firstIndex { $0.group.addressType == group.addressType }
      if let match { drafts[index].stored = obsolete.remove(at: match) }
    }
  }

  /// Updates and removes endpoints where they are, and returns those that are in no slice yet.
  private static func update(_ drafts: inout [SliceDraft], to desired: [SliceEndpoint], keepsHints: Bool)
    -> [SliceEndpoint]
  {
    var unplaced = Dictionary(desired.map { ($0.identity, $0) }) { _, last in last }
    for index in drafts.indices {
      drafts[index].endpoints = drafts[index].endpoints.compactMap { stored in
        var endpoint = unplaced.removeValue(forKey: stored.identity)
        if keepsHints { endpoint?.hints = stored.hints }
        return endpoint
      }
    }
    return desired.compactMap { unplaced.removeValue(forKey: $0.identity) }
  }

  private func place(_ added: ArraySlice<SliceEndpoint>, of group: SliceGroup, in drafts: inout [SliceDraft])
  {
    guard !added.isEmpty else { return }
    var rest = added
    func fill(_ draft: inout SliceDraft) {
      let taken = rest.prefix(max(0, capacity - draft.endpoints.count))
      draft.endpoints += taken
      rest = rest.dropFirst(taken.count)
    }
    let fullestFirst = drafts.indices.sorted { drafts[$0].endpoints.count > drafts[$1].endpoints.count }
    // Slices that are written anyway take endpoints for free.
    for index in fullestFirst where drafts[index].isChanged { fill(&drafts[index]) }
    while !rest.isEmpty {
      // One more slice is written in any case: a stored one if the whole rest fits, else a new one.
      if let index = fullestFirst.first(where: { drafts[$0].endpoints.count + rest.count <= capacity }) {
        fill(&drafts[index])
      } else {
        drafts.append(SliceDraft(group: group, endpoints: []))
        fill(&drafts[drafts.count - 1])
      }
    }
  }
}
