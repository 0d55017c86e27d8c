import Monitoring
import Testing

@testable import StoreMonitor

struct WriteSeriesTests {
  /// `calls` are cumulative, for 1 ms, 11 ms and the rest.
  private func sample(
    _ id: UInt64, _ role: StoreView.Role = .leader, at time: Int64, revision: UInt64,
    calls: [UInt64] = [0, 0, 0], startTime: UInt64 = 0
  ) -> MemberSample {
    var report = MemberDiagnostics()
    report.startTime = startTime
    report.writeLatency = zip([1_000_000, 11_000_000, UInt64.max], calls).map { .init(bound: $0, count: $1) }
    return MemberSample(time: time, id: id, role: role, revision: revision, diagnostics: .success(report))
  }

  @Test func `the rate goes on through other members, and a lagging one counts nothing twice`() {
    var series = WriteSeries()

    series.add([sample(1, at: 0, revision: 100)], at: 0)
    series.add([sample(1, at: 500, revision: 200), sample(2, .follower, at: 500, revision: 150)], at: 500)
    series.add([sample(2, .follower, at: 1000, revision: 190)], at: 1000)
    series.add([sample(2, at: 1500, revision: 210)], at: 1500)

    #expect(series.points.map(\.writesPerSecond) == [200, 0, 20])
    #expect(series.points.allSatisfy { $0.p50Milliseconds == nil })
  }

  @Test func `latency is of the new calls at all members, also after a restart`() {
    var series = WriteSeries()
    let old: [UInt64] = [0, 0, 900]
    series.add([sample(1, at: 0, revision: 1, calls: old), sample(2, at: 0, revision: 1, calls: old)], at: 0)

    series.add(
      [
        sample(1, at: 500, revision: 101, calls: [50, 50, 950]),
        sample(2, at: 500, revision: 101, calls: [0, 50, 50], startTime: 1),
      ], at: 500)

    #expect(
      series.points == [.init(time: 500, writesPerSecond: 200, p50Milliseconds: 1, p99Milliseconds: 10.8)])
  }

  @Test func `the series is bounded`() {
    var series = WriteSeries()

    for time in Int64(1)...1000 { series.addGap(at: time) }

    #expect(series.points.map(\.time) == Array(761...1000))
  }
}
