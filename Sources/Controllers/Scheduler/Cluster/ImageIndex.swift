/// Which nodes have which images.
struct ImageIndex: Sendable {
  struct Entry: Sendable {
    fileprivate(set) var size: Int
    fileprivate(set) var nodeCount = 0
    /// One bit for each slot.
    fileprivate var words: [UInt64] = []

    func isOn(_ slot: NodeSlot) -> Bool {
      slot >> 6 < words.count && words[slot >> 6] >> (slot & 63) & 1 == 1
    }

    fileprivate mutating func toggle(_ slot: NodeSlot) {
      while words.count <= slot >> 6 { words.append(0) }
      nodeCount += isOn(slot) ? -1 : 1
      words[slot >> 6] ^= 1 << (slot & 63)
    }
  }

  private(set) var entries: [String: Entry] = [:]

  mutating func replace(_ old: [NodeInfo.Image], with new: [NodeInfo.Image], on slot: NodeSlot) {
    guard old != new else { return }
    for image in old {
      entries[image.name]?.toggle(slot)
      if entries[image.name]?.nodeCount == 0 { entries[image.name] = nil }
    }
    for image in new { entries[image.name, default: Entry(size: image.size)].toggle(slot) }
  }
}
