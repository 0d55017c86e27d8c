import MetricTypes
import Testing

@testable import ClusterDNS

@Suite struct QueryMetricsTests {
  private static let header = [UInt8](repeating: 0, count: 12)

  @Test(
    arguments: [
      ([1, 97, 0, 0, 28, 0, 1], "AAAA"), ([1, 97, 0, 200, 1, 0, 1], "other"), ([], "other"),
      ([63, 97], "other"),
      ([0, 0], "other"), ([0xc0, 12, 0, 1, 0, 1], "other"),
    ] as [([UInt8], String)])
  func `a query counts under a known type, whatever its bytes are`(question: [UInt8], type: String) {
    let metrics = QueryMetrics()
    var (response, text) = (Self.header, MetricText())
    response[3] = 0x83

    let query = QueryMetrics.Query(Self.header + question, over: .tcp, isIPv6: false)
    metrics.record(query, response: response, isForwarded: true, taking: .zero)
    metrics.write(into: &text)

    let lines = String(decoding: text.bytes, as: UTF8.self).split(separator: "\n").map(String.init)
    let rest = #"server="dns://:53",view="",zone="."} 1"#
    #expect(lines.contains(#"coredns_dns_requests_total{family="1",proto="tcp",type="\#(type)","# + rest))
    #expect(lines.contains(#"coredns_dns_responses_total{plugin="forward",rcode="NXDOMAIN","# + rest))
  }
}
