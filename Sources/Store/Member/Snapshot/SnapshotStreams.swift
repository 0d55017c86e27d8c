/// The streams that carry snapshots to and from this member. It is confined to the consensus loop's event loop.
final class SnapshotStreams {
  /// Nil until the member listens.
  var receiver: SnapshotReceiver?
  private let sender: any SnapshotSender
  private var cancellations: [UInt64: SharedFlag] = [:]

  init(sender: any SnapshotSender) {
    self.sender = sender
  }

  func send(_ order: SnapshotOrder, completion: @escaping @Sendable () -> Void) {
    cancellations[order.name] = order.cancellation
    sender.send(order, completion: completion)
  }

  /// Also forgets a stream that has ended.
  func cancel(name: UInt64) { cancellations.removeValue(forKey: name)?.set() }

  func stop() {
    for name in cancellations.keys { cancel(name: name) }
    receiver?.stop()
  }
}
