import StoreMonitor
import Testing

@testable import LocalMasters

struct FailoverLogTests {
  private func view(writesPerSecond: Double) -> StoreView {
    let failover = StoreView.Failover(
      term: 2, oldLeader: "a", newLeader: "b", leaderLost: 9_980, suspected: 10_002, elected: 10_004,
      firstWrite: 10_007)
    return StoreView(series: [.init(time: 9_900, writesPerSecond: writesPerSecond)], failovers: [failover])
  }

  @Test func `a failover that a key has caused counts from its signal`() {
    var log = FailoverLog()
    log.record(signal: "kill -9", to: "a", at: 10_000)

    log.observe(view(writesPerSecond: 1000))

    #expect(
      log.rows == [
        .init(
          cause: "kill -9", oldLeader: "a", newLeader: "b", suspected: 2, elected: 4, firstWrite: .after(7))
      ])
  }

  @Test func `a signal to another member, long before or afterwards is not its cause`() {
    var log = FailoverLog()
    for (member, time) in [("c", 10_000), ("a", 5_000), ("a", 10_500)] as [(String, Int64)] {
      log.record(signal: "freeze", to: member, at: time)
    }

    log.observe(view(writesPerSecond: 1000))

    #expect(log.rows.map(\.cause) == ["down"] && log.rows.map(\.suspected) == [22])
  }

  @Test(arguments: [true, false])
  func `a load that has just started or stopped counts, although the chart does not show that yet`(
    isUnderLoad: Bool
  ) {
    var log = FailoverLog()
    log.record(signal: "kill -9", to: "a", at: 10_000, isUnderLoad: isUnderLoad)

    log.observe(view(writesPerSecond: isUnderLoad ? 0 : 1000))

    #expect(log.rows.map(\.firstWrite) == [isUnderLoad ? .after(7) : .idle])
  }

  @Test(arguments: [4.0, 1000])
  func `only a cluster that had writes has a time to the first one, also after the chart has moved on`(
    rate: Double
  ) {
    var (log, later) = (FailoverLog(), view(writesPerSecond: rate))
    later.series = [.init(time: 99_000, writesPerSecond: 1000 - rate)]

    log.observe(view(writesPerSecond: rate))
    log.observe(later)

    #expect(log.rows.map(\.firstWrite) == [rate == 4 ? .idle : .after(27)])
  }
}
