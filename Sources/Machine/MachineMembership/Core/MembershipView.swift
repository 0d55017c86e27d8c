package import KubeObject
package import MachineState
package import MemberHealth
internal import MemberTable

/// The masters of a cluster as one machine has observed them. Every command that could cost the quorum decides by it.
///
/// The quorum is counted from the store's voters, as Raft counts it. The settings follow the voters only later, so
/// after an interrupted join or removal they have a master too few or too many. Suppose that they list a, b and c, and
/// that d was promoted and has then died. Two of three look like enough to stop a, but the store needs three of four.
///
/// A member that runs and is not ready counts for no quorum, except perhaps that of its own removal. But it is up,
/// so nothing gives it up by itself.
///
/// Invariant: a master may stop or be removed only if the voters that stay ready and are not drained are a quorum afterwards.
/// A confirmed view has its members from a store with a quorum, and never from the settings.
package struct MembershipView: Sendable {
  package struct Member: Sendable, Equatable {
    package var id: UInt64
    /// Empty until the member has started.
    package var name: String
    /// Nil if its peer URL has a host name.
    package var address: IPAddress?
    package var isLearner = false
    /// For how long it has neither responded nor been connected to a member that has. Nil if it is up.
    package var downFor: Duration?
    /// For how long the observer has known it.
    package var knownFor = Duration.zero
    /// Whether it has responded to this machine. Behind a firewall, it is up without that.
    package var responds = true
    /// Nil if it has not told.
    package var readiness: Readiness?
    /// Whether it has not told its readiness, and a peer knows that it is not ready.
    var isUnreadyByPeers = false
    package var health = MasterHealth()
    /// Those of all members.
    package var alarms: [ReportedAlarm] = []
    /// The names of the members that it says it is not connected to.
    package var lostLinks: [String] = []

    package var isUp: Bool { downFor == nil }
    /// Whether it counts for a quorum.
    package var isReady: Bool { isUp && cause == nil && !isUnreadyByPeers }
    /// Why it says that it is not ready.
    package var cause: Readiness? { readiness == .ready ? nil : readiness }
    package var label: String { name.isEmpty ? address?.text ?? String(id, radix: 16) : name }

    /// A member has a new ID with each new data directory.
    package func has(_ id: UInt64) -> Bool { MemberTable.isSameSlot(self.id, id) }
  }

  package var members: [Member]
  /// With `isConfirmed`, the settings were read before `members`, so a master that is no member has been
  /// removed.
  package var settings: ClusterSettings
  /// The masters that may be switched off at any time.
  package var drained: Set<String> = []
  /// Whether a majority follows a leader. It may still be unable to commit: see `hasReadyQuorum`.
  package var hasQuorum = true
  /// Whether the membership may be changed by this view: the members are from a linearizable read, and a quorum of the
  /// voters agrees on those that are down. Their silence alone may be this machine's fault.
  package var isConfirmed = true

  package var masters: [ClusterSettings.Master] { settings.masters }
  package var voters: [Member] { members.filter { !$0.isLearner } }
  package var quorum: Int { Self.majority(of: voters.count) }

  package var hasReadyQuorum: Bool { voters.count(where: \.isReady) >= quorum }

  private static func majority(of count: Int) -> Int { count / 2 + 1 }

  /// The masters to send requests to: those that are ready, or else all.
  package var reachable: [ClusterSettings.Master] {
    let ready = masters.filter { master in members.contains { $0.name == master.name && $0.isReady } }
    return ready.isEmpty ? masters : ready
  }

  /// The masters whose removal has stopped halfway.
  package var leftovers: [String] {
    isConfirmed ? masters.map(\.name).filter { !members.map(\.name).contains($0) } : []
  }

  /// Nil if the master is a voter, is not drained, and its member and, unless it is an arbiter, its API server work.
  package func problem(of name: String) -> String? {
    guard !drained.contains(name) else { return "it is drained until `tern undrain \(name)`" }
    guard let voter = voters.first(where: { $0.name == name }) else { return "it is no voter of the store" }
    return voter.health.problem ?? (voter.isReady ? nil : "its member is down")
  }

  // MARK: - Stopping a master

  /// The masters that can take over its work. An arbiter is none, since it has only a vote.
  package func successors(of name: String) -> [ClusterSettings.Master] {
    working(besides: name).filter { !$0.isArbiter }
  }

  private func working(besides name: String) -> [ClusterSettings.Master] {
    masters.filter { $0.name != name && problem(of: $0.name) == nil }
  }

  /// The voters to which an arbiter that leads may hand over, the best first.
  package var heirsOfArbiter: [Member] {
    let ready = voters.filter { voter in
      voter.isReady && voter.responds && settings.controlPlane.contains { $0.name == voter.name }
    }
    return ready.filter { !drained.contains($0.name) } + ready.filter { drained.contains($0.name) }
  }

  /// Whether the store and the API go on while this master is off, for however long.
  package func mayStop(_ name: String) -> Bool {
    let isSafe = Set(working(besides: name).map(\.name)).count >= quorum && !successors(of: name).isEmpty
    assert(!isSafe || hasQuorum(without: name), "the quorum needs a master that may stop")
    return isSafe
  }

  package func objection(toStopping name: String) -> String? {
    guard !mayStop(name) else { return nil }
    guard voters.map(\.name) != [name] else {
      return "it is the only master, so the API is down while it is off"
    }
    let missing = voters.filter { $0.label != name && !working(besides: name).map(\.name).contains($0.label) }
    // A drained master would not count even if it were ready.
    let isAbsent = { (member: Member) in member.cause == nil || drained.contains(member.label) }
    let absent = missing.filter(isAbsent).map(\.label).joined(separator: ", ")
    let causes =
      Self.causes(of: missing.filter { !isAbsent($0) })
      + (absent.isEmpty ? [] : ["down or drained: \(absent)"])
    return "the store has no quorum while it is off: that needs \(quorum) of \(voters.count) masters"
      + (causes.isEmpty ? "" : " (\(causes.joined(separator: "; ")))")
  }

  /// A clause for each member that says that it is not ready.
  package static func causes(of members: [Member]) -> [String] {
    members.compactMap { member in member.cause.map { "\(member.label) is not ready: \($0.summary)" } }
  }

  // MARK: - Removing a master

  /// A removal does not need the other masters' API servers, because it may be part of their repair.
  func mayRemove(_ name: String) -> Bool {
    let rest = voters.filter { $0.name != name }
    return isConfirmed && canCommit(removalOf: name) && !leavesOnlyArbiter(name)
      && rest.count { $0.isReady && !drained.contains($0.name) } >= Self.majority(of: rest.count)
  }

  private func leavesOnlyArbiter(_ name: String) -> Bool {
    settings.arbiter != nil && settings.controlPlane.map(\.name) == [name]
  }

  /// The member that goes need not apply its removal. So it counts while it is only behind, and its log stores entries.
  private func canCommit(removalOf name: String) -> Bool {
    let behind: [Readiness?] = [.applierStalled, .lagging, .starting]
    return voters.count { $0.isReady || ($0.name == name && $0.isUp && behind.contains($0.cause)) } >= quorum
  }

  /// Whether the store can still commit the master's removal after that has stopped.
  func hasQuorum(without name: String) -> Bool { voters.count { $0.isReady && $0.name != name } >= quorum }

  func objection(toRemoving name: String) -> String? {
    guard !mayRemove(name) else { return nil }
    let rest = voters.filter { $0.name != name }
    guard !rest.isEmpty else { return "it is the only master" }
    guard !leavesOnlyArbiter(name) else { return "only the arbiter would be left. Remove that first" }
    if let other = rest.first(where: { drained.contains($0.name) })?.name {
      return "the other masters would have no quorum while \(other) is off. Run `tern undrain \(other)` first"
    }
    let causes = Self.causes(of: canCommit(removalOf: name) ? rest : voters).joined(separator: "; ")
    guard causes.isEmpty else {
      return "too few masters would be ready for a quorum (\(causes)). `tern doctor` says how to repair that"
    }
    let down = rest.filter { !$0.isReady }.map(\.label).joined(separator: ", ")
    return "the other masters would have no quorum. Start or remove those that are down first: \(down)"
  }
}

