package import NIOCore

/// Sends a watcher's events from its connection's event loop, while the watcher's task stays suspended.
///
/// Waking a task costs several times as much as sending an event. The task still handles everything else: the initial
/// state, catching up, large objects, a client that has no room, and the end of the watch.
package final class EventOutlet: Sendable {
  let loop: any EventLoop
  let format: Int
  let encode: @Sendable ([CacheEvent]) -> ByteBuffer
  let hasRoom: @Sendable () -> Bool
  let send: @Sendable (ByteBuffer, _ events: Int) -> Void

  /// The closures are called on `loop`, and only during the watcher's `next`. Outlets with the same `format` must
  /// encode the same events to the same bytes.
  package init(
    on loop: any EventLoop, format: Int, encode: @escaping @Sendable ([CacheEvent]) -> ByteBuffer,
    hasRoom: @escaping @Sendable () -> Bool, send: @escaping @Sendable (ByteBuffer, _ events: Int) -> Void
  ) {
    self.loop = loop
    self.format = format
    self.encode = encode
    self.hasRoom = hasRoom
    self.send = send
  }
}
