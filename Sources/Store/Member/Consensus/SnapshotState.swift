internal import NIOCore
internal import Raft

/// The snapshots that this member is receiving from a leader or sending to followers.
struct SnapshotState {
  /// How long a follower has, after the stream ends, to install its snapshot and fetch the entries that follow.
  private static let catchUpTime = TimeAmount.seconds(60)

  var receiver: SnapshotReceiver?
  /// A snapshot that was received and offered to Raft, which has not asked to install it yet.
  var pendingInstall: ReceivedSnapshot?
  /// For each follower that is sent a snapshot, the index after which it will need the log. `stream` names its
  /// latest stream, and `until` is nil while that is open.
  private var pins: [MemberID: (index: LogIndex, stream: UInt64, until: NIODeadline?)] = [:]

  init() {}

  /// The index beyond which the log should not be compacted, or nil if no follower needs it.
  var lowestPin: LogIndex? { pins.values.map(\.index).min() }

  mutating func pinLog(at index: LogIndex, for peer: MemberID, stream: UInt64) {
    pins[peer] = (index, stream, nil)
  }

  /// Returns false, and changes nothing, if a later stream has replaced this one.
  mutating func endStream(_ stream: UInt64, to peer: MemberID, now: NIODeadline) -> Bool {
    guard pins[peer]?.stream == stream else { return false }
    pins[peer]?.until = now + Self.catchUpTime
    return true
  }

  mutating func removeExpiredPins(now: NIODeadline) {
    pins = pins.filter { $0.value.until.map { $0 > now } ?? true }
  }
}