extension MembershipView {
  /// `copy` is the observer's own. Without a quorum the settings are those, and the members are from the best `listRank`.
  init(_ probes: [MemberProbe], copy: ClusterSettings) {
    let probes = probes.filter { probe in
      probe.content.map { $0.settings.name == copy.name && $0.settings.recovery >= copy.recovery } ?? true
    }
    let newest = probes.filter { !$0.members.isEmpty && ($0.hasQuorum || $0.content != nil) }
      .filter { $0.readiness != .notAMember }
      .sorted { $0.listRank > $1.listRank }
    let current = newest.first(where: \.hasQuorum)
    let listed = (current ?? newest.first)?.members
    self.init(
      members: listed ?? copy.masters.map { Member(id: 0, name: $0.name, address: $0.address) },
      settings: current?.content?.settings ?? copy)
    drained = Set(settings.drains.keys)
    let statuses = probes.compactMap(\.status)
    let alive = listed == nil ? [] : statuses.flatMap { [$0.id] + ($0.peers ?? []) }
    for (index, member) in members.enumerated() {
      let probe =
        probes.first { listed != nil && $0.status.map { member.has($0.id) } == true }
        ?? probes.first { $0.master.name == member.label }
      members[index].downFor = alive.contains(where: member.has) ? nil : .zero
      members[index].responds = probe?.responds ?? false
      members[index].health = probe?.health ?? MasterHealth(memberProblem: "it does not respond")
      members[index].readiness = probe?.readiness
      members[index].isUnreadyByPeers =
        probe?.readiness == nil && statuses.contains { $0.unreadyPeers.contains(where: member.has) }
      members[index].alarms = ReportedAlarm.all(in: probe?.status?.errors ?? [])
      if let peers = probe?.status?.peers, let listed {
        members[index].lostLinks = listed.filter { $0.id != member.id && !peers.contains(where: $0.has) }.map(
          \.label)
      }
    }
    let votes = voters.compactMap { voter in statuses.first { voter.has($0.id) } }
    // A store that is too slow for the read has a quorum all the same if a majority follows one leader.
    let leaders = votes.map(\.leader).filter { $0 != 0 }
    hasQuorum = current != nil || leaders.contains { leader in leaders.count { $0 == leader } >= quorum }
    isConfirmed = current != nil && (members.allSatisfy(\.isUp) || votes.count { $0.peers != nil } >= quorum)
    assert(!isConfirmed || (hasQuorum && listed != nil), "a confirmed view lacks the members of a quorum")
  }

  /// Continues the members' times from the view that was observed `elapsed` before this one.
  package mutating func continueTimes(of earlier: MembershipView, after elapsed: Duration) {
    for (index, member) in members.enumerated() {
      guard let before = earlier.members.first(where: { $0.id == member.id }) else { continue }
      members[index].knownFor = before.knownFor + elapsed
      if earlier.isConfirmed, !member.isUp, let time = before.downFor {
        members[index].downFor = time + elapsed
      }
    }
  }
}
