internal import NIOCore

/// The idle watchers that one batch has brought events. Those with an outlet share one task on each event loop, so
/// that a connection sends the events of all its watchers in one write.
struct Wakeups {
  private struct Wakeup: Sendable {
    let subscriber: Subscriber
    let outlet: EventOutlet
    let continuation: UnsafeContinuation<Void, Never>
  }

  private var loops: [(loop: any EventLoop, wakeups: [Wakeup])] = []

  mutating func add(_ waiter: Subscriber.Waiter, of subscriber: Subscriber) {
    guard let outlet = waiter.outlet else { return waiter.continuation.resume() }
    var index = 0
    while index < loops.count, loops[index].loop !== outlet.loop { index += 1 }
    if index == loops.count { loops.append((outlet.loop, [])) }
    loops[index].wakeups.append(
      Wakeup(subscriber: subscriber, outlet: outlet, continuation: waiter.continuation))
  }

  /// Must be called once, or the watchers never wake.
  consuming func schedule() {
    for (loop, wakeups) in loops { loop.execute { Self.send(wakeups) } }
  }

  private static func send(_ wakeups: [Wakeup]) {
    var encoded = EncodedEvents()
    for wakeup in wakeups {
      let outlet = wakeup.outlet
      if outlet.hasRoom(), let events = wakeup.subscriber.takeEvents() {
        outlet.send(encoded.bytes(of: events, for: outlet), events.count)
      }
      wakeup.subscriber.suspendIfIdle(Subscriber.Waiter(continuation: wakeup.continuation, outlet: outlet))
    }
  }
}

/// The events that were last encoded in each format. Most watchers of a batch get the same.
private struct EncodedEvents {
  private var latest: [(format: Int, events: [CacheEvent], bytes: ByteBuffer)] = []

  mutating func bytes(of events: [CacheEvent], for outlet: EventOutlet) -> ByteBuffer {
    var index = 0
    while index < latest.count, latest[index].format != outlet.format { index += 1 }
    if index < latest.count {
      if latest[index].events == events { return latest[index].bytes }
      latest.remove(at: index)
    }
    let bytes = outlet.encode(events)
    latest.append((outlet.format, events, bytes))
    return bytes
  }
}
