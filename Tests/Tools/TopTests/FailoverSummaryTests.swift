import StoreMonitor
import Testing

@testable import Top

@Suite struct FailoverSummaryTests {
  @Test func `an election that is under way has no new leader`() {
    let failover = StoreView.Failover(oldLeader: "a", leaderLost: 1_000, suspected: 1_130)

    #expect(
      FailoverSummary.text(failover, now: 4_000) == "Failover a → no leader yet, 3 s ago: suspected +130 ms")
  }

  @Test func `a transfer is counted from its election`() {
    let failover = StoreView.Failover(oldLeader: "a", newLeader: "b", elected: 1_000, firstWrite: 1_004)

    #expect(FailoverSummary.text(failover, now: 2_000) == "Failover a → b, 1 s ago: first write +4 ms")
  }

  @Test func `clocks that disagree give no negative time`() {
    let failover = StoreView.Failover(oldLeader: "a", newLeader: "b", leaderLost: 9_000, elected: 8_000)

    #expect(FailoverSummary.text(failover, now: 1_000) == "Failover a → b, 0 s ago: elected +0 ms")
  }
}
