internal import KubeObject

/// The held addresses that another machine has announced.
///
/// A node without an API server cannot tell whether all masters are down or it alone is cut off, so it keeps its
/// addresses. An announcement tells it that the masters have chosen another holder. It then yields the address, until
/// a barrier that began after the announcement shows that its view of the Services is current.
struct AddressConflicts: Sendable {
  private struct Conflict {
    /// Nil once the address is yielded.
    var yieldAt: Duration?
    var precedesBarrier = false
  }

  private var conflicts: [IPAddress: Conflict] = [:]
  private var isBarrierPending = false

  var deadline: Duration? { conflicts.values.compactMap(\.yieldAt).min() }
  var yielded: Set<IPAddress> { Set(conflicts.filter { $0.value.yieldAt == nil }.keys) }

  func contains(_ address: IPAddress) -> Bool { conflicts[address] != nil }

  mutating func insert(_ address: IPAddress, yieldingAt uptime: Duration) {
    if conflicts[address] == nil { conflicts[address] = Conflict(yieldAt: uptime) }
  }

  /// Returns the addresses that are yielded from now on.
  mutating func expire(at uptime: Duration) -> [IPAddress] {
    let due = conflicts.filter { _, conflict in conflict.yieldAt.map { $0 <= uptime } ?? false }.keys.sorted()
    for address in due { conflicts[address]?.yieldAt = nil }
    return due
  }

  /// Returns whether the caller must ask for a barrier. At most one is pending.
  mutating func beginBarrier() -> Bool {
    guard !isBarrierPending, !conflicts.isEmpty else { return false }
    conflicts = conflicts.mapValues { Conflict(yieldAt: $0.yieldAt, precedesBarrier: true) }
    isBarrierPending = true
    return true
  }

  /// Returns the addresses about which the Services decide again.
  mutating func endBarrier() -> [IPAddress] {
    isBarrierPending = false
    let resolved = conflicts.filter(\.value.precedesBarrier).keys.sorted()
    for address in resolved { conflicts[address] = nil }
    return resolved
  }
}
