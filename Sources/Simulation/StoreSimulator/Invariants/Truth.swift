internal import Bytes
internal import Checkers
internal import Keyspace
internal import Member
internal import Raft

/// The revisions that the cluster has made, from the feeds of all members: whoever is first tells, and every
/// other one must tell the same (StateMachineSafety, seen from the keyspace).
final class Truth {
  private unowned let world: World
  private(set) var commits: [History.Commit] = []
  /// The state beside the keys, as of the highest index that any member has applied.
  private(set) var system = SystemState()
  /// Raft's membership as of that index; nil while it is the founding one.
  private(set) var membership: Membership?
  private(set) var lock = LockModel()
  /// Each committed entry, with the revision after it.
  private(set) var positions: [(position: LogPosition, revision: Int64)] = []
  private var appliedIndex: LogIndex = 0

  init(_ world: World) {
    self.world = world
  }

  var lastRevision: Int64 { commits.last?.revision ?? 1 }

  /// Returns the keys that exist at a revision.
  func keys(at revision: Int64) -> Set<History.KeyValue> {
    var live: [History.Bytes: History.KeyValue] = [:]
    for commit in commits where commit.revision <= revision {
      for event in commit.events { live[event.keyValue.key] = event.isDelete ? nil : event.keyValue }
    }
    return Set(live.values)
  }

  func add(_ entries: [Entry], _ batch: AppliedBatch, from name: String) {
    follow(entries, batch)
    for change in batch.changes {
      let known = lastRevision
      if change.revision == known + 1 {
        let events = change.events.map { History.Event($0) }
        world.tell(name, "creates revision \(change.revision): \(events)")
        for event in events {
          // The Lock and Election services write on their own, so the history gets a call that explains each write.
          if let request = lock.apply(event, at: change.revision) {
            _ = world.recorder.begin(client: -1, request, at: world.now)
          }
        }
        commits.append(
          History.Commit(
            revision: change.revision, events: events,
            endedLease: lease(endedAt: change.revision, entries, batch)))
      } else if change.revision > known {
        world.violated(
          "StateMachineSafety",
          "\(name) created revision \(change.revision), but the previous revision was \(known)")
      } else {
        compare(change, name)
      }
    }
  }

  func isVoter(_ host: SimulatedMember) -> Bool {
    membership?.voters.contains(where: host.holds) ?? (host.process.machine < world.options.members)
  }

  /// Whether the membership is joint, and the member is not among its outgoing voters.
  func isIncoming(_ host: SimulatedMember) -> Bool {
    membership.map { $0.isJoint && !$0.outgoing.contains(where: host.holds) } ?? false
  }

  /// Takes in what the entries that nobody has applied before do to members, users and alarms.
  private func follow(_ entries: [Entry], _ batch: AppliedBatch) {
    guard let last = entries.last, last.index > appliedIndex else { return }
    for (entry, outcome) in zip(entries, batch.outcomes) where entry.index > appliedIndex {
      positions.append((entry.position, outcome.revision))
      if entry.kind == .membership, let next = try? Membership(decoding: entry.payload.array) {
        membership = next
        world.tell("log", "membership at index \(entry.index): \(next)")
      } else if let command = Self.command(of: entry) {
        follow(command, in: entry, outcome)
      }
    }
    appliedIndex = last.index
    guard let next = batch.system else { return }
    world.invariants.systemChanged(from: system, to: next)
    system = next
  }

  private func follow(_ command: Command, in entry: Entry, _ outcome: EntryOutcome) {
    let hasSucceeded = if case .success = outcome.result { true } else { false }
    world.logRules.committed(command, in: entry, hasSucceeded: hasSucceeded)
    world.alarmAdministrator?.committed(command, outcome.result)
    guard hasSucceeded else { return }
    world.leaseRules.applied(command, isLeadersOwn: entry.isLeadersOwn)
    if case .auth(let change) = command {
      world.access.apply(change, index: entry.index, revision: outcome.revision)
    }
  }

  static func command(of entry: Entry) -> Command? {
    guard entry.kind == .command else { return nil }
    let command = try? CommandCodec.decode(shared: entry.payload, from: CommandEnvelope.headerLength)
    if case .asUser(_, let inner) = command { return inner }
    return command
  }

  /// The lease whose revocation made the revision, if it was one.
  private func lease(endedAt revision: Int64, _ entries: [Entry], _ batch: AppliedBatch) -> Int64? {
    guard let place = batch.outcomes.firstIndex(where: { $0.revision == revision }),
      case .success(.leaseRevoke) = batch.outcomes[place].result,
      case .leaseRevoke(let id) = Self.command(of: entries[place])
    else { return nil }
    world.coverage.reach(.leaseExpired)
    return id
  }

  private func compare(_ change: RevisionEvents, _ name: String) {
    let known = commits[Int(change.revision) - 2].events
    guard known.count == change.events.count,
      zip(known, change.events).allSatisfy({ $0 == History.Event($1) })
    else {
      return world.violated(
        "StateMachineSafety",
        "\(name)'s revision \(change.revision) differs from that of the first member to apply it")
    }
  }
}
