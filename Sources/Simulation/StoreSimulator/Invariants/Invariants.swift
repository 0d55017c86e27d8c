internal import Keyspace
internal import Member
internal import Raft

/// What must hold at every step, checked after each event of a member and at its gateways.
final class Invariants {
  /// What one life of a member has shown so far.
  private struct Seen {
    var term: Term = 0
    var role = Role.follower
    var commit: LogIndex = 0
    var applied: LogIndex = 0
    var revision: Int64 = 0
    var membership: Membership?
  }

  private unowned let world: World
  private var seen: [Seen]
  private var leaders: [Term: MemberID] = [:]
  /// The term of the entry that was committed at each index, or 0.
  private var committedTerms: [Term] = []
  /// The term of the first member to apply it: it was committed in that one at the latest.
  private var committedBy: [Term] = []
  /// The keyspace's rolling hash at each index that was the end of a batch somewhere.
  private var hashes: [LogIndex: UInt64] = [:]
  /// The state beside the keys at the same indexes.
  private var systems: [LogIndex: SystemState] = [:]
  /// Set once the administrator has cancelled the downgrade, or has started the previous release.
  var mayEndDowngrade = false

  init(_ world: World, members: Int) {
    self.world = world
    seen = Array(repeating: Seen(), count: members)
  }

  /// Who was seen to lead in `term`.
  func leader(of term: Term) -> MemberID? { leaders[term] }

  func started(_ owner: SimulatedMember, _ member: Member) {
    let index = owner.process.machine
    seen[index] = Seen()
    seen[index].commit = member.status.commitIndex
    let position = member.keyspace.position
    // AppliedIndexAtomic: what a checkpoint holds is what was applied up to the index that it names.
    checkState(of: member, at: position, owner)
    seen[index].revision = position.revision
    seen[index].applied = position.appliedIndex
    world.coverage.reach(.restartWithLog, when: member.status.commitIndex > position.appliedIndex)
  }

  func check(_ owner: SimulatedMember, _ member: Member) {
    let index = owner.process.machine
    let status = member.status
    for queue in member.queueSizes where queue.bytes > queue.limit {
      world.violated("QueueWithinLimit", "\(owner.name) has \(queue)")
    }
    let membership = member.membership
    world.readinessRules.check(owner, member, status, membership)
    follow(membership, of: owner, leads: status.raft.role == .leader || seen[index].role == .leader)
    if status.commitIndex > seen[index].commit { world.nemesis.noticed(.commit, owner) }
    // The last voter may hear of a commit from a leader that is leaving, and take over in the same event.
    let wasLeader = seen[index].role == .leader && seen[index].term == status.raft.term
    if status.raft.term != seen[index].term || status.raft.role != seen[index].role {
      statusChanged(owner, member, from: seen[index], to: status.raft)
      seen[index].term = status.raft.term
      seen[index].role = status.raft.role
    }
    if status.commitIndex < seen[index].commit {
      world.violated("CommitMonotonic", "\(owner.name)'s commit index decreased to \(status.commitIndex)")
    }
    if wasLeader, status.raft.role == .leader, status.commitIndex > seen[index].commit {
      checkCommit(owner, member, status)
      checkQuorum(owner, member, status, before: seen[index].membership)
    }
    seen[index].membership = membership
    seen[index].commit = status.commitIndex
    let position = member.keyspace.position
    guard position.appliedIndex != seen[index].applied || position.revision != seen[index].revision else {
      return
    }
    if position.appliedIndex < seen[index].applied || position.revision < seen[index].revision {
      world.violated(
        "RevisionMonotonic",
        """
        \(owner.name)'s applied state moved back to index \(position.appliedIndex), revision \
        \(position.revision)
        """)
    }
    seen[index].applied = position.appliedIndex
    seen[index].revision = position.revision
    checkState(of: member, at: position, owner)
  }

