// The follower's side of log replication (§5.3).

internal import Bytes
internal import PlantedBugs

extension Raft {
  mutating func handleAppend(_ append: Append, from leader: MemberID) {
    // To the leader this is a lost append. It sends empty probes until one is accepted.
    guard installing == nil, !isDiskBehind else { return }
    guard var entries = wellFormed(append) else { return }
    var previous = append.previous
    guard checkHistory(has: entries.prefix { $0.index <= committed }.last?.position ?? previous) else {
      return
    }
    if previous.index < committed {
      // Committed entries match every leader's log, and their terms may have been compacted away here. So
      // skip them, and check consistency at the commit index instead.
      guard let term = log.term(at: committed) else {
        preconditionFailure("the last committed entry is missing from the log")
      }
      entries = entries.drop { $0.index <= committed }
      previous = LogPosition(index: committed, term: term)
      guard entries.first.map({ $0.term >= term }) ?? true else { return }
    }
    guard log.agrees(with: previous) else { return reject(append.previous, from: leader) }
    guard take(entries) else { return }
    let checked = append.entries.last?.index ?? append.previous.index
    if checked >= committed { checkedTerm = hardState.term }
    let agreed = max(state.follower?.agreed ?? 0, checked)
    state.follower?.agreed = agreed
    followCommit(Planted.has(.commitsBeyondAgreement) ? append.commit : min(append.commit, agreed))
    respondToAppend(to: leader, wroteNothing: entries.isEmpty)
  }

  /// How far a new follower's log is known to match the leader's. Committed entries count only once the leader has
  /// shown that it has them. If it has others (see `HistoryConflict`), it would take them for acknowledged.
  var initialAgreement: LogIndex {
    checkedTerm == hardState.term || log.term(at: committed) == hardState.term ? committed : 0
  }

  /// Returns the entries, or nil if their indexes or terms are such that no correct leader would send them.
  private func wellFormed(_ append: Append) -> ArraySlice<Entry>? {
    var last = append.previous
    for entry in append.entries {
      guard last.index < .max - 1, entry.index == last.index + 1, entry.term >= last.term else { return nil }
      last = entry.position
    }
    return last.term <= hardState.term ? append.entries[...] : nil
  }

  /// Appends the entries that the log lacks, after truncating it at the first conflict. Returns false, and
  /// changes nothing, if a membership entry does not decode.
  private mutating func take(_ entries: ArraySlice<Entry>) -> Bool {
    let new = entries.drop {
      log.term(at: $0.index) == $0.term
        || (Planted.has(.keepsConflictingSuffix) && $0.index <= log.lastIndex)
    }
    guard let first = new.first else { return true }
    var memberships: [Membership] = []
    for entry in new where entry.kind == .membership {
      guard let membership = try? Membership(decoding: entry.payload.array) else { return false }
      memberships.append(membership)
    }
    if first.index <= log.lastIndex { truncate(from: first.index) }
    var next = memberships.makeIterator()
    for var entry in new {
      // Payloads are parts of their message, and the cache counts only its entries. So the rest of a repeated message
      // must not keep all of it in memory.
      if new.startIndex > 0 { entry.payload = SharedBytes(entry.payload.array) }
      append(entry, membership: entry.kind == .membership ? next.next() : nil)
    }
    return true
  }

  /// Rejects an append, with a hint that lets the leader back off by whole terms instead of single entries.
  ///
  /// Suppose that the terms in this log are 1 1 4 4 4, and `previous` is index 5 in term 3. The leader's
  /// entries up to index 5 have terms of at most 3, so no entry of term 4 can match. The hint is index 2 in
  /// term 1.
  private mutating func reject(_ previous: LogPosition, from leader: MemberID) {
    let found = log.lastPosition(
      notAfter: previous.index == 0 ? 0 : previous.index - 1, termAtMost: previous.term)
    // Committed entries always match, so the hint need not be below the commit index.
    var hint = found ?? log.cut
    if hint.index < committed, let term = log.term(at: committed) {
      hint = LogPosition(index: committed, term: term)
    }
    send(.appendResponse(.rejected(previous: previous.index, hint: hint)), to: leader)
  }

