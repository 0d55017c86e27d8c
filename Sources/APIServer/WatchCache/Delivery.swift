/// Changes of one batch for the subscribers that they may concern.
package struct Delivery: Sendable {
  /// The events that all subscribers without a selector share, so that they are built once.
  struct Plain: Sendable {
    var events: [CacheEvent]
    var bytes: Int

    init(_ changes: [Change]) {
      events = changes.compactMap(\.event)
      bytes = events.reduce(0) { $0 + $1.size }
    }
  }

  var subscribers: [Subscriber]
  var changes: [Change]
  /// How far the batch reaches.
  var revision: Int64

  /// Wakes each subscriber once at most. To be called in the order of the batches, by one caller.
  func deliver(_ wakeups: inout Wakeups) {
    let plain = Plain(changes)
    for subscriber in subscribers {
      guard let waiter = subscriber.offer(changes, plain: plain, upTo: revision) else { continue }
      wakeups.add(waiter, of: subscriber)
    }
  }
}
