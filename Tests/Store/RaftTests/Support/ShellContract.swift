import Raft
import RaftSearch

/// What a shell relies on besides safety: Raft announces each change once, and responds to each request.
struct ShellContract {
  private let configuration: RaftConfiguration
  private var status = Status(role: .follower, term: 0, leader: nil)
  private var membership: Membership
  private var committed: LogIndex = 0
  private var ticket: PersistTicket = 0
  private var openProposals = 0
  private(set) var openReads = 0

  init(_ configuration: RaftConfiguration, of raft: Raft) {
    self.configuration = configuration
    membership = raft.membership
  }

  /// Returns what is wrong with the outputs of one turn, if anything is.
  mutating func breach(in outputs: [Output], of raft: Raft, after event: Event, at now: MonotonicTime)
    -> String?
  {
    switch event {
    case .restart: self = ShellContract(configuration, of: raft)
    case .proposals(let count): openProposals = count
    case .input(.changeMembership): openProposals = 1
    // The model gives a joining member the initial membership with its first checkpoint.
    case .checkpoint where membership == .none: membership = raft.membership
    case .read: openReads += 1
    case .input(.tick) where raft.nextDeadline <= now: return "wants another tick at once"
    default: break
    }
    for output in outputs where !take(output, of: raft) { return "must not output \(output)" }
    if status != raft.status || membership != raft.membership { return "has not announced a change" }
    if openProposals != 0 { return "has not responded once to each proposal" }
    if status.leader == nil, openReads != 0 { return "holds reads without a leader" }
    return nil
  }

  /// Returns whether the output is allowed.
  private mutating func take(_ output: Output, of raft: Raft) -> Bool {
    switch output {
    case .statusChanged(let new): return exchange(&status, with: new) != new
    case .committed(let index): return exchange(&committed, with: index) < index && index == raft.commitIndex
    case .persist(let write): return exchange(&ticket, with: write.ticket) + 1 == write.ticket
    case .readReady(let reads, _), .readRefused(let reads, _):
      openReads -= reads.count
      return !reads.isEmpty
    case .send(let message, let peer):
      guard case .append = message.content else { return peer != configuration.id }
      return raft.progress.allSatisfy { $0.match < $0.next && $0.next <= raft.lastIndex + 1 }
    case .membershipChanged(let new): membership = new
    case .proposalAccepted, .proposalRefused, .membershipRefused: openProposals -= 1
    default: break
    }
    return true
  }
}
