import MemberHealth
import Testing

@testable import StoreMonitor

struct WriteSeriesTests {
  /// `calls` are cumulative, for 1 ms, 11 ms and the rest.
  private func sample(
    _ id: UInt64, _ role: StoreView.Role = .leader, at time: Int64, revision: UInt64, term: UInt64 = 1,
    calls: [UInt64] = [0, 0, 0], startTime: UInt64 = 0
  ) -> MemberSample {
    var report = MemberDiagnostics()
    report.startTime = startTime
    report.writeLatency = zip([1_000_000, 11_000_000, UInt64.max], calls).map { .init(bound: $0, count: $1) }
    return MemberSample(
      time: time, id: id, role: role, term: term, revision: revision, diagnostics: .success(report))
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

  @Test func `the lag of the only member that had responded does not count as writes`() {
    var series = WriteSeries()
    series.add([sample(2, .follower, at: 0, revision: 100)], at: 0)

    for (time, writes) in [(Int64(500), UInt64(10)), (1000, 20)] {
      let follower = sample(2, .follower, at: time, revision: 100 + writes)
      series.add([sample(1, at: time, revision: 90_000 + writes), follower], at: time)
    }

    #expect(series.points.map(\.writesPerSecond) == [20, 20])
  }

  @Test func `a log that is applied again after a restart does not count as writes`() {
    var series = WriteSeries()
    series.add([sample(1, at: 0, revision: 90_000)], at: 0)
    series.addGap(at: 500)

    series.add([sample(1, .follower, at: 1000, revision: 100)], at: 1000)
    series.add([sample(1, at: 1500, revision: 50_000, term: 2)], at: 1500)
    series.add([sample(1, at: 2000, revision: 90_010, term: 2)], at: 2000)

    #expect(series.points.map(\.writesPerSecond) == [nil, 0, 20])
  }

  @Test func `the rate goes on after a restore to a lower revision`() {
    var series = WriteSeries()
    series.add([sample(1, at: 0, revision: 90_000, term: 5)], at: 0)

    series.add([sample(1, at: 500, revision: 100, term: 2)], at: 500)
    series.add([sample(1, at: 1000, revision: 110, term: 2)], at: 1000)

    #expect(series.points.map(\.writesPerSecond) == [0, 20])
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