  private func follow(_ membership: Membership?, of owner: SimulatedMember, leads: Bool) {
    guard let membership else { return }
    if let before = seen[owner.process.machine].membership, before != membership {
      world.nemesis.noticed(.membership, owner)
      if leads { world.responses.leaderHas(before) }
    }
    if leads { world.responses.leaderHas(membership) }
  }

  /// CommittedInOwnTerm: a leader counts only for entries of its own term (§5.4.2).
  private func checkCommit(_ owner: SimulatedMember, _ member: Member, _ status: MemberStatus) {
    member.inspectLog { _, _, termAt in
      guard let term = termAt(status.commitIndex), term != status.raft.term else { return }
      world.violated(
        "CommittedInOwnTerm",
        """
        \(owner.name), leader of term \(status.raft.term), committed index \(status.commitIndex) from \
        term \(term)
        """)
    }
  }

  /// CommittedOnQuorum: a quorum of voters has acknowledged what a leader commits. One event may both commit and
  /// change the membership, so the one before it counts too.
  private func checkQuorum(
    _ owner: SimulatedMember, _ member: Member, _ status: MemberStatus, before: Membership?
  ) {
    let leader = member.identity.memberID
    func hasQuorum(_ membership: Membership?) -> Bool {
      membership?.hasQuorum { id in
        id == leader
          ? owner.disk.log.durable?.holds(LogPosition(index: status.commitIndex, term: status.raft.term))
            == true
          : world.promises.mayHaveAcknowledged(id, index: status.commitIndex, term: status.raft.term)
      } ?? false
    }
    guard !hasQuorum(member.membership), !hasQuorum(before) else { return }
    world.violated(
      "CommittedOnQuorum", "\(owner.name) committed index \(status.commitIndex) without a quorum of voters")
  }

  /// Checks a change of the state beside the keys, when the first member applies it.
  func systemChanged(from old: SystemState, to new: SystemState) {
    if new.members != old.members { world.tell("log", "member table: \(new.members)") }
    if new.level > old.level {
      world.coverage.reach(.levelRaisedAfterUpgrade, when: world.options.faults.contains(.upgrade))
      // A removal that has not been refused may leave a minority behind that cannot be reached.
      let mayLeaveBehind =
        world.hosts.contains(where: \.mayBeRemoved)
        && 2 * world.members.count(where: \.isOld) < world.members.count
      if !mayLeaveBehind, let behind = world.members.first(where: \.isOld) {
        world.violated("LevelUnderstood", "the feature level was raised before \(behind.name) was upgraded")
      }
    }
    if old.isDowngrading, !new.isDowngrading, !mayEndDowngrade, !world.hosts.contains(where: \.mayBeRemoved) {
      world.violated("DowngradeLasts", "the downgrade ended by itself before the previous release had run")
    }
    for alarm in new.alarms where !old.alarms.contains(alarm) && alarm.member != AlarmAdministrator.subject {
      let isExplained = world.hosts.contains {
        $0.holds(MemberID(alarm.member)) && !$0.mayFail.isDisjoint(with: Fault.corrupting)
      }
      if !isExplained { world.violated("NoFalseAlarm", "no injected fault explains \(alarm)") }
    }
  }

  private func statusChanged(
    _ owner: SimulatedMember, _ member: Member, from old: Seen, to new: Status
  ) {
    if new.term < old.term {
      world.violated("TermMonotonic", "\(owner.name)'s term decreased to \(new.term)")
    }
    if new.role != old.role { world.nemesis.noticed(.election, owner) }
    // One whose peers don't answer leaves in the same way: the delay tells the two apart, mostly.
    world.coverage.reach(
      .blockedLeaderLeft,
      when: old.role == .leader && new.role == .follower && new.term == old.term
        && (owner.applyBlockedFor ?? 0) >= 2_000_000_000)
    guard new.role == .leader else { return }
    if old.role != .leader { world.nemesis.noticed(.leadership, owner) }
    world.coverage.reach(.leaderElected)
    // By its ID: a member that lost its data is another one when it is back.
    let id = member.identity.memberID
    if let other = leaders[new.term] {
      world.violated(
        "ElectionSafety", "\(owner.name) (\(id)) begins to lead term \(new.term), which \(other) has led")
    }
    world.logRules.elected(owner, member, in: new.term)
    if leaders[new.term] == nil { world.coverage.reach(.leaderReplaced, when: !leaders.isEmpty) }
    leaders[new.term] = id
    checkCompleteness(owner, member, term: new.term)
  }

