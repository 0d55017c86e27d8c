import Monitoring

/// Folds the members' samples into a `StoreView`. Times are milliseconds since 1970.
struct StoreModel: Sendable {
  /// Bounds the connections that a member list can cause.
  static let maxMembers = 32

  /// The endpoints that the user gave. They are always asked, since advertised ones may be out of reach.
  let seeds: [String]
  private(set) var members: [ListedMember] = []
  /// The newest outcome for each endpoint.
  private(set) var outcomes: [String: Result<MemberSample, Problem>] = [:]
  /// The member that each endpoint last belonged to.
  private(set) var ids: [String: UInt64] = [:]
  /// Includes members that have been replaced, which older elections may name.
  private(set) var names: [UInt64: String] = [:]
  private(set) var series = WriteSeries()
  private(set) var log = ElectionLog()
  /// Restarts, and the elections of members without diagnostics.
  private(set) var observedMarks: Set<StoreView.Mark> = []
  /// The samples since the last round.
  private var fresh: [String: MemberSample] = [:]
  private var leaderTerm: UInt64?

  init(seeds: [String]) {
    self.seeds = seeds
  }

  /// The endpoints to ask.
  var endpoints: [String] {
    var seen: Set<String> = []
    return (seeds + members.compactMap(\.endpoint)).filter { seen.insert($0).inserted }
  }

  /// The newest sample of each endpoint that responds.
  var samples: [MemberSample] { endpoints.compactMap { try? outcomes[$0]?.get() } }

  /// A deposed leader may not know it yet, so the highest term decides.
  var leader: MemberSample? {
    let samples = samples
    let term = samples.map(\.term).max()
    return samples.first { $0.role == .leader && $0.term == term }
  }

  func name(of id: UInt64) -> String {
    names[id] ?? seeds.first { ids[$0] == id } ?? String(id, radix: 16)
  }

  mutating func record(_ outcome: Result<MemberSample, Problem>, from endpoint: String) {
    guard endpoints.contains(endpoint) else { return }
    outcomes[endpoint] = outcome
    guard case .success(let sample) = outcome else { return }
    ids[endpoint] = sample.id
    fresh[endpoint] = sample
    if let list = sample.members, !list.isEmpty, members.isEmpty || (leader?.id ?? sample.id) == sample.id {
      adopt(Array(list.prefix(Self.maxMembers)))
    }
    if let report = sample.report { log.record(report.leaderChanges, from: sample.id) }
  }

  /// Ends a round of polling, which adds a point to the series.
  mutating func endRound(at now: Int64) {
    if samples.isEmpty {
      series.addGap(at: now)
    } else {
      series.add(Array(fresh.values), at: now)
    }
    fresh = [:]
    series.forgetMembers(except: Set(ids.values))
    observeMarks(at: now)
  }

  private mutating func adopt(_ list: [ListedMember]) {
    members = list
    if names.count > 8 * Self.maxMembers { names = [:] }
    for member in list where !member.name.isEmpty { names[member.id] = member.name }
    let wanted = Set(endpoints)
    outcomes = outcomes.filter { wanted.contains($0.key) }
    ids = ids.filter { wanted.contains($0.key) }
  }

  private mutating func observeMarks(at now: Int64) {
    let start = series.points.first?.time ?? now
    for sample in samples where observedMarks.count < WriteSeries.capacity {
      guard let report = sample.report else { continue }
      observedMarks.insert(
        StoreView.Mark(
          time: Int64(millisecondsOf: report.startTime), kind: .restart, member: name(of: sample.id)))
    }
    if let leader {
      if let leaderTerm, leaderTerm != leader.term, leader.report == nil {
        observedMarks.insert(
          StoreView.Mark(time: now, kind: .election, member: name(of: leader.id), term: leader.term))
      }
      leaderTerm = leader.term
    }
    observedMarks = observedMarks.filter { $0.time >= start && $0.time <= now }
  }
}
