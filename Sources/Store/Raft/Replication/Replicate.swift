internal import Bytes

// The leader's side of log replication (§5.3), with pipelining (§10.2.2 of the thesis): a peer in `replicate`
// mode is sent each `Batch` at once.

extension Raft {
  /// Sends each peer the entries that it lacks, within its in-flight limits. Peers with the same next index
  /// share one array of entries.
  mutating func replicate() {
    if hasWorkForPeers { sendWork() }
    continueTransfer()
  }

  /// Most turns have none, and looking is much cheaper than changing the leader's state.
  private var hasWorkForPeers: Bool {
    guard case .leader(let leader) = state else { return false }
    let released = leader.batch.lastIndex
    return leader.peers.contains { peer in
      guard case .replicate(let replicate) = peer.mode else { return peer.isOpen }
      return peer.isOpen && !hasSentAll(replicate, through: released)
    }
  }

  private func hasSentAll(_ replicate: Peer.Replicate, through index: LogIndex) -> Bool {
    replicate.next > index && replicate.sentCommit >= committed
  }

  private mutating func sendWork() {
    guard case .leader(var leader) = state else { return }
    // Move the leader's state out of the enum, so that changing a peer does not copy the array.
    state = .candidate(.placeholder)
    var slices = Slices(through: leader.batch.lastIndex)
    for at in leader.peers.indices where leader.peers[at].isOpen {
      sendWork(to: &leader.peers[at], &slices)
    }
    state = .leader(leader)
  }

  private mutating func sendWork(to peer: inout Peer, _ slices: inout Slices) {
    switch peer.mode {
    case .probe(let probe):
      sendProbe(probe, to: &peer, &slices)
    case .replicate(let replicate) where hasSentAll(replicate, through: slices.through):
      break
    case .replicate(var replicate):
      peer.mode = .snapshot
      guard sendEntries(&replicate, to: peer.id, &slices) else {
        outputs.append(.sendSnapshot(to: peer.id))
        return
      }
      peer.mode = .replicate(replicate)
    case .snapshot:
      break
    }
  }

  /// Sends one append to test whether the logs match before `probe.next`. It has entries only if they are
  /// cached.
  private mutating func sendProbe(_ probe: Peer.Probe, to peer: inout Peer, _ slices: inout Slices) {
    guard !probe.isAwaiting else { return }
    guard let term = log.term(at: probe.next - 1) else {
      peer.mode = .snapshot
      outputs.append(.sendSnapshot(to: peer.id))
      return
    }
    let entries =
      probe.isRepeat
      ? [] : slices.entries(from: probe.next, of: log, maxBytes: configuration.maxMessageBytes)?.entries ?? []
    let previous = LogPosition(index: probe.next - 1, term: term)
    send(.append(Append(previous: previous, entries: entries, commit: committed)), to: peer.id)
    peer.probe(from: probe.next, isAwaiting: true)
  }

  /// Sends entries up to the in-flight limits, and the commit index if no append has carried it. Returns
  /// false if the entries that the peer needs have been compacted.
  private mutating func sendEntries(
    _ replicate: inout Peer.Replicate, to peer: MemberID, _ slices: inout Slices
  ) -> Bool {
    while replicate.next <= slices.through, hasCapacity(replicate.inflight), !replicate.isLoading {
      guard log.term(at: replicate.next - 1) != nil else { return false }
      guard let slice = slices.entries(from: replicate.next, of: log, maxBytes: configuration.maxMessageBytes)
      else {
        replicate.isLoading = true
        let maxBytes = configuration.maxMessageBytes
        outputs.append(.loadEntries(for: peer, from: replicate.next, maxBytes: maxBytes))
        return true
      }
      sendAppend(slice.entries, bytes: slice.bytes, &replicate, to: peer)
    }
    if replicate.sentCommit < committed, committed < replicate.next, let term = log.term(at: committed) {
      send(.committed(LogPosition(index: committed, term: term)), to: peer)
      replicate.sentCommit = committed
    }
    return true
  }

  private func hasCapacity(_ inflight: Inflight) -> Bool {
    inflight.messages < configuration.maxInflightMessages && inflight.bytes < configuration.maxInflightBytes
  }

  /// Sends `entries`, which must begin at `replicate.next`. The entry before them must be in the log.
  private mutating func sendAppend(
    _ entries: [Entry], bytes: Int, _ replicate: inout Peer.Replicate, to peer: MemberID
  ) {
    guard let last = entries.last, let term = log.term(at: replicate.next - 1) else { return }
    let previous = LogPosition(index: replicate.next - 1, term: term)
    send(.append(Append(previous: previous, entries: entries, commit: committed)), to: peer)
    replicate.inflight.sent(through: last.index, bytes: bytes)
    replicate.next = last.index + 1
    replicate.sentCommit = min(committed, last.index)
  }

  /// Sends the entries that the shell has read from disk in response to `Output.loadEntries`.
  mutating func loaded(_ entries: [Entry]?, from: LogIndex, for id: MemberID) {
    guard case .leader(let leader) = state, let at = leader.position(of: id),
      case .replicate(var replicate) = leader.peers[at].mode
    else { return }
    replicate.isLoading = false
    // A read that was requested in an earlier term may return entries that have since been overwritten.
    if from == replicate.next, let entries = entries?.prefix(while: { log.agrees(with: $0.position) }),
      let first = entries.first
    {
      precondition(first.index == from, "the entries read from disk are not those that were requested")
      sendAppend(Array(entries), bytes: entries.reduce(0) { $0 + $1.payload.count }, &replicate, to: id)
    }
    // If the log was compacted or the next index changed meanwhile, the next `replicate()` decides what to
    // send.
    state.leader?.peers[at].mode = .replicate(replicate)
  }
}

/// Remembers the entries that were last copied from the log, to reuse them for a peer with the same next
/// index.
private struct Slices {
  struct Slice {
    let entries: [Entry]
    let bytes: Int
  }

  /// The last entry that may be sent.
  let through: LogIndex
  private var last: Slice?

  init(through: LogIndex) {
    self.through = through
  }

  mutating func entries(from: LogIndex, of log: EntryLog, maxBytes: Int) -> Slice? {
    if let last, last.entries.first?.index == from { return last }
    guard let entries = log.cached(from: from, through: through, maxBytes: maxBytes) else { return nil }
    last = Slice(entries: entries, bytes: entries.reduce(0) { $0 + $1.payload.count })
    return last
  }
}

extension PeerProgress {
  init(_ peer: Peer) {
    let mode: Mode =
      switch peer.mode {
      case .probe: .probe
      case .replicate: .replicate
      case .snapshot: .snapshot
      }
    var inflight = Inflight()
    if case .replicate(let replicate) = peer.mode { inflight = replicate.inflight }
    self.init(
      id: peer.id, mode: mode, match: peer.match, next: peer.next, inflightMessages: inflight.messages,
      inflightBytes: inflight.bytes, isConnected: peer.isOpen, lastHeard: peer.lastHeard)
  }
}