  /// LeaderCompleteness: who leads holds every entry that was committed in an earlier term. (Who was paused may come
  /// to lead a term that is over already, and knows nothing of what was committed since.)
  private func checkCompleteness(_ owner: SimulatedMember, _ member: Member, term: Term) {
    let due = LogIndex((committedBy.lastIndex { $0 != 0 && $0 < term } ?? -1) + 1)
    member.inspectLog { first, last, termAt in
      guard last >= due else {
        return world.violated(
          "LeaderCompleteness",
          """
          \(owner.name) is leader of term \(term) with a log that ends at \(last), but \(due) is \
          committed
          """)
      }
      var index = max(first, 1)
      while index <= due {
        if committedTerms[Int(index) - 1] != 0, termAt(index) != committedTerms[Int(index) - 1] {
          return world.violated(
            "LeaderCompleteness",
            """
            \(owner.name) is leader of term \(term), but its entry at index \(index) differs from the \
            committed one
            """)
        }
        index += 1
      }
    }
  }

  /// StateMachineSafety: what any two members apply at an index is the same.
  func applied(_ entries: [Entry], at owner: SimulatedMember) {
    // That leaves only the terms to compare.
    world.logRules.saw(entries, at: owner)
    for entry in entries {
      if owner.isOld, world.options.faults.contains(.downgrade) { checkUnderstood(entry, by: owner) }
      let place = Int(entry.index) - 1
      while committedTerms.count <= place {
        committedTerms.append(0)
        committedBy.append(0)
      }
      if committedTerms[place] == 0 {
        committedTerms[place] = entry.term
        committedBy[place] = owner.member?.status.raft.term ?? .max
      } else if committedTerms[place] != entry.term {
        world.violated(
          "StateMachineSafety", "\(owner.name) applied a different entry at index \(entry.index)")
      }
    }
  }

  /// LevelUnderstood: after a downgrade, the previous release meets no command that it cannot decode.
  private func checkUnderstood(_ entry: Entry, by owner: SimulatedMember) {
    guard let command = Truth.command(of: entry) else { return }
    let setsLevel = if case .setLevel = command { true } else { false }
    guard setsLevel || command.requiredLevel > .v1 else { return }
    world.violated(
      "LevelUnderstood", "the previous release on \(owner.name) meets \(command) at index \(entry.index)")
  }

  /// EqualHashAtEqualRevision, and EqualSystemState for users, members, alarms and the feature level.
  private func checkState(of member: Member, at position: StorePosition, _ owner: SimulatedMember) {
    guard position.appliedIndex > 0 else { return }
    let system = member.keyspace.system
    if let known = systems.updateValue(system, forKey: position.appliedIndex), known != system {
      world.violated(
        "EqualSystemState", "\(owner.name)'s system state differs at index \(position.appliedIndex)")
    }
    if let known = hashes[position.appliedIndex] {
      if known != position.rollingHash {
        world.violated(
          "EqualHashAtEqualRevision", "\(owner.name)'s hash differs at index \(position.appliedIndex)")
      }
    } else {
      hashes[position.appliedIndex] = position.rollingHash
    }
  }

}

extension Coverage {
  mutating func reach(_ situation: Situation, when isReached: Bool) {
    if isReached { reach(situation) }
  }
}
