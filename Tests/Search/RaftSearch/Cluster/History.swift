package import Raft

/// What the leaders of a cluster have created and committed. Every `Fact` is checked against it at once, so a broken
/// rule shows long before a client could notice.
///
/// It derives memberships and counts majorities by itself, because Raft's code for that is under test.
package struct History: Hashable, Sendable {
  private struct Leadership: Hashable {
    /// The leader's log from index 1 on.
    var log: [Entry]
    var commit = LogPosition.origin

    func position(at index: LogIndex) -> LogPosition? {
      index == 0 ? .origin : index <= log.count ? log[Int(index) - 1].position : nil
    }

    func has(_ entry: LogPosition) -> Bool { position(at: entry.index) == entry }
  }

  private typealias Breach = (rule: Rule, detail: String)

  private let initial: Membership
  private var leaderships: [Term: Leadership] = [0: Leadership(log: [])]
  /// The last committed entry, and the membership whose quorum has committed it.
  private var commit: SnapshotDescriptor
  /// The commit index at the beginning of each read that is under way.
  private var reads: [RequestID: LogIndex] = [:]

  package init(initial: Membership) {
    self.initial = initial
    commit = SnapshotDescriptor(position: .origin, membership: initial)
  }

  /// Records the facts of one event at `member`. `disks` are those of all members after it, by `MemberID.offset`.
  package mutating func record(_ facts: [Fact], of member: MemberID, disks: [Disk]) throws(Violation) {
    for fact in facts {
      if let breach = record(fact, of: member, disks: disks) {
        throw Violation(rule: breach.rule, member: member, detail: breach.detail)
      }
    }
    guard Self.isQuorum(of: commit.membership, disks, where: { $0.has(commit.position) }) else {
      throw Violation(
        rule: .commitIsDurable, member: member, detail: "\(commit.position.text) is on the disks of no quorum"
      )
    }
  }

  private mutating func record(_ fact: Fact, of member: MemberID, disks: [Disk]) -> Breach? {
    switch fact {
    case .elected(let term, let last): return elect(member, in: term, after: last, disks: disks)
    case .appended(let entry): return append(entry)
    case .committed(let position, let term):
      guard position.term == term else {
        return (.commitIsDurable, "it counts the replicas of \(position.text) in term \(term)")
      }
      leaderships[term]?.commit = position
      if position.index > commit.position.index {
        commit = SnapshotDescriptor(position: position, membership: membership(in: term))
      }
      return incompleteLeader
    case .copied(let entries, let previous, let term):
      guard let leader = leaderships[term], leader.has(previous),
        leader.log.dropFirst(Int(previous.index)).starts(with: entries)
      else {
        return (
          .logMatching, "the leader of term \(term) does not have its \(entries.text) after \(previous.text)"
        )
      }
    case .acknowledged(let index, let term):
      let disk = disks[member.offset]
      guard disk.hardState.term >= term, let entry = leaderships[term]?.position(at: index), disk.has(entry)
      else {
        return (.ackedIsDurable, "it acknowledges index \(index) in term \(term) before its disk has both")
      }
    case .takenAsCommitted(let position):
      guard position.index <= commit.position.index, leaderships[commit.position.term]?.has(position) == true
      else { return (.stateMachineSafety, "it takes \(position.text) as committed") }
    case .readBegan(let read): reads[read] = commit.position.index
    case .readEnded(let read, let index):
      guard let least = reads.removeValue(forKey: read) else {
        return (.linearizableRead, "a read ends twice")
      }
      if let index, index < least || index > commit.position.index {
        return (.linearizableRead, "it reads at index \(index), outside \(least)...\(commit.position.index)")
      }
    case .violated(let rule, let detail): return (rule, detail)
    }
    return nil
  }

  private mutating func elect(_ member: MemberID, in term: Term, after last: LogPosition, disks: [Disk])
    -> Breach?
  {
    guard leaderships[term] == nil else { return (.electionSafety, "term \(term) was won before") }
    guard let source = leaderships[last.term], source.has(last) else {
      return (.logMatching, "no leader has created \(last.text)")
    }
    leaderships[term] = Leadership(log: Array(source.log.prefix(Int(last.index))))
    guard
      Self.isQuorum(of: membership(in: term), disks, where: { $0.hardState.isBound(to: member, in: term) })
    else { return (.electionSafety, "it wins term \(term) without a quorum of durable votes") }
    return incompleteLeader
  }

  private mutating func append(_ entry: Entry) -> Breach? {
    guard leaderships[entry.term]?.log.count == Int(entry.index) - 1 else {
      return (.logMatching, "\(entry.position.text) does not continue its log")
    }
    if let new = entry.membership, let leader = leaderships[entry.term] {
      let old = membership(in: entry.term)
      let oldIndex = leader.log.last { $0.kind == .membership }?.index ?? 0
      let overlaps = new.isJoint ? !old.isJoint && new.outgoing == old.voters : new.voters == old.voters
      guard overlaps, leader.commit.index >= max(oldIndex, 1) else {
        return (.jointConsensus, "it may not append the membership \(entry.position.text)")
      }
    }
    leaderships[entry.term]?.log.append(entry)
    return nil
  }

  /// A deposed leader can still commit, so this is checked after commits as well as elections.
  private var incompleteLeader: Breach? {
    for (term, leader) in leaderships {
      for (earlier, other) in leaderships where earlier < term && !leader.has(other.commit) {
        return (.leaderCompleteness, "the leader of term \(term) lacks the committed \(other.commit.text)")
      }
    }
    return nil
  }

  private func membership(in term: Term) -> Membership {
    leaderships[term]?.log.last { $0.kind == .membership }?.membership ?? initial
  }

  private static func isQuorum(of membership: Membership, _ disks: [Disk], where holds: (Disk) -> Bool)
    -> Bool
  {
    func isMajority(_ voters: [MemberID]) -> Bool {
      2 * voters.count { holds(disks[$0.offset]) } > voters.count
    }
    return isMajority(membership.voters) && (membership.outgoing.isEmpty || isMajority(membership.outgoing))
  }
}
