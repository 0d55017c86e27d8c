internal import Keyspace
internal import Member
internal import MemberHealth
internal import Raft

/// What a member may say of itself, judged by the world's links and disks and not by what the member has measured.
///
/// - UnableSaysSo: for no more than 3 s does a member call itself ready while it is cut off from its leader or, as
///   leader, from a quorum, or while its log or its applier stands still and that of a reachable peer does not. Where
///   all members are stuck alike, slow cannot be told from dead, and the bound is 12 s without a commit.
/// - HealthyStays: a member is not withdrawn once nothing has been wrong with it, or its links to a leader, for 5 s.
///   That is how long new connections and a returning member's catching up may take. And it begins to withdraw only if
///   its troubles in those 5 s add up to half a second, which an ordinary election does not, or if it lacks disk space
///   or its membership.
///
/// Times are those for which the member has run, so its own pauses do not count.
final class ReadinessRules {
  private enum Inability: String, CaseIterable {
    case cutOff = "is cut off"
    case log = "has written nothing"
    case applier = "has applied nothing"
    case commit = "has committed nothing"

    var bound: UInt64 { (self == .commit ? 12_000 : 3000) * ReadinessRules.millisecond }
  }

  /// One life of a member, as of its last event.
  private struct Record {
    var life = 0
    var id = MemberID(0)
    var eventAt: UInt64 = 0
    var runningTime: UInt64 = 0
    var isReadyVoter = false
    var applied: LogIndex = 0
    var durable: LogIndex = 0
    var committed: LogIndex = 0
    /// In the world's time.
    var slowLogAt: UInt64 = 0
    var unableSince: [Inability: UInt64] = [:]
    /// What another member had applied and this one has not yet, and since when.
    var owed: (index: LogIndex, since: UInt64)?
    /// Its recent troubles, each moved `settlingTime` into the future, when it stops being an excuse.
    var troubles: [Range<UInt64>] = []
    var isWithdrawn = false
  }

  private static let millisecond: UInt64 = 1_000_000
  private static let shortestTrouble = 500 * millisecond
  private static let settlingTime = 5000 * millisecond
  /// A member excuses its own slow log for as long as it remembers a slow sync of its peer.
  private static let slowLogMemory = 11_000 * millisecond

  private unowned let world: World
  private var records: [Record]

  init(_ world: World, members: Int) {
    self.world = world
    records = Array(repeating: Record(), count: members)
  }

  func check(_ host: SimulatedMember, _ member: Member, _ status: MemberStatus, _ membership: Membership?) {
    let machine = host.process.machine
    var record = records[machine]
    defer { records[machine] = record }
    if record.life != host.process.life { record = Record(life: host.process.life, eventAt: world.now) }
    // A member that runs has an event in every round of its monitor.
    let previousTime = record.runningTime
    record.runningTime += min(world.now - exchange(&record.eventAt, with: world.now), ReadinessMonitor.period)
    record.id = member.identity.memberID
    record.isReadyVoter = status.readiness.isReady && membership?.isVoter(record.id) == true
    if host.process.busyTime(of: .logWrite) > 100 * Self.millisecond { record.slowLogAt = world.now }
    let (applied, durable) = (member.keyspace.position.appliedIndex, host.disk.log.durable?.lastIndex ?? 0)
    if exchange(&record.applied, with: applied) != applied { record.unableSince[.applier] = nil }
    if exchange(&record.durable, with: durable) != durable { record.unableSince[.log] = nil }
    if exchange(&record.committed, with: status.commitIndex) != status.commitIndex {
      record.unableSince[.commit] = nil
    }

    let reached = world.hosts.filter { $0 !== host && reaches(host, $0) }
    let isCutOff = isCutOff(record.id, status, membership, reaching: reached)
    let witnesses = reached.map { records[$0.process.machine] }.filter {
      $0.isReadyVoter && membership?.isVoter($0.id) == true
    }
    // The previous release sends no reports, so beside it a member has only Raft's timeouts.
    let isBound = status.readiness.isReady && !world.hosts.contains(where: \.isOld)
    for inability in Inability.allCases {
      let holds =
        switch inability {
        case .cutOff: isCutOff
        case .log:
          status.lastLogIndex > max(durable, member.keyspace.store.checkpointPosition.appliedIndex)
            && witnesses.contains { $0.slowLogAt == 0 || world.now - $0.slowLogAt > Self.slowLogMemory }
        case .applier:
          // That fault holds a follower's entries back on purpose.
          (status.raft.role == .leader || !world.options.faults.contains(.delayedApply))
            && witnesses.contains { $0.applied > applied }
        case .commit: status.lastLogIndex > status.commitIndex
        }
      let since = isBound && holds ? record.unableSince[inability] ?? record.runningTime : nil
      record.unableSince[inability] = since
      guard let since, record.runningTime - since > inability.bound else { continue }
      world.violated(
        "UnableSaysSo", "\(host.name) \(inability.rawValue) for too long, and says that it is ready")
    }

    let hasFault = hasDefiniteFault(host)
    let isSlow = !member.hasCaughtUp || host.process.busyTime(of: .logWrite) > 500 * Self.millisecond
    // A peer that is back from a power loss hears nothing until the old connection has timed out.
    let hearing = reached.filter {
      !world.network.halfOpen.values.contains(Network.Path(from: machine, to: $0.process.machine))
    }
    let isUnheard = self.isCutOff(record.id, status, membership, reaching: hearing)
    if isLagging(&record) || isUnheard || isSlow || hasFault {
      // A definite fault is reason enough at once.
      let length = hasFault ? Self.shortestTrouble : record.runningTime - previousTime
      note(troubleOf: length, in: &record)
    }
    checkWithdrawal(of: host, member.withdrawal, &record)
  }

