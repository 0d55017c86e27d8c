internal import DequeModule

/// A leader's replication state for one peer. `match` and `next` are the paper's matchIndex and nextIndex.
///
/// Invariants: `match` never decreases within a term and is below `next`. Entries in flight are tracked only
/// in `replicate` mode.
struct Peer: Hashable, Sendable {
  enum Mode: Hashable, Sendable {
    /// The leader does not know where the logs match, and sends one append at a time to find out.
    case probe(Probe)
    /// The logs match up to `next - 1` unless a message is lost, so appends are sent without waiting for
    /// responses.
    case replicate(Replicate)
    /// The peer needs entries that have been compacted, and a snapshot is being sent to it.
    case snapshot
  }

  struct Probe: Hashable, Sendable {
    var next: LogIndex
    /// Whether the probe has been sent. It is repeated when a heartbeat response shows that the peer is
    /// alive.
    var isAwaiting = false
    /// A repeated probe has no entries. The first may still be under way, and copies would fill a slow link.
    var isRepeat = false
  }

  struct Replicate: Hashable, Sendable {
    var next: LogIndex
    var inflight = Inflight()
    var sentCommit: LogIndex = 0
    /// Whether an `Output.loadEntries` for this peer is outstanding.
    var isLoading = false
  }

  let id: MemberID
  var match: LogIndex = 0
  var mode: Mode
  var lastHeard: MonotonicTime
  var isOpen: Bool
  /// The latest read round that the peer has confirmed.
  var round: UInt64 = 0

  var next: LogIndex {
    switch mode {
    case .probe(let probe): probe.next
    case .replicate(let replicate): replicate.next
    case .snapshot: match + 1
    }
  }

  mutating func probe(from next: LogIndex, isAwaiting: Bool = false, isRepeat: Bool = false) {
    mode = .probe(Probe(next: max(next, match + 1), isAwaiting: isAwaiting, isRepeat: isRepeat))
  }

  mutating func replicate(from next: LogIndex) {
    mode = .replicate(Replicate(next: max(next, match + 1)))
  }

  /// Changes the state of `replicate` mode in place, without copying it. Does nothing in other modes.
  mutating func whileReplicating(_ change: (inout Replicate) -> Void) {
    guard case .replicate(var replicate) = mode else { return }
    mode = .snapshot
    change(&replicate)
    mode = .replicate(replicate)
  }
}

/// The appends that were sent to a peer and are not yet durable there. Limiting them bounds the memory and
/// bandwidth that a slow peer can take.
struct Inflight: Hashable, Sendable {
  private struct Sent: Hashable, Sendable {
    let last: LogIndex
    let bytes: Int
  }

  private var appends: Deque<Sent> = []
  private(set) var bytes = 0

  var messages: Int { appends.count }

  mutating func sent(through last: LogIndex, bytes: Int) {
    appends.append(Sent(last: last, bytes: bytes))
    self.bytes += bytes
  }

  mutating func acknowledged(through index: LogIndex) {
    while let first = appends.first, first.last <= index {
      bytes -= first.bytes
      appends.removeFirst()
    }
  }
}
