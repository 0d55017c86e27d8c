import Bytes

/// One state of a small world, in the numbers of its `StepCache`.
struct ClusterState {
  var nodes = SIMD8<Int32>()
  var budget: Budget
  /// The packets that arrive in order.
  var queue: [StepCache.Delivery] = []
  /// The packets that may arrive in any order. They are sorted, so that equal sets are equal.
  var delayed: [StepCache.Delivery] = []
  var history: Int32
  /// A bit for each slow worker, as `bit(of:at:)` gives it.
  var stalled: UInt16 = 0
  /// A bit for each member that is cut off.
  var isolated: UInt8 = 0

  static func bit(of worker: Worker, at member: UInt8) -> UInt16 { 1 << (member * 2 + worker.rawValue) }

  mutating func delay(_ packet: StepCache.Delivery) {
    delayed.insert(packet, at: delayed.firstIndex { $0.key > packet.key } ?? delayed.count)
  }

  mutating func dropPacketsOfIsolated() {
    guard isolated != 0 else { return }
    queue.removeAll { [isolated] in $0.from != $0.to && isolated & (1 << $0.from | 1 << $0.to) != 0 }
  }

  /// Covers everything but the budget.
  var fingerprint: UInt64 {
    var result = Fingerprint()
    for at in nodes.indices { result.add(UInt64(nodes[at])) }
    result.add(UInt64(history) << 32 | UInt64(stalled) << 8 | UInt64(isolated))
    result.add(UInt64(queue.count))
    for packet in queue { result.add(packet.key) }
    for packet in delayed { result.add(packet.key) }
    return result.value
  }
}

/// A 64-bit hash of a sequence of numbers, which costs much less than `Hasher`.
struct Fingerprint {
  private(set) var value: UInt64 = 0

  mutating func add(_ number: UInt64) {
    var mixer = SplitMix64(seed: value ^ number)
    value = mixer.next()
  }
}
