import MemberHealth

extension StoreModel {
  func view(at now: Int64) -> StoreView {
    let responding = respondingMembers
    let watcherCount = responding.reduce(UInt64(0)) { $0 + min($1.report?.watcherCount ?? 0, 1 << 32) }
    var view = StoreView(
      time: now, leader: leader.map { name(of: $0.id) }, acceptsWrites: acceptsWrites, masters: masters,
      series: series.points,
      marks: marks(until: now), failovers: failovers, prefixes: prefixes, watchers: watchers,
      watcherCount: watcherCount, notes: notes)
    view.lacksUser = responding.contains { sample in
      if case .failure(let problem) = sample.diagnostics { problem.lacksUser } else { false }
    }
    return view
  }

  /// One ready member speaks for the quorum, since the others may be out of reach only from here. One that is not ready
  /// may still have an alarm that was disarmed.
  private var acceptsWrites: Bool {
    let ready = samples.filter(\.readiness.isReady)
    return leader != nil && !ready.isEmpty && !ready.flatMap(\.alarms).contains(where: \.restrictsWrites)
  }

  /// One sample for each member, which may respond at several endpoints.
  private var respondingMembers: [MemberSample] {
    var seen: Set<UInt64> = []
    return samples.filter { seen.insert($0.id).inserted }
  }

  // MARK: Masters

  /// Until a member gives the list, the endpoints stand for the members.
  private var masters: [StoreView.Master] {
    let masters =
      members.isEmpty
      ? seeds.map(unnamedMaster)
      : members.map { member in
        master(id: member.id, name: member.name, at: member.address.map { "\($0)" })
      }
    return masters.sorted { ($0.name, $0.id) < ($1.name, $1.id) }
  }

  private func unnamedMaster(at seed: String) -> StoreView.Master {
    var master = master(id: ids[seed] ?? 0, name: seed, at: .success(seed))
    master.isNamed = false
    return master
  }

  /// The process that responds at a given endpoint, also if it is no member.
  func master(atSeed seed: String) -> StoreView.Master {
    master(id: ids[seed] ?? 0, name: "", at: .success(seed))
  }

  private func master(id: UInt64, name listedName: String, at address: Result<String, Problem>)
    -> StoreView.Master
  {
    let endpoint = try? address.get()
    var master = StoreView.Master(
      name: listedName.isEmpty ? name(of: id) : listedName, id: id == 0 ? "" : String(id, radix: 16),
      endpoint: endpoint ?? seeds.first { ids[$0] == id } ?? "", role: .unreachable, alarms: alarms(of: id))
    // A member with a new data directory has a new ID, which the list may not have yet.
    let outcome = endpoint.flatMap { outcomes[$0] }
    let atEndpoint = (try? outcome?.get()).flatMap { sample in
      members.contains { $0.id == sample.id } ? nil : sample
    }
    let sample = samples.first { $0.id == id } ?? atEndpoint
    master.lag = lag(of: id, sample)
    guard let sample else {
      master.problem =
        switch (address, outcome) {
        case (.failure(let problem), _), (_, .failure(let problem)?): problem.text
        case (_, .success(let other)?): "its client URL leads to \(name(of: other.id))"
        case (_, nil): "no response yet"
        }
      return master
    }
    master.role = sample.role
    master.readiness = sample.readiness
    master.problem = sample.readiness.explanation
    master.term = sample.term
    master.commitIndex = sample.commitIndex
    master.appliedIndex = sample.appliedIndex
    master.databaseBytes = sample.databaseBytes
    master.version = sample.version
    master.startTime = sample.report.map { Int64(millisecondsOf: $0.startTime) }
    master.links = (sample.report?.peers ?? []).prefix(Self.maxMembers).map {
      StoreView.Link(peer: name(of: $0.id), isConnected: $0.isConnected, matchIndex: $0.matchIndex)
    }.sorted { $0.peer < $1.peer }
    return master
  }

  /// The leader's match index is of the same moment as its commit index, which the member's own index is not.
  private func lag(of id: UInt64, _ sample: MemberSample?) -> UInt64? {
    guard let leader else { return nil }
    let match = leader.report?.peers.first { $0.id == id }?.matchIndex
    // A new leader's match index is 0 until the member responds to it.
    guard let index = match.flatMap({ $0 > 0 ? $0 : nil }) ?? sample?.commitIndex else { return nil }
    return leader.commitIndex - min(leader.commitIndex, index)
  }

