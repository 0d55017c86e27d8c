import MemberHealth
import Testing

@testable import StoreMonitor

struct StoreModelTests {
  private static let members = [
    ListedMember(id: 1, name: "a", clientURLs: ["http://a:1"]),
    ListedMember(id: 2, name: "b", clientURLs: ["http://b:1"]),
    ListedMember(id: 3, name: "c", clientURLs: ["http://c:1"]),
  ]
  private let refused = Problem(text: "connection refused")
  private let first = LeaderChange.Leader(id: 1, term: 1)
  private let second = LeaderChange.Leader(id: 2, term: 2)

  private func sample(
    _ id: UInt64, _ role: StoreView.Role = .follower, term: UInt64 = 1, at time: Int64 = 0,
    _ change: (inout MemberDiagnostics) -> Void = { _ in }
  ) -> MemberSample {
    var report = MemberDiagnostics()
    change(&report)
    return MemberSample(
      time: time, id: id, role: role, term: term, commitIndex: 100, members: Self.members,
      diagnostics: .success(report))
  }

  /// A model that has seen a leading, with a first point at 1000.
  private var healthy: StoreModel {
    var model = StoreModel(seeds: ["a:1"])
    for time: Int64 in [500, 1000] {
      model.record(.success(sample(1, .leader, at: time)), from: "a:1")
      model.record(.success(sample(2, at: time)), from: "b:1")
      model.record(.success(sample(3, at: time)), from: "c:1")
      model.endRound(at: time)
    }
    return model
  }

  @Test func `one endpoint leads to all members, under whichever name it has`() {
    var model = StoreModel(seeds: ["tunnel:1"])

    model.record(.success(sample(1, .leader)), from: "tunnel:1")
    model.record(.failure(refused), from: "a:1")

    let view = model.view(at: 1)
    #expect(model.endpoints == ["tunnel:1", "a:1", "b:1", "c:1"])
    #expect(view.masters.map(\.name) == ["a", "b", "c"])
    #expect(view.masters.map(\.role) == [.leader, .unreachable, .unreachable])
  }

  @Test func `writes need a leader, a ready member, and no alarm that restricts them`() {
    func acceptsWrites(_ change: (inout MemberSample) -> Void) -> Bool {
      var (model, only) = (StoreModel(seeds: ["a:1"]), sample(1, .leader))
      change(&only)
      model.record(.success(only), from: "a:1")
      return model.view(at: 1).acceptsWrites
    }
    let corrupt = ["memberID:2 alarm:CORRUPT"]
    let fenced = corrupt + [ReportedAlarm.statusError(ofFenced: 2)]

    #expect(acceptsWrites { _ in })
    #expect(acceptsWrites { $0.alarms = ReportedAlarm.all(in: fenced) })
    #expect(!acceptsWrites { $0.alarms = ReportedAlarm.all(in: corrupt) })
    #expect(!acceptsWrites { $0.readiness = .noQuorum })
    #expect(!acceptsWrites { $0.role = .follower })
  }

  @Test func `without any response the endpoints are shown, with a gap in the series`() {
    var model = StoreModel(seeds: ["a:1"])

    model.record(.failure(refused), from: "a:1")
    model.endRound(at: 5)

    let view = model.view(at: 5)
    var unnamed = StoreView.Master(name: "a:1", endpoint: "a:1", role: .unreachable, problem: refused.text)
    unnamed.isNamed = false
    #expect(view.masters == [unnamed])
    #expect(view.series == [.init(time: 5)])
  }

