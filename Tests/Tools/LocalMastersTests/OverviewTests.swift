import ClusterControl
import Testing

@testable import LocalMasters

@Suite("Live view")
struct OverviewTests {
  private func running(
    isLeader: Bool = false, hasLeader: Bool = true, term: Int = 1, applied: Int = 10
  ) -> (state: ServerProcess.State, sample: MetricsSample?) {
    let page = """
      etcd_server_is_leader \(isLeader ? 1 : 0)
      etcd_server_has_leader \(hasLeader ? 1 : 0)
      tern_raft_term \(term)
      etcd_server_proposals_committed_total \(applied)
      etcd_server_proposals_applied_total \(applied)
      """
    return (.running(1), MetricsSample(time: 0, isHealthy: hasLeader, metrics: PrometheusText(page)))
  }

  private let twoMembers = Overview(members: [("a", "host:1"), ("b", "host:2")])

  @Test("given a failover, then each change of leadership is reported once")
  func leadershipEvents() {
    var overview = twoMembers

    let events = [
      [running(isLeader: true), running()],
      [running(isLeader: true), running()],
      [(.paused(1), nil), running(hasLeader: false, term: 2)],
      [(.paused(1), nil), running(isLeader: true, term: 2)],
    ].map { overview.observe($0) }

    #expect(events == [["a is leader in term 1"], [], ["no leader"], ["b is leader in term 2"]])
  }

  @Test("given a member that stops responding, then it is shown as unreachable with its lag")
  func unreachable() {
    var overview = twoMembers
    _ = overview.observe([running(isLeader: true), running()])

    _ = overview.observe([running(isLeader: true, applied: 15), (.running(1), nil)])

    #expect(
      Screen(hasColor: false).summary(overview) == "a LEADER, b unreachable 5 behind · commit 15 · 0 writes/s"
    )
  }

  @Test("given an election between a member's metrics and its health, then it is not yet counted as serving")
  func electionWithinSample() {
    var overview = twoMembers
    let sample = MetricsSample(time: 0, isHealthy: true, metrics: PrometheusText("etcd_server_has_leader 0"))

    let events = overview.observe([(.running(1), sample), running()])

    #expect(events.isEmpty && overview.servingCount == 1)
  }

  @Test("given a narrow terminal, then no line is wider")
  func clipping() {
    let lines = Screen(hasColor: false, width: 30).lines(
      twoMembers, selected: 0, events: ["event"], height: 24)

    #expect(lines.map(\.count).max() == 30)
  }

  @Test(
    "given a member whose disk fills and is freed, then it is named with its cause, and not counted meanwhile"
  )
  func readiness() {
    var overview = twoMembers
    var full = running()
    let page = """
      etcd_server_has_leader 1
      tern_member_readiness{state="ready"} 0
      tern_member_readiness{state="disk-full"} 1
      tern_member_readiness{state="log-stalled"} 0
      """
    full.sample = MetricsSample(time: 0, isHealthy: true, metrics: PrometheusText(page))
    _ = overview.observe([running(isLeader: true), running()])

    let events = [full, full].flatMap { overview.observe([running(isLeader: true), $0]) }

    #expect(events.map { $0.hasPrefix("b is not ready: disk full. Free") } == [true])
    #expect(overview.servingCount == 1 && Screen(hasColor: false).summary(overview).contains("b disk full"))
    #expect(overview.observe([running(isLeader: true), running()]) == ["b is ready again"])
  }
}
