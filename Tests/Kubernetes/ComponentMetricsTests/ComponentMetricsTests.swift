import ComponentMetrics
import MetricTypes
import Testing

@Suite struct ComponentMetricsTests {
  private func samples(_ bytes: [UInt8]) -> [String] {
    String(decoding: bytes, as: UTF8.self).split(separator: "\n").filter { $0.first != "#" }.map(String.init)
  }

  @Test func `a distribution is cumulative, and its bounds are inclusive`() {
    var (distribution, text) = (Distribution(from: 0.5, buckets: 2), MetricText())

    for value in [0.5, 1, 7] { distribution.record(value) }
    distribution.write("d", into: &text)

    #expect(
      samples(text.bytes) == [
        #"d_bucket{le="0.5"} 1"#, #"d_bucket{le="1"} 2"#, #"d_bucket{le="+Inf"} 3"#, "d_sum 8.5", "d_count 3",
      ])
  }

  @Test func `a watch is counted, and not timed`() {
    let metrics = ClientMetrics()
    var text = MetricText()

    metrics.record("GET", host: "::1", port: 1, code: 200, duration: nil)
    metrics.record("GET", host: "::1", port: 1, code: nil, duration: .seconds(2))
    metrics.write(into: &text)

    #expect(
      samples(text.bytes).filter { !$0.hasPrefix("rest_client_request_duration_seconds_bucket") } == [
        #"rest_client_requests_total{code="<error>",host="[::1]:1",method="GET"} 1"#,
        #"rest_client_requests_total{code="200",host="[::1]:1",method="GET"} 1"#,
        #"rest_client_request_duration_seconds_sum{host="[::1]:1",verb="GET"} 2"#,
        #"rest_client_request_duration_seconds_count{host="[::1]:1",verb="GET"} 1"#,
      ])
  }

  @Test func `a health check shows its last result, and counts all`() {
    let results = HealthResults()

    for isHealthy in [true, true, false] { results.record("ping", of: "livez", isHealthy: isHealthy) }

    #expect(
      samples(results.page) == [
        #"kubernetes_healthcheck{name="ping",type="livez"} 0"#,
        #"kubernetes_healthchecks_total{name="ping",status="error",type="livez"} 1"#,
        #"kubernetes_healthchecks_total{name="ping",status="success",type="livez"} 2"#,
      ])
  }

  @Test func `the time of a webhook counts even if it refuses`() async {
    let time = WebhookTime()

    try? await WebhookTime.$current.withValue(time) {
      try await WebhookTime.measure { () async throws in
        try await Task.sleep(for: .milliseconds(1))
        throw CancellationError()
      }
    }

    #expect(time.duration >= .milliseconds(1))
  }
}
