package import NIOCore
internal import Synchronization

/// Caps the connections of a listener, so that they cannot use up the descriptors of the process.
///
/// At the cap, idle connections are closed to make room. If none is idle, the new connection is closed. A
/// connection counts as idle until its handler says otherwise through its ``ConnectionSlot``.
package final class ConnectionLimit: Sendable {
  /// How many descriptors may be in use beyond the maximum, by connections that are about to close.
  package static let overshoot = 8
  /// How long to wait after a search for idle connections has found none.
  private static let searchPause = TimeAmount.milliseconds(50)
  /// A client that is between two requests for less than this does not count as idle.
  private static let leastIdleTime = TimeAmount.seconds(1)
  private static let reportInterval = TimeAmount.seconds(60)

  private struct State {
    var slots: [ObjectIdentifier: ConnectionSlot] = [:]
    /// The connections of `slots` that were refused or evicted.
    var closing: Set<ObjectIdentifier> = []
    var nextSearch = NIODeadline.distantPast
    var nextReport = NIODeadline.distantPast
  }

  package let maximum: Int
  private let onFull: @Sendable () -> Void
  private let state = Mutex(State())

  /// `onFull` is called at most once a minute while connections arrive at the cap, so that it can be logged.
  package init(maximum: Int, onFull: @escaping @Sendable () -> Void = {}) {
    precondition(maximum > 0, "a listener must accept at least one connection")
    self.maximum = maximum
    self.onFull = onFull
  }

  /// The slot of an accepted connection, or nil if the connection is already closed.
  package func slot(of channel: any Channel) -> ConnectionSlot? {
    state.withLock { $0.slots[ObjectIdentifier(channel)] }
  }

  /// Whether accepting should wait for connections that are about to close.
  var isWaitingForCloses: Bool {
    state.withLock { $0.slots.count >= maximum + Self.overshoot && !$0.closing.isEmpty }
  }

  /// Counts `channel` until it closes. Returns false if there is no room, and the caller must then close it.
  func admit(_ channel: any Channel, now: NIODeadline) -> Bool {
    let key = ObjectIdentifier(channel)
    let slot = ConnectionSlot(channel, acceptedAt: now)
    var evicted: [ConnectionSlot] = []
    var shouldReport = false
    let isAdmitted = state.withLock { state in
      if state.slots.count - state.closing.count >= maximum {
        evicted = chooseEvictions(&state, now: now)
        shouldReport = now >= state.nextReport
        if shouldReport { state.nextReport = now + Self.reportInterval }
      }
      let hasRoom =
        state.slots.count - state.closing.count < maximum && state.slots.count < maximum + Self.overshoot
      state.slots[key] = slot
      if !hasRoom { state.closing.insert(key) }
      return hasRoom
    }
    channel.closeFuture.whenComplete { _ in
      self.state.withLock { state in
        state.slots[key] = nil
        state.closing.remove(key)
      }
    }
    for slot in evicted { evict(slot) }
    if shouldReport { onFull() }
    return isAdmitted
  }

  /// Chooses several at once, because the search visits every connection.
  private func chooseEvictions(_ state: inout State, now: NIODeadline) -> [ConnectionSlot] {
    guard now >= state.nextSearch else { return [] }
    var unused: [ConnectionSlot] = []
    var idle: [(slot: ConnectionSlot, since: NIODeadline)] = []
    for (key, slot) in state.slots where !state.closing.contains(key) {
      switch slot.activity {
      case .unused: unused.append(slot)
      case .idle(let since) where now - since >= Self.leastIdleTime: idle.append((slot, since))
      case .idle, .busy: break
      }
    }
    let count = max(1, maximum / 32)
    let chosen: [ConnectionSlot]
    if unused.count > count || idle.isEmpty {
      unused = Self.ofHeaviestAddresses(unused)
      // The oldest were there before the flood, and the newest have had no time for a request yet.
      unused.sort { $0.acceptedAt < $1.acceptedAt }
      chosen = Array(unused.dropFirst(max(0, unused.count - count) / 2).prefix(count))
    } else {
      chosen = idle.sorted { $0.since < $1.since }.prefix(count).map(\.slot)
    }
    if chosen.isEmpty { state.nextSearch = now + Self.searchPause }
    for slot in chosen { state.closing.insert(ObjectIdentifier(slot.channel)) }
    return chosen
  }

  /// Returns the connections of the addresses that have more than half as many as the one with the most, so that a
  /// flood does not displace another client's handshake.
  private static func ofHeaviestAddresses(_ slots: [ConnectionSlot]) -> [ConnectionSlot] {
    let groups = Dictionary(grouping: slots, by: \.address).values
    let most = groups.map(\.count).max() ?? 0
    return groups.filter { 2 * $0.count > most }.flatMap { $0 }
  }

  private func evict(_ slot: ConnectionSlot) {
    slot.channel.eventLoop.execute {
      // The end of a response may still be on its way to a slow client.
      guard slot.activity != .busy, slot.channel.unsentBytes == 0 else {
        return self.state.withLock { _ = $0.closing.remove(ObjectIdentifier(slot.channel)) }
      }
      slot.channel.pipeline.fireUserInboundEventTriggered(ConnectionEvicted())
      slot.channel.close(promise: nil)
    }
  }
}

/// The inbound user event of an idle connection that is about to be closed to make room. A handler may still
/// write a last message, such as GOAWAY.
package struct ConnectionEvicted: Sendable {}
