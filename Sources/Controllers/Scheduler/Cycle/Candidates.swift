import Bytes

/// Nodes on their way through the filters. Each filter runs over all that are left, in a tight loop.
struct Candidates: Sendable {
  struct Rejected: Sendable {
    var slot: NodeSlot
    var reason: Rejection
  }

  var slots: [NodeSlot] = []
  var rejected: [Rejected] = []

  /// Keeps the nodes for which the test returns no reason.
  @inline(__always)
  mutating func filter(_ test: (NodeSlot) -> Rejection) {
    var kept = 0
    for index in slots.indices {
      let slot = slots[index]
      let reason = test(slot)
      if reason.rawValue == 0 {
        slots[kept] = slot
        kept += 1
      } else {
        rejected.append(Rejected(slot: slot, reason: reason))
      }
    }
    slots.removeLast(slots.count - kept)
  }
}

/// The nodes that fit, and the sum of the weighted scores of each.
struct Scores: Sendable {
  let slots: [NodeSlot]
  var totals: [Int]

  /// Returns one of the nodes with the highest score.
  func best(using random: inout SplitMix64) -> NodeSlot {
    let highest = totals.max()
    var remaining = random.below(totals.count { $0 == highest })
    for position in totals.indices where totals[position] == highest {
      if remaining == 0 { return slots[position] }
      remaining -= 1
    }
    preconditionFailure("no node has the highest score")
  }
}
