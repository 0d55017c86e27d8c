internal import Bytes
internal import Keyspace
internal import Member
internal import Raft
internal import WriteAheadLog

/// What each member has promised its peers, and must still know when it comes back.
///
/// - OneDurableVotePerTerm: a member votes for one candidate a term, through all its lives, and knows it.
/// - AcknowledgedIsDurable: what a follower has reported as durable to the leader of a term is in its log, unless
///   a later term has replaced it; the same for the log that a candidate told of.
/// - OneDirectoryPerID: no two data directories ever vote or acknowledge under the same member ID.
final class Promises {
  private struct Promised {
    var votes: [Term: MemberID] = [:]
    var lastVote: Term = 0
    /// The log is durable at least up to `index`, as of `term`.
    var durable: (term: Term, index: LogIndex) = (0, 0)
    var asked: (term: Term, position: LogPosition) = (0, .origin)
  }

  private unowned let world: World
  private var promised: [Promised]
  private var directories: [MemberID: (machine: Int, generation: Int)] = [:]
  /// The latest acknowledgement under each ID. It counts for a leader even if the disk has failed since.
  private var acknowledged: [MemberID: (term: Term, index: LogIndex)] = [:]

  init(_ world: World, members: Int) {
    self.world = world
    promised = Array(repeating: Promised(), count: members)
  }

  func sent(_ message: Message, to peer: MemberID, by member: SimulatedMember) {
    switch message.content {
    case .voteResponse(granted: true):
      checkDirectory(of: member)
      votes(member, for: peer, term: message.term)
    case .vote(let request): promised[place(member)].asked = (message.term, request.lastPosition)
    case .appendResponse(.accepted(_, let durable)) where durable > 0:
      let known = promised[place(member)].durable
      promised[place(member)].durable = (
        message.term, known.term == message.term ? max(known.index, durable) : durable
      )
      guard let id = checkDirectory(of: member) else { return }
      if !mayHaveAcknowledged(id, index: durable, term: message.term) {
        acknowledged[id] = (message.term, durable)
      }
    default: break
    }
  }

  /// Whether the member may have told the leader of `term` that it has the log up to `index`.
  func mayHaveAcknowledged(_ id: MemberID, index: LogIndex, term: Term) -> Bool {
    acknowledged[id].map { $0 >= (term, index) } ?? false
  }

  /// Returns the ID under which the member speaks.
  @discardableResult
  private func checkDirectory(of member: SimulatedMember) -> MemberID? {
    guard let id = member.member?.identity.memberID else { return nil }
    let directory = (place(member), member.disk.generation)
    if let first = directories.updateValue(directory, forKey: id), first != directory {
      world.violated("OneDirectoryPerID", "\(member.name) uses the ID \(id) of an earlier data directory")
    }
    return id
  }

  private func votes(_ member: SimulatedMember, for candidate: MemberID, term: Term) {
    let place = place(member)
    if let other = promised[place].votes[term], other != candidate {
      world.violated("OneDurableVotePerTerm", "\(member.name) voted for two candidates in term \(term)")
    }
    promised[place].votes[term] = candidate
    promised[place].lastVote = max(promised[place].lastVote, term)
  }

  func restarted(_ member: SimulatedMember, _ started: Member, _ log: RecoveredLog) {
    let promised = promised[place(member)]
    let term = max(log.hardState.term, log.last.term)
    if let candidate = promised.votes[promised.lastVote],
      term < promised.lastVote || (term == promised.lastVote && log.hardState.votedFor != candidate)
    {
      world.violated(
        "OneDurableVotePerTerm", "\(member.name) lost its vote of term \(promised.lastVote)")
    }
    let held = max(log.last.index, started.keyspace.position.appliedIndex)
    if term < promised.durable.term || (term == promised.durable.term && held < promised.durable.index) {
      world.violated(
        "AcknowledgedIsDurable",
        """
        \(member.name) restarted in term \(term) with a log up to \(held), after acknowledging index \
        \(promised.durable.index) in term \(promised.durable.term)
        """)
    }
    // A leader of that term may have shortened it since. So may one of a term before, where the campaign's term
    // was not durable yet: a log that ends in a later term is more up to date, however short (§5.4.1).
    let leader = world.invariants.leader(of: promised.asked.term)
    if log.hardState.term <= promised.asked.term, leader == nil || leader == started.identity.memberID,
      log.last.term <= promised.asked.position.term, held < promised.asked.position.index
    {
      world.violated(
        "AcknowledgedIsDurable",
        """
        \(member.name) restarted with a log up to \(held), after campaigning in term \
        \(promised.asked.term) with a log up to \(promised.asked.position.index)
        """)
    }
  }

  /// Its disk is damaged or gone: nothing can be asked of it.
  func forget(_ member: SimulatedMember) {
    promised[place(member)] = Promised()
  }

  private func place(_ member: SimulatedMember) -> Int { member.process.machine }
}