  /// An alarm that names no member restricts all of them.
  private func alarms(of id: UInt64) -> [String] {
    let alarms = (leader ?? samples.first)?.alarms ?? []
    let own = alarms.filter { alarm in alarm.member == id || !members.contains { $0.id == alarm.member } }
    return Set(own.map(\.name)).sorted()
  }

  // MARK: Elections

  private func marks(until now: Int64) -> [StoreView.Mark] {
    let elections = log.elections.compactMap { change -> StoreView.Mark? in
      guard let new = change.new, let elected = change.elected else { return nil }
      return StoreView.Mark(
        time: Int64(millisecondsOf: elected), kind: .election, member: name(of: new.id), term: new.term)
    }
    let start = series.points.first?.time ?? now
    return (elections + observedMarks).filter { $0.time >= start }
      .sorted { ($0.time, $0.member) < ($1.time, $1.member) }
  }

  /// A cluster's first election is no failover.
  private var failovers: [StoreView.Failover] {
    let changes = log.elections.filter { $0.old != nil } + (pendingChange.map { [$0] } ?? [])
    return changes.suffix(ElectionLog.capacity).map { change in
      StoreView.Failover(
        term: change.new?.term, oldLeader: change.old.map { name(of: $0.id) },
        newLeader: change.new.map { name(of: $0.id) },
        leaderLost: change.lost.map(Int64.init(millisecondsOf:)),
        suspected: change.suspected.map(Int64.init(millisecondsOf:)),
        elected: change.elected.map(Int64.init(millisecondsOf:)),
        firstWrite: change.firstWrite.map(Int64.init(millisecondsOf:)))
    }
  }

  /// A member that is cut off also suspects the leader, so a suspicion counts only while nobody leads.
  private var pendingChange: LeaderChange? {
    guard leader == nil else { return nil }
    let lastTerm = log.elections.last?.new?.term ?? 0
    return samples.compactMap { $0.report?.leaderChanges.last }
      .filter { $0.new == nil && ($0.old?.term ?? 0) >= lastTerm }
      .max { $0.lost ?? 0 < $1.lost ?? 0 }
  }

  // MARK: Keys

  /// The leader's are preferred, because a follower that catches up applies old writes.
  private var prefixes: [StoreView.Prefix] {
    guard let activity = (leader?.report ?? samples.compactMap(\.report).first)?.activity,
      activity.nanoseconds > 0, activity.writes > 0
    else { return [] }
    return activity.prefixes.prefix(MemberDiagnostics.maxRows).map {
      StoreView.Prefix(
        prefix: $0.key.isEmpty ? "(no prefix)" : KeyText.key($0.key),
        writesPerSecond: Double($0.writes) * 1e9 / Double(activity.nanoseconds),
        share: min(1, Double($0.writes) / Double(activity.writes)))
    }
  }

  private var watchers: [StoreView.Watcher] {
    let all = respondingMembers.flatMap { sample in
      (sample.report?.watchers ?? []).prefix(MemberDiagnostics.maxRows).map {
        StoreView.Watcher(
          member: name(of: sample.id), range: KeyText.range($0.key, end: $0.rangeEnd), client: $0.client,
          revisionsBehind: $0.revisionsBehind)
      }
    }
    let sorted = all.sorted {
      ($1.revisionsBehind, $0.range, $0.member) < ($0.revisionsBehind, $1.range, $1.member)
    }
    return Array(sorted.prefix(MemberDiagnostics.maxRows))
  }

  // MARK: Notes

  private var notes: [String] {
    var affected: [String: [String]] = [:]
    for sample in respondingMembers {
      guard case .failure(let problem) = sample.diagnostics else { continue }
      affected[problem.text, default: []].append(name(of: sample.id))
    }
    var notes = affected.map { problem, names in
      names.sorted().joined(separator: ", ")
        + ": no diagnostics (\(problem)), so links, latency, timelines, prefixes and watchers are missing"
    }
    for seed in seeds
    where !members.isEmpty && ids[seed] == nil && !members.contains(where: { $0.endpoint == seed }) {
      if case .failure(let problem)? = outcomes[seed] { notes.append("\(seed): \(problem.text)") }
    }
    for seed in seeds where !members.contains(where: { $0.id == ids[seed] || $0.endpoint == seed }) {
      guard !members.isEmpty, case .success? = outcomes[seed] else { continue }
      notes.append("\(seed): \(Readiness.notAMember.summary). \(Readiness.notAMember.advice)")
    }
    return notes.sorted()
  }
}