  private func note(troubleOf length: UInt64, in record: inout Record) {
    let end = record.runningTime + Self.settlingTime
    var start = end - length
    while let last = record.troubles.last, last.upperBound >= start {
      start = min(start, record.troubles.removeLast().lowerBound)
    }
    record.troubles.append(start..<end)
  }

  private func checkWithdrawal(of host: SimulatedMember, _ cause: Readiness?, _ record: inout Record) {
    let now = record.runningTime
    record.troubles.removeAll { $0.upperBound < now }
    let begins = !exchange(&record.isWithdrawn, with: cause != nil)
    guard let cause else { return }
    let trouble = record.troubles.reduce(0) { $0 + $1.upperBound - $1.lowerBound }
    if record.troubles.isEmpty {
      world.violated(
        "HealthyStays", "\(host.name) has been healthy for 5 s, and is withdrawn: \(cause.summary)")
    } else if begins, trouble < Self.shortestTrouble {
      world.violated(
        "HealthyStays",
        "\(host.name) withdraws after \(trouble / Self.millisecond) ms of trouble: \(cause.summary)")
    }
  }

  private func reaches(_ host: SimulatedMember, _ peer: SimulatedMember) -> Bool {
    let (one, other) = (host.process.machine, peer.process.machine)
    return peer.isServing && !peer.process.isPaused && records[other].life == peer.process.life
      && [Network.Path(from: one, to: other), Network.Path(from: other, to: one)].allSatisfy {
        !world.network.isCut($0.from, $0.to) && !world.network.gate(of: $0).isHeld
      }
  }

  private func isCutOff(
    _ id: MemberID, _ status: MemberStatus, _ membership: Membership?, reaching peers: [SimulatedMember]
  ) -> Bool {
    guard let leader = status.raft.leader, let membership else { return true }
    guard leader == id else { return !peers.contains { $0.lastID == leader } }
    // While voters change, it is enough to reach most of the new ones.
    return 2 * membership.voters.count { voter in voter == id || peers.contains { $0.lastID == voter } }
      <= membership.voters.count
  }

  private func isLagging(_ record: inout Record) -> Bool {
    if let owed = record.owed, record.applied < owed.index {
      return record.runningTime - owed.since > 200 * Self.millisecond
    }
    record.owed = (records.map(\.applied).max() ?? 0, record.runningTime)
    return false
  }

  private func hasDefiniteFault(_ host: SimulatedMember) -> Bool {
    host.standing != .member || host.mayBeRemoved || host.disk.isKeyspaceFull || host.disk.log.space < .max
  }
}
