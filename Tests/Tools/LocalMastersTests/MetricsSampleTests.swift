import Testing

@testable import LocalMasters

@Suite struct MetricsSampleTests {
  private func metrics(isReadinessExported: Bool = true, corrupt: Int = 0) -> PrometheusText {
    PrometheusText(
      """
      etcd_server_has_leader 1
      tern_alarm_active{type="NOSPACE"} 0
      tern_alarm_active{type="CORRUPT"} \(corrupt)
      \(isReadinessExported ? "tern_member_readiness{state=\"ready\"} 1" : "")
      """)
  }

  @Test func `a ready member without an alarm is healthy by its metrics alone`() {
    #expect(!MetricsSample.needsHealth(metrics()))
    #expect(MetricsSample(time: 0, isHealthy: false, metrics: metrics()).isHealthy)
  }

  @Test func `an earlier release and a member with an alarm are asked for their health`() {
    #expect(MetricsSample.needsHealth(metrics(isReadinessExported: false)))
    #expect(MetricsSample.needsHealth(metrics(corrupt: 1)))
  }
}
