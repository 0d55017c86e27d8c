import StoreMonitor
import Testing

@testable import LocalMasters

struct WriteChartTests {
  @Test func `a dip, its latency and its election are in one column`() {
    let values: [(Double?, Double?)] = [(900, 2), (1, 160), (900, 2), (nil, nil), (450, .infinity)]
    let view = StoreView(
      series: values.enumerated().map {
        .init(time: Int64($0) * 1000, writesPerSecond: $1.0, p99Milliseconds: $1.1)
      }, marks: [.init(time: 900, kind: .election, member: "b", term: 2)])

    let lines = WriteChart(view, width: 17).lines(height: 6).map(\.plain)

    #expect(
      lines == [
        "       900 ┤█ █  ",
        "  writes/s │█ █ ▄",
        "           │█▁█ █",
        "    160 ms ┤ █   ",
        "       p99 │▁█▁  ",
        "  last 4 s └─▲───",
      ])
  }
}
