import ClusterControl
import Host
import MemberHealth
import StoreMonitor
import Testing

@testable import LocalMasters

extension Overview.Observation {
  static func running(
    _ role: StoreView.Role = .follower, _ readiness: Readiness = .ready, term: UInt64 = 1, index: UInt64 = 10
  ) -> Self {
    let report = StoreView.Master(
      name: "", role: role, readiness: readiness, term: term, commitIndex: index, appliedIndex: index)
    return Self(process: .running(1), report: report, residentBytes: 321 << 20)
  }
}

@Suite("Live view")
struct OverviewTests {
  private let twoMembers = Overview(members: [("a", "host:1"), ("b", "host:2")])

  @Test("given a failover, then each change of leadership is reported once")
  func leadershipEvents() {
    var overview = twoMembers
    let paused = Overview.Observation(process: .paused(1))
    let rounds: [[Overview.Observation]] = [
      [.running(.leader), .running()],
      [.running(.leader), .running()],
      [paused, .running(.candidate, .noLeader, term: 2)],
      [paused, .running(.leader, term: 2)],
    ]

    let events = rounds.map { overview.observe($0) }

    #expect(events == [["a is leader in term 1"], [], ["no leader"], ["b is leader in term 2"]])
  }

  @Test("given a leader that is killed or resumes late, then its last report does not make it the leader")
  func formerLeader() {
    var overview = twoMembers
    var killed = Overview.Observation.running(.leader)
    killed.process = .ended(.signal(9))
    _ = overview.observe([.running(.leader), .running()])

    _ = overview.observe([killed, .running()])
    #expect(overview.leader == nil && overview.state(of: 0) == "killed (9)")

    _ = overview.observe([.running(.leader), .running(.leader, term: 2)])
    #expect([0, 1].map(overview.state) == ["follower", "LEADER"])
  }

  @Test("given a member that stops responding, then it is shown as unreachable with its lag")
  func unreachable() {
    var overview = twoMembers
    let silent = Overview.Observation(
      process: .running(1), report: StoreView.Master(name: "", role: .unreachable, lag: 5))
    _ = overview.observe([.running(.leader), .running()])

    _ = overview.observe([.running(.leader, index: 15), silent])

    #expect(
      overview.summary(writesPerSecond: nil) == "a LEADER, b unreachable 5 behind · commit 15 · 0 writes/s")
  }

  @Test("given a member whose disk fills and is freed, then it is named with its cause, and not counted")
  func readiness() {
    var overview = twoMembers
    let full = Overview.Observation.running(.follower, .diskFull)
    _ = overview.observe([.running(.leader), .running()])

    let events = [full, full].flatMap { overview.observe([.running(.leader), $0]) }

    #expect(events.map { $0.hasPrefix("b is not ready: disk full. Free") } == [true])
    #expect(overview.servingCount == 1 && overview.state(of: 1) == "disk full")
    #expect(overview.observe([.running(.leader), .running()]) == ["b is ready again"])
  }
}
