internal import NIOCore
internal import Synchronization

/// Ends one connection of a server that goes on, without failing a request.
package final class ConnectionDrain: Sendable {
  private let hasBegun = Atomic(false)
  private let pendingRequests = Atomic(0)
  private let lastObserver = Atomic(0)
  /// Invariant: it is nil once the client has been told, so each observer runs at most once.
  private let observers = Mutex<[Int: @Sendable () -> Void]?>([:])

  /// `observer` should end a response that would last, such as a watch. It runs when the client has been told to use
  /// another connection, or at once if that has happened. The result is for `removeObserver`.
  package func addObserver(_ observer: @escaping @Sendable () -> Void) -> Int {
    let id = lastObserver.add(1, ordering: .relaxed).newValue
    if observers.withLock({ $0?[id] = observer }) == nil { observer() }
    return id
  }

  package func removeObserver(_ id: Int) { _ = observers.withLock { $0?.removeValue(forKey: id) } }

  /// Whether a request waits for the head of its response.
  var isBusy: Bool { pendingRequests.load(ordering: .relaxed) > 0 }

  /// Returns the handler for this connection's requests.
  func tracking(_ handler: @escaping WebServer.Handler) -> WebServer.Handler {
    { request in
      var request = request
      request.drain = self
      self.pendingRequests.add(1, ordering: .relaxed)
      defer { self.pendingRequests.subtract(1, ordering: .relaxed) }
      return await handler(request)
    }
  }

  func begin(on channel: any Channel) {
    guard !hasBegun.exchange(true, ordering: .relaxed) else { return }
    channel.eventLoop.execute {
      channel.pipeline.fireUserInboundEventTriggered(WebDrain.release)
      for observer in (self.observers.withLock { $0.take() } ?? [:]).values { observer() }
    }
  }
}
