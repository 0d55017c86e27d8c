internal import Failpoints
package import Keyspace
package import NIOCore

/// The sender's side of a snapshot transfer, as a state machine without I/O. It sends a hello, the offer, the
/// chunks from the receiver's offset within a window, and `snapshotDone`. It keeps the unacknowledged chunks,
/// so that a new connection can resume at the receiver's offset instead of starting over.
///
/// Invariants: `kept` has the chunks that were read from the stream and are not acknowledged, and always at
/// least the last one read. `cursor` is the index in `kept` of the chunk that this connection sends next.
package struct SnapshotDelivery {
  package enum Step {
    case send(PeerFrame)
    /// There is nothing to send until the peer responds.
    case listen
    /// The peer has the complete snapshot.
    case finished
  }

  package struct Broken: Error, CustomStringConvertible {
    package let description: String
  }

  private enum State {
    case handshake
    case receivedHello
    case offering
    case offered
    case streaming
    /// All chunks are sent, and the peer has yet to accept the snapshot.
    case waiting
    case finished
  }

  /// How many bytes may be unacknowledged.
  package static let window: UInt64 = 8 << 20
  /// How many connections in a row may fail without progress.
  private static let attempts = 20
  /// How long to keep retrying without progress. An open snapshot keeps the keyspace from reusing pages.
  private static let stallTimeout = TimeAmount.seconds(60)

  private let hello: Hello
  private let offer: SnapshotOffer
  private let cancellation: SharedFlag
  private let window: UInt64
  private let nextChunk: () throws -> SnapshotChunk?
  private var state = State.handshake
  private var kept: [SnapshotChunk] = []
  private var cursor = 0
  private var sent: UInt64 = 0
  private var acknowledged: UInt64 = 0
  private var attempt = 1
  /// Set when the peer asks for a chunk that is no longer kept.
  private var isHopeless = false
  /// When the peer last made progress, or when the transfer began.
  private var lastProgress: NIODeadline

  package init(
    hello: Hello, offer: SnapshotOffer, cancellation: SharedFlag, window: UInt64 = Self.window,
    now: NIODeadline,
    nextChunk: @escaping () throws -> SnapshotChunk?
  ) {
    self.hello = hello
    self.offer = offer
    self.cancellation = cancellation
    self.window = window
    self.nextChunk = nextChunk
    lastProgress = now
  }

  /// Returns the next step on the current connection. Throws a `CancellationError`, or an error of `nextChunk`.
  package mutating func next() throws -> Step {
    guard !cancellation.isSet else { throw CancellationError() }
    switch state {
    case .handshake:
      state = .receivedHello
      return .send(.hello(hello))
    case .offering:
      state = .offered
      return .send(.snapshotOffer(offer))
    case .streaming:
      guard sent < acknowledged + window else { return .listen }
      guard let chunk = try takeChunk() else {
        state = .waiting
        return .send(.snapshotDone)
      }
      sent = chunk.offset + UInt64(chunk.bytes.count)
      return .send(.snapshotChunk(offset: chunk.offset, bytes: chunk.bytes))
    case .receivedHello, .offered, .waiting: return .listen
    case .finished: return .finished
    }
  }

  package mutating func received(_ frame: PeerFrame, now: NIODeadline) throws(Broken) {
    switch (state, frame) {
    case (.receivedHello, .welcome(.accepted)): state = .offering
    case (.receivedHello, _): throw Broken(description: "the peer rejected the connection")
    case (.offered, .snapshotResume(let offset)):
      guard rewind(to: offset) else {
        isHopeless = true
        throw Broken(description: "the peer lost the part of the snapshot that it had received")
      }
      sent = offset
      acknowledged(through: offset, now)
      state = .streaming
      Failpoints.reach(.snapshotOfferTaken)
    // A peer accepts an offer outright if it has the snapshot and its earlier acceptance was lost.
    case (.offered, .snapshotAccepted), (.waiting, .snapshotAccepted): state = .finished
    case (.streaming, .snapshotResume(let offset)) where offset <= sent:
      acknowledged(through: offset, now)
    // The peer repeats this as a keep-alive while it verifies the snapshot.
    case (.waiting, .snapshotResume(let offset)) where offset <= sent:
      acknowledged(through: offset, now)
      lastProgress = now
    case (.waiting, _): throw Broken(description: "the peer did not accept the snapshot")
    case (.offered, _): throw Broken(description: "the peer rejected the snapshot offer")
    default: throw Broken(description: "the peer stopped receiving")
    }
  }

  /// Call this when a connection breaks or cannot be opened. Returns whether to try another.
  package mutating func interrupted(now: NIODeadline) -> Bool {
    state = .handshake
    attempt += 1
    return !isHopeless && attempt <= Self.attempts && now - lastProgress < Self.stallTimeout
  }

  private mutating func takeChunk() throws -> SnapshotChunk? {
    if cursor == kept.count {
      guard let chunk = try nextChunk() else { return nil }
      kept.append(chunk)
    }
    defer { cursor += 1 }
    return kept[cursor]
  }

  /// Rewinds to `offset`. Returns false if that chunk is no longer kept.
  private mutating func rewind(to offset: UInt64) -> Bool {
    let end = kept.last.map { $0.offset + UInt64($0.bytes.count) } ?? 0
    guard offset != end else {
      cursor = kept.count
      return true
    }
    guard let index = kept.firstIndex(where: { $0.offset == offset }) else { return false }
    cursor = index
    return true
  }

  private mutating func acknowledged(through offset: UInt64, _ now: NIODeadline) {
    guard offset > acknowledged else { return }
    acknowledged = offset
    attempt = 1
    lastProgress = now
    // The last chunk is kept, because it records the stream's position.
    let count = min(kept.prefix { $0.offset + UInt64($0.bytes.count) <= offset }.count, kept.count - 1)
    guard count > 0 else { return }
    kept.removeFirst(count)
    cursor -= count
  }
}
