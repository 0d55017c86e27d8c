package import Keyspace
package import Logging
package import Raft
package import StoreConfiguration

/// A snapshot that was completely received into a file.
struct ReceivedSnapshot: Sendable {
  var descriptor: SnapshotDescriptor
  var term: Term
  var path: String
}

/// A request to send a snapshot to one follower.
package struct SnapshotOrder: Sendable {
  /// A connection fails if the receiver is silent for this long.
  package static let timeoutSeconds = 30
  /// The pause before another connection is tried.
  package static let pauseMilliseconds: UInt32 = 200
  package var target: Address
  package var usesTLS = false
  package var hello: Hello
  /// The sender's term.
  package var term: Term
  /// Identifies the stream. A partial transfer resumes only under the same name.
  package var name: UInt64
  package var membership: @Sendable () -> Membership
  /// Ends the stream before its next chunk or connection.
  package let cancellation = SharedFlag()
}

/// Sends checkpoints to followers that need entries that were compacted (InstallSnapshot, §7 of the Raft
/// paper).
package protocol SnapshotSender: Sendable {
  /// Streams the newest checkpoint. `completion` runs once, on any thread, whether or not the snapshot has arrived:
  /// Raft learns that from the follower.
  func send(_ order: SnapshotOrder, completion: @escaping @Sendable () -> Void)
}

/// Where the bytes of a snapshot come from.
package struct SnapshotSource: Sendable {
  let keyspace: Keyspace
  let chunkBytes: Int
  package let logger: Logger

  package func begin(_ order: SnapshotOrder) throws -> (stream: SnapshotStream, offer: SnapshotOffer) {
    let stream = try keyspace.store.snapshotStream(chunkBytes: chunkBytes, compacting: false)
    // The membership is read after the stream's position is fixed. If it were older than that position, no
    // later entry would correct it.
    let membership = order.membership()
    let offer = SnapshotOffer(
      term: order.term,
      position: LogPosition(index: stream.position.appliedIndex, term: stream.position.appliedTerm),
      membership: membership.encoded, name: order.name, size: 0)
    return (stream, offer)
  }
}