  /// Responds at once if this is the term's first accepted append, which ends the leader's probing, or if
  /// there is no write to wait for. Otherwise `acknowledge` sends one response for all entries that have
  /// become durable.
  private mutating func respondToAppend(to leader: MemberID, wroteNothing: Bool) {
    guard let follower = state.follower else { return }
    let durable = durableAgreement
    guard wroteNothing || follower.reported == nil || durable == follower.agreed else { return }
    state.follower?.reported = durable
    send(.appendResponse(.accepted(agreed: follower.agreed, durable: durable)), to: leader)
  }

  /// The last index that this member may acknowledge: it matches the leader's log and is durable.
  ///
  /// It is 0 until the current term is durable too. Otherwise the member could restart in an older term, and
  /// let that term's leader overwrite entries that it had acknowledged.
  private var durableAgreement: LogIndex {
    guard durability.hardState.term == hardState.term, installing == nil else { return 0 }
    if Planted.has(.acknowledgesBeforeDurable) { return state.follower?.agreed ?? 0 }
    return min(state.follower?.agreed ?? 0, durability.index)
  }

  /// Acknowledges the entries that have become durable since the last response to the leader.
  mutating func acknowledge() {
    guard let durable = unreportedAgreement, case .follower(let follower) = state,
      let leader = follower.leader
    else { return }
    state.follower?.reported = durable
    send(.appendResponse(.accepted(agreed: follower.agreed, durable: durable)), to: leader)
  }

  /// `durableAgreement`, if it has grown since the last report to the leader.
  private var unreportedAgreement: LogIndex? {
    guard case .follower(let follower) = state, let reported = follower.reported else { return nil }
    let durable = durableAgreement
    return durable > reported ? durable : nil
  }

  // MARK: Commit

  mutating func followCommit(_ index: LogIndex) {
    let bound = min(index, log.lastIndex)
    if bound > committed { commit(to: bound) }
  }

  mutating func handleCommitted(_ position: LogPosition) {
    guard installing == nil, checkHistory(has: position), position.index > committed,
      log.agrees(with: position)
    else { return }
    let agreed = max(state.follower?.agreed ?? 0, position.index)
    state.follower?.agreed = agreed
    commit(to: position.index)
  }

  mutating func handleHeartbeat(_ heartbeat: Heartbeat, from leader: MemberID) {
    guard case .follower(let follower) = state else { return }
    if installing == nil {
      // A heartbeat's commit index never exceeds what this member has acknowledged as durable in this term,
      // however messages were delayed. If the log is shorter than that, the disk has lost entries.
      if heartbeat.commit > log.lastIndex, !Planted.has(.commitsBeyondAgreement) {
        outputs.append(.lostEntries(last: log.lastIndex, promised: heartbeat.commit))
        return
      }
      followCommit(
        Planted.has(.commitsBeyondAgreement) ? heartbeat.commit : min(heartbeat.commit, follower.agreed))
    }
    let response = HeartbeatResponse(agreed: follower.agreed, sent: heartbeat.sent, round: heartbeat.round)
    send(.heartbeatResponse(response), to: leader)
    // Repeat the last acknowledgement if the leader may have missed it. A lost one could otherwise leave the
    // leader's in-flight window full for ever. A follower that has campaigned since has forgotten what it reported.
    let durable = durableAgreement
    let wasReported = follower.reported.map { $0 == durable } ?? (heartbeat.sent > heartbeat.commit)
    if durable > heartbeat.commit, wasReported {
      send(.appendResponse(.accepted(agreed: follower.agreed, durable: durable)), to: leader)
    }
  }
}
