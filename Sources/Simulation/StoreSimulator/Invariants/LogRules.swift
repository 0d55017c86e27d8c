internal import Bytes
internal import Keyspace
internal import Member
internal import Raft

/// Compares what a member says with what its disk holds at that moment, so that no crash is needed to show a lie.
///
/// - LeadershipIsDurable: a member that acts as leader has that term and its own vote on its disk.
/// - OneDurableVotePerTerm: a vote is on the disk before it is granted.
/// - AcknowledgedIsDurable: so are the term and the leader's entries that a follower acknowledges, and the log that a
///   candidate claims.
/// - ReadBackIsDurable: so are the committed entries that a member asks its disk for.
/// - OnePayloadPerPosition: an index and a term have one payload, in every message, on every disk and in every apply.
/// - CommittedOnce: no proposal is committed twice, under the same request ID or under another.
final class LogRules {
  private unowned let world: World
  private var payloads: [LogPosition: (kind: Entry.Kind, checksum: UInt32)] = [:]
  /// The terms of the entries that each term's leader had when it was elected, from the index `first` on.
  private var inherited: [Term: (first: LogIndex, terms: [Term])] = [:]
  private var committedEnvelopes: Set<[UInt8]> = []
  private var committedValues: Set<[UInt8]> = []

  init(_ world: World) {
    self.world = world
  }

  func elected(_ host: SimulatedMember, _ member: Member, in term: Term) {
    checkVote(of: host, for: member.identity.memberID, in: term, "LeadershipIsDurable")
    member.inspectLog { first, last, termAt in
      inherited[term] = (first - 1, (first - 1...last).compactMap(termAt))
    }
  }

  func sent(_ message: Message, to peer: MemberID, by host: SimulatedMember) {
    switch message.content {
    case .append(let append):
      saw(append.entries, at: host)
      fallthrough
    case .heartbeat, .committed, .timeoutNow, .readIndexResponse(_, .some):
      checkVote(of: host, for: host.member?.identity.memberID, in: message.term, "LeadershipIsDurable")
    case .voteResponse(granted: true):
      checkVote(of: host, for: peer, in: message.term, "OneDurableVotePerTerm")
    case .vote(let request): checkDisk(of: host, holds: request.lastPosition, term: 0)
    case .appendResponse(.accepted(_, let index)) where index > 0:
      checkDisk(of: host, holds: position(index, ofLeaderIn: message.term) ?? .origin, term: message.term)
    case .appendResponse(.rejected): world.coverage.reach(.appendRejected)
    default: break
    }
  }

  func readsBack(through index: LogIndex, at host: SimulatedMember) {
    world.coverage.reach(.entriesReadBack)
    host.member?.inspectLog { _, _, termAt in
      guard host.disk.log.durable?.holds(LogPosition(index: index, term: termAt(index) ?? 0)) != true else {
        return
      }
      world.violated(
        "ReadBackIsDurable", "\(host.name) reads entry \(index) from a disk that does not have it")
    }
  }

  func saw(_ entries: [Entry], at host: SimulatedMember) {
    for entry in entries {
      let payload = (entry.kind, entry.payload.withUnsafeBytes { CRC32C.sum($0) })
      guard let known = payloads.updateValue(payload, forKey: entry.position), known != payload else {
        continue
      }
      world.violated("OnePayloadPerPosition", "\(host.name) has another payload for \(entry.position)")
    }
  }

  /// To be called once for each committed command.
  func committed(_ command: Command, in entry: Entry, hasSucceeded: Bool) {
    let envelope = Array(entry.payload.prefix(CommandEnvelope.headerLength))
    var isRepeat = !entry.isLeadersOwn && !committedEnvelopes.insert(envelope).inserted
    // A client may send a command again that was refused, for example with a new token.
    if hasSucceeded, let name = Workload.uniqueName(of: command), !committedValues.insert(name).inserted {
      isRepeat = true
    }
    if isRepeat {
      world.violated("CommittedOnce", "the command at index \(entry.index) was committed before")
    }
  }

  /// Returns nil if the leader had compacted the entry.
  private func position(_ index: LogIndex, ofLeaderIn term: Term) -> LogPosition? {
    guard let (first, terms) = inherited[term], index >= first else { return nil }
    return LogPosition(index: index, term: index - first < terms.count ? terms[Int(index - first)] : term)
  }

  private func checkVote(of host: SimulatedMember, for id: MemberID?, in term: Term, _ invariant: String) {
    let stored = host.disk.log.durable?.hardState ?? HardState()
    guard stored != HardState(term: term, votedFor: id) else { return }
    world.violated(invariant, "\(host.name) acts on its vote of term \(term), but its disk has \(stored)")
  }

  private func checkDisk(of host: SimulatedMember, holds position: LogPosition, term: Term) {
    if let log = host.disk.log.durable, log.hardState.term >= term, log.holds(position) { return }
    world.violated(
      "AcknowledgedIsDurable", "\(host.name) claims \(position), but its disk lacks that or the term")
  }
}

extension Entry {
  /// Whether the command's envelope, after its version, names no member and no request.
  var isLeadersOwn: Bool { payload[1..<CommandEnvelope.headerLength].allSatisfy { $0 == 0 } }
}
