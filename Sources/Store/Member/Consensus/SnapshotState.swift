internal import NIOCore
internal import Raft

/// The snapshots that this member is receiving from a leader or sending to followers.
///
/// Invariant: at most one stream to each follower is not cancelled. A follower receives one snapshot at a time, so two
/// would interrupt each other.
struct SnapshotState {
  private struct Stream {
    var name: UInt64
    var cancellation: SharedFlag
    /// The index after which the follower will need the log.
    var pin: LogIndex
    /// Nil while the stream is open.
    var pinnedUntil: NIODeadline?
  }

  /// How long a follower has, after the stream ends, to install its snapshot and fetch the entries that follow.
  private static let catchUpTime = TimeAmount.seconds(60)

  var receiver: SnapshotReceiver?
  /// A snapshot that was received and offered to Raft, which has not asked to install it yet.
  var pendingInstall: ReceivedSnapshot?
  /// The latest stream to each follower.
  private var streams: [MemberID: Stream] = [:]

  init() {}

  /// The index beyond which the log should not be compacted, or nil if no follower needs it.
  var lowestPin: LogIndex? { streams.values.map(\.pin).min() }

  mutating func beginStream(
    _ name: UInt64, to peer: MemberID, pinning index: LogIndex, cancellation: SharedFlag
  ) {
    streams[peer]?.cancellation.set()
    streams[peer] = Stream(name: name, cancellation: cancellation, pin: index)
  }

  func cancelStreams() {
    for stream in streams.values { stream.cancellation.set() }
  }

  /// Returns false, and changes nothing, if a later stream has replaced this one.
  mutating func endStream(_ name: UInt64, to peer: MemberID, now: NIODeadline) -> Bool {
    guard streams[peer]?.name == name else { return false }
    streams[peer]?.pinnedUntil = now + Self.catchUpTime
    return true
  }

  mutating func removeExpiredPins(now: NIODeadline) {
    streams = streams.filter { $0.value.pinnedUntil.map { $0 > now } ?? true }
  }
}
