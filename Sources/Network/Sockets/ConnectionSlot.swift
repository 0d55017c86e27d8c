internal import NIOCore
internal import Synchronization

/// Tells a ``ConnectionLimit`` whether a connection may be closed to make room. Marking takes no lock, so it
/// can be done for every request.
package final class ConnectionSlot: Sendable {
  enum Activity: Equatable {
    /// The connection has never been busy.
    case unused
    case busy
    case idle(since: NIODeadline)
  }

  private static let unusedMark: UInt64 = 0
  private static let busyMark = UInt64.max

  let channel: any Channel
  let acceptedAt: NIODeadline
  /// The client's IP address, if it has one.
  let address: String?
  /// One of the two marks, or the uptime in nanoseconds at which the connection became idle.
  private let mark = Atomic(ConnectionSlot.unusedMark)

  init(_ channel: any Channel, acceptedAt: NIODeadline) {
    self.channel = channel
    self.acceptedAt = acceptedAt
    address = channel.remoteAddress?.ipAddress
  }

  var activity: Activity {
    switch mark.load(ordering: .relaxed) {
    case Self.unusedMark: .unused
    case Self.busyMark: .busy
    case let since: .idle(since: .uptimeNanoseconds(since))
    }
  }

  /// The connection serves a request, and must not be closed. Call this on the connection's event loop.
  package func markBusy() {
    mark.store(Self.busyMark, ordering: .relaxed)
  }

  /// The connection has no request left. This does nothing unless it was busy. Call it on the connection's
  /// event loop.
  package func markIdle() {
    guard mark.load(ordering: .relaxed) == Self.busyMark else { return }
    mark.store(max(1, channel.eventLoop.now.uptimeNanoseconds), ordering: .relaxed)
  }
}
