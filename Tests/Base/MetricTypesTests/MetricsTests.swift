import Glibc
import MetricTypes
import Testing

@Suite struct MetricsTests {
  @Test func `a histogram's buckets are cumulative and include their upper bound`() {
    let registry = MetricsRegistry()
    let latency = registry.histogram(
      "latency_seconds", "Latency.", Histogram(boundsInNanoseconds: [5_000_000, 1_000_000_000]))

    for nanoseconds: UInt64 in [5_000_000, 995_000_000, 3_000_000_000] {
      latency.record(nanoseconds: nanoseconds)
    }

    #expect(latency.cumulativeCounts == [1, 2, 3])
    #expect(
      registry.text() == """
        # HELP latency_seconds Latency.
        # TYPE latency_seconds histogram
        latency_seconds_bucket{le="0.005"} 1
        latency_seconds_bucket{le="1"} 2
        latency_seconds_bucket{le="+Inf"} 3
        latency_seconds_sum 4
        latency_seconds_count 3

        """)
  }

  @Test func `a histogram's labels come before its bound`() {
    var text = MetricText()

    Histogram(boundsInNanoseconds: [1_000_000]).write("h", labels: #"verb="GET""#, into: &text)

    #expect(String(decoding: text.bytes, as: UTF8.self).hasPrefix(#"h_bucket{verb="GET",le="0.001"} 0"#))
  }

  @Test func `families are sorted by name, and counters keep all 64 bits`() {
    let registry = MetricsRegistry()
    registry.counter("b_total", "B.").add(.max)
    registry.register("a", "A.", .gauge, series: { [(#"x="1""#, "2")] })

    let samples = registry.text().split(separator: "\n").filter { !$0.hasPrefix("#") }

    #expect(samples == [#"a{x="1"} 2"#, "b_total 18446744073709551615"])
  }

  @Test(arguments: [
    ("pods", "pods"), ("a\"b\\c\nd", #"a\"b\\c\nd"#), ("\r\n", "\r\\n"), ("\"\u{301}", "\\\"\u{301}"),
  ])
  func `a label value cannot end its label or its line`(value: String, expected: String) {
    #expect(Array(MetricText.escaped(value).utf8) == Array(expected.utf8))
  }

  @Test func `the process started within the last day, and its virtual memory includes the resident`() throws
  {
    let registry = MetricsRegistry()
    ProcessMetrics.register(in: registry)

    let lines = registry.text().split(separator: "\n").map { $0.split(separator: " ") }
    func value(_ name: Substring) throws -> Double {
      try #require(lines.first { $0[0] == name }.flatMap { Double($0[1]) })
    }

    #expect(try (-1...86_400).contains(Double(time(nil)) - value("process_start_time_seconds")))
    #expect(try value("process_virtual_memory_bytes") > value("process_resident_memory_bytes"))
  }

  @Test func `a gauge admits no more than its limit`() {
    let gauge = Gauge()

    let admitted = (0..<3).map { _ in gauge.enter(limit: 2) }
    gauge.leave()

    #expect(admitted == [true, true, false])
    #expect(gauge.current == 1)
  }
}
