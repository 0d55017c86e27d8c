import KubeObject
import KubeTypes
import MetricTypes
import Testing

@testable import KubeProxy

@Suite struct ProgrammingLatencyTests {
  private let web = ObjectKey(namespace: "default", name: "web")

  private func changed(at second: Int64) -> EndpointSlice {
    var slice = EndpointSlice()
    slice.addressType = "IPv4"
    slice.metadata.annotations = [
      "endpoints.kubernetes.io/last-change-trigger-time": Timestamp(seconds: second).text
    ]
    return slice
  }

  /// The sum and the count for IPv4.
  private func totals(_ latency: ProgrammingLatency) -> [Substring] {
    var text = MetricText()
    latency.write(into: &text)
    let lines = String(decoding: text.bytes, as: UTF8.self).split(separator: "\n").map {
      $0.split(separator: " ")
    }
    return lines.filter { $0[0].hasSuffix(#"{ip_family="IPv4"}"#) }.map { $0[1] }
  }

  @Test func `a change counts at the first update that has it`() {
    var latency = ProgrammingLatency()
    latency.note(changed(at: 100), of: web)

    latency.updateSucceeded(at: Timestamp(seconds: 101))
    latency.reconciled(web)
    latency.updateSucceeded(at: Timestamp(seconds: 103))
    latency.updateSucceeded(at: Timestamp(seconds: 109))

    #expect(totals(latency) == ["3", "1"])
  }

  @Test func `a change from before the start is ignored, and one from the future takes no time`() {
    var latency = ProgrammingLatency()
    latency.startTime = Timestamp(seconds: 50)

    for second: Int64 in [49, 500] { latency.note(changed(at: second), of: web) }
    latency.reconciled(web)
    latency.updateSucceeded(at: Timestamp(seconds: 100))

    #expect(totals(latency) == ["0", "1"])
  }
}
