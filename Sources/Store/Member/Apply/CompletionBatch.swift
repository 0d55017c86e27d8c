internal import NIOCore

/// Completions gathered over a batch and handed to each event loop in one go.
struct CompletionBatch {
  private var byLoop: [(loop: any EventLoop, bodies: [@Sendable () -> Void])] = []

  mutating func add(_ loop: any EventLoop, _ body: @escaping @Sendable () -> Void) {
    for index in byLoop.indices where byLoop[index].loop === loop {
      byLoop[index].bodies.append(body)
      return
    }
    byLoop.append((loop, [body]))
  }

  /// Completes each of `items` on its loop, in their order. They share one closure for each loop.
  @inline(__always)
  mutating func add<Item: Sendable>(
    each items: [Item], on loop: @escaping @Sendable (Item) -> any EventLoop,
    _ complete: @escaping @Sendable (Item) -> Void
  ) {
    var known: [ObjectIdentifier] = []
    for index in items.indices {
      let id = ObjectIdentifier(loop(items[index]))
      guard !known.contains(id) else { continue }
      known.append(id)
      add(loop(items[index])) {
        for item in items[index...] where ObjectIdentifier(loop(item)) == id { complete(item) }
      }
    }
  }

  mutating func dispatch() {
    for (loop, bodies) in byLoop {
      loop.execute {
        for body in bodies { body() }
      }
    }
    byLoop.removeAll(keepingCapacity: true)
  }
}