  @Test func `a dead member keeps its name, and has the leader's lag and its own alarm`() {
    var model = healthy
    var leader = sample(1, .leader) { $0.peers = [.init(id: 3, isConnected: false, matchIndex: 60)] }
    leader.alarms = ReportedAlarm.all(in: ["memberID:3 alarm:NOSPACE ", "etcdserver: no leader"])

    model.record(.success(leader), from: "a:1")
    model.record(.failure(refused), from: "c:1")

    let masters = model.view(at: 1).masters
    #expect(masters[0].links == [.init(peer: "c", isConnected: false, matchIndex: 60)])
    #expect(masters[0].alarms == [])
    #expect(
      masters[2]
        == .init(
          name: "c", id: "3", endpoint: "c:1", role: .unreachable, problem: refused.text, lag: 40,
          alarms: ["NOSPACE"]))
  }

  @Test func `a member that is not ready keeps its role, and has its cause`() {
    var model = healthy
    var sick = sample(3)
    sick.readiness = .diskFull

    model.record(.success(sick), from: "c:1")

    let masters = model.view(at: 1).masters
    #expect(masters.map(\.readiness) == [.ready, .ready, .diskFull])
    #expect(
      masters[2].role == .follower && masters[2].problem?.hasPrefix("not ready: disk full. Free") == true)
  }

  @Test(arguments: [0, 7] as [UInt64])
  func `a process that was never added gives no list, although it responds first`(clusterID: UInt64) {
    var model = StoreModel(seeds: ["a:1", "d:1"])
    var stranger = sample(4, term: 0)
    (stranger.clusterID, stranger.readiness, stranger.knowsLeader) = (clusterID, .notAMember, false)
    stranger.members?.append(ListedMember(id: 4, name: "d", clientURLs: ["http://d:1"]))

    model.record(.success(stranger), from: "d:1")
    model.record(.success(sample(1, .candidate)), from: "a:1")
    model.record(.success(stranger), from: "d:1")

    let view = model.view(at: 1)
    #expect(view.masters.map(\.name) == ["a", "b", "c"])
    #expect(view.notes.map { $0.hasPrefix("d:1: ") } == [true])
  }

  @Test func `a failover has the winner's times, and outlasts the winner's restart`() {
    var model = healthy
    let won = LeaderChange(
      old: first, new: second, lost: 1_100_000_000, suspected: 1_110_000_000, elected: 1_120_000_000,
      firstWrite: 1_130_000_000)
    let seen = LeaderChange(old: first, new: second, lost: 1, suspected: 2, elected: 1_119_000_000)

    model.record(.success(sample(3, term: 2) { $0.leaderChanges = [seen] }), from: "c:1")
    model.record(.success(sample(2, .leader, term: 2) { $0.leaderChanges = [won] }), from: "b:1")
    let leader = model.view(at: 1500).leader
    model.record(.success(sample(2, term: 2, at: 2000) { $0.startTime = 1_900_000_000 }), from: "b:1")
    model.endRound(at: 2000)

    let view = model.view(at: 2000)
    #expect(leader == "b")
    #expect(
      view.failovers == [
        .init(
          term: 2, oldLeader: "a", newLeader: "b", leaderLost: 1100, suspected: 1110, elected: 1120,
          firstWrite: 1130)
      ])
    #expect(
      view.marks == [
        .init(time: 1120, kind: .election, member: "b", term: 2),
        .init(time: 1900, kind: .restart, member: "b"),
      ])
  }

  @Test func `a suspicion is a failover only while nobody leads`() {
    var model = healthy
    let suspicion = LeaderChange(old: first, lost: 1_000_000, suspected: 2_000_000)

    model.record(.success(sample(3, .candidate) { $0.leaderChanges = [suspicion] }), from: "c:1")
    let whileLed = model.view(at: 1).failovers
    model.record(.failure(refused), from: "a:1")

    #expect(whileLed == [])
    #expect(model.view(at: 2).failovers == [.init(oldLeader: "a", leaderLost: 1, suspected: 2)])
  }

  @Test func `without diagnostics elections are still marked, and a note says what is missing`() {
    var model = healthy
    var etcd = sample(2, .leader, term: 2, at: 1500)
    etcd.diagnostics = .failure(Problem(text: "etcd"))

    model.record(.success(etcd), from: "b:1")
    model.endRound(at: 1500)

    let view = model.view(at: 1500)
    #expect(view.marks == [.init(time: 1500, kind: .election, member: "b", term: 2)])
    #expect(view.notes.map { $0.hasPrefix("b: no diagnostics (etcd)") } == [true])
  }

  @Test func `prefixes are the leader's, and watchers are those of all members`() {
    var model = healthy
    let leader = sample(1, .leader) {
      $0.activity = .init(
        nanoseconds: 2_000_000_000, writes: 100, prefixes: [.init(key: [47, 27], writes: 80)])
      $0.watchers = [.init(key: [97], rangeEnd: [], client: "x:1", revisionsBehind: 0)]
      $0.watcherCount = 1
    }
    let follower = sample(3) {
      $0.watchers = [.init(key: [97, 47], rangeEnd: [97, 48], client: "y:1", revisionsBehind: 9)]
      $0.watcherCount = 2
    }

    model.record(.success(leader), from: "a:1")
    model.record(.success(follower), from: "c:1")

    let view = model.view(at: 1)
    #expect(view.prefixes == [.init(prefix: #"/\x1b"#, writesPerSecond: 40, share: 0.8)])
    #expect(view.watchers.map { "\($0.member) \($0.range) \($0.revisionsBehind)" } == ["c a/* 9", "a a 0"])
    #expect(view.watcherCount == 3)
  }

  @Test func `another cluster at an advertised URL is a failure, and adds nothing to the view`() {
    var model = healthy
    var other = sample(9, .leader, term: 7) { $0.watcherCount = 5 }
    other.clusterID = 0xbad
    other.members = [ListedMember(id: 9, name: "x", clientURLs: ["http://x:1"])]

    model.record(.failure(refused), from: "a:1")
    model.record(.success(other), from: "c:1")

    let view = model.view(at: 1)
    #expect(model.endpoints == ["a:1", "b:1", "c:1"])
    #expect(view.leader == nil)
    #expect(view.watcherCount == 0)
    #expect(view.masters.map(\.role) == [.unreachable, .follower, .unreachable])
    #expect(view.masters[2].problem?.hasPrefix("another cluster responds there (ID bad, not 0)") == true)
  }

  @Test func `a seed of another cluster is a note while a seed responds for the first`() {
    var model = StoreModel(seeds: ["a:1", "x:1"])
    var other = sample(9, .leader, term: 7)
    other.clusterID = 0xbad

    model.record(.success(sample(1, .leader)), from: "a:1")
    model.record(.success(other), from: "x:1")

    let view = model.view(at: 1)
    #expect(view.leader == "a")
    #expect(view.notes.map { $0.hasPrefix("x:1: another cluster responds there") } == [true])
  }

  @Test func `a cluster that is restored at the seeds replaces the old one`() {
    var model = healthy
    let election = LeaderChange(old: first, new: second, elected: 1_000_000_000)
    let old = sample(2, .leader, term: 2) { $0.leaderChanges = [election] }
    model.record(.success(old), from: "b:1")
    var restored = sample(7, .leader, at: 1500)
    restored.clusterID = 0xa
    restored.revision = 1_000_000
    restored.members = [
      ListedMember(id: 7, name: "new-a", clientURLs: ["http://a:1"]),
      ListedMember(id: 8, name: "new-b", clientURLs: ["http://b:1"]),
    ]

    model.record(.success(restored), from: "a:1")
    model.record(.success(old), from: "b:1")
    model.endRound(at: 1500)

    let view = model.view(at: 1500)
    #expect(model.endpoints == ["a:1", "b:1"])
    #expect(view.leader == "new-a")
    #expect(view.masters[1].problem?.hasPrefix("another cluster responds there (ID 0, not a)") == true)
    #expect(view.failovers == [])
    #expect(view.series.map(\.writesPerSecond) == [0])
  }

  @Test func `a member without TLS is not asked, and says why unless it responds at a seed`() {
    var model = StoreModel(seeds: ["proxy:1"], requiresTLS: true)

    model.record(.success(sample(1, .leader)), from: "proxy:1")

    let masters = model.view(at: 1).masters
    #expect(model.endpoints == ["proxy:1"])
    #expect(masters.map(\.role) == [.leader, .unreachable, .unreachable])
    #expect(masters[0].endpoint == "proxy:1")
    #expect(masters[1].problem?.hasPrefix("not asked: its client URL b:1 has no TLS") == true)
  }

  @Test func `the largest numbers from a member do not trap`() {
    var model = healthy
    var extreme = sample(1, .leader, term: .max, at: 2000) {
      ($0.startTime, $0.watcherCount) = (.max, .max)
      $0.writeLatency = [.init(bound: .max, count: .max)]
      $0.peers = [.init(id: 2, isConnected: true, matchIndex: .max)]
      $0.leaderChanges = [LeaderChange(old: first, new: second, lost: .max, elected: .max)]
    }
    extreme.revision = .max

    model.record(.success(extreme), from: "a:1")
    model.endRound(at: 2000)

    let view = model.view(at: 2000)
    #expect(view.masters[1].lag == 0)
    #expect(view.series.last?.writesPerSecond?.isFinite == true)
  }
}
