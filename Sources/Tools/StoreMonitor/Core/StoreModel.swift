import EtcdClient
import MemberHealth

/// Folds the members' samples into a `StoreView`. Times are milliseconds since 1970.
struct StoreModel: Sendable {
  struct Member: Sendable {
    var id: UInt64
    var name: String
    /// Where the member is asked, or why it is not.
    var address: Result<Endpoint, Problem>

    var endpoint: String? { try? address.get().description }
  }

  /// Bounds the connections that a member list can cause.
  static let maxMembers = 32

  /// The endpoints that the user gave. They are always asked, since advertised ones may be out of reach.
  let seeds: [String]
  private let policy: EndpointPolicy
  /// The cluster that is shown. Only a seed can set or change it.
  private var clusterID: UInt64?
  private(set) var members: [Member] = []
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

  /// `requiresTLS` says whether any seed uses TLS.
  init(seeds: [String], requiresTLS: Bool = false) {
    self.seeds = seeds
    policy = EndpointPolicy(seeds: seeds, requiresTLS: requiresTLS)
  }

  /// The members' endpoints that may be asked, with their schemes.
  var advertised: [Endpoint] { members.compactMap { try? $0.address.get() } }

  /// The endpoints to ask.
  var endpoints: [String] {
    var seen: Set<String> = []
    return (seeds + members.compactMap(\.endpoint)).filter { seen.insert($0).inserted }
  }

  /// The newest sample of each endpoint that responds.
  var samples: [MemberSample] { endpoints.compactMap { try? outcomes[$0]?.get() } }

  /// A deposed leader may not know it yet, so the highest term decides.
  var leader: MemberSample? {
    let samples = samples.filter { $0.readiness != .notAMember }
    let term = samples.map(\.term).max()
    return samples.first { $0.role == .leader && $0.term == term }
  }

  func name(of id: UInt64) -> String {
    names[id] ?? seeds.first { ids[$0] == id } ?? String(id, radix: 16)
  }

  /// Returns a problem if the ID is not that of the cluster that is shown.
  func problem(withCluster id: UInt64) -> Problem? {
    guard let clusterID, id != clusterID else { return nil }
    let (found, expected) = (String(id, radix: 16), String(clusterID, radix: 16))
    return Problem(
      text: "another cluster responds there (ID \(found), not \(expected)); "
        + "check --endpoints and the advertised client URLs")
  }

  mutating func record(_ outcome: Result<MemberSample, Problem>, from endpoint: String) {
    guard endpoints.contains(endpoint) else { return }
    outcomes[endpoint] = outcome
    guard case .success(let sample) = outcome else { return }
    if seeds.contains(endpoint) { followSeeds(to: sample) }
    if let problem = sample.clusterID.flatMap({ problem(withCluster: $0) }) {
      outcomes[endpoint] = .failure(problem)
      ids[endpoint] = nil
      return
    }
    ids[endpoint] = sample.id
    fresh[endpoint] = sample
    if let list = sample.members, !list.isEmpty,
      members.isEmpty || !samples.contains(where: { $0.listRank > sample.listRank })
    {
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

  /// A cluster that is restored from a snapshot has a new ID, and its terms start again. It replaces the old one as
  /// soon as no seed responds for that, or only seeds that are no members.
  private mutating func followSeeds(to sample: MemberSample) {
    guard let id = sample.clusterID, id != clusterID else { return }
    guard let old = clusterID else {
      clusterID = id
      return
    }
    let ofOld = seeds.compactMap { try? outcomes[$0]?.get() }.filter { $0.clusterID == old }
    guard ofOld.isEmpty || (sample.isMember && !ofOld.contains(where: \.isMember)) else { return }
    clusterID = id
    adopt([])
    ids = [:]
    names = [:]
    fresh = [:]
    log = ElectionLog()
    leaderTerm = nil
    series.forgetCounts()
  }

  private mutating func adopt(_ list: [ListedMember]) {
    members = list.map { Member(id: $0.id, name: $0.name, address: policy.choose(from: $0.clientURLs)) }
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
