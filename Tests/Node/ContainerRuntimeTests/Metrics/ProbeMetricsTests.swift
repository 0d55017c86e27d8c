import Kubelet
import MetricTypes
import Testing

@testable import ContainerRuntime

@Suite struct ProbeMetricsTests {
  private func samples(_ metrics: ProbeMetrics) -> [Substring] {
    var text = MetricText()
    metrics.write(into: &text)
    return String(decoding: text.bytes, as: UTF8.self).split(separator: "\n").filter { !$0.hasPrefix("#") }
  }

  @Test func `a pod's series are bounded, and go with it`() throws {
    var metrics = ProbeMetrics()
    let pod = try makePod("")

    for index in 0...ProbeMetrics.maxProbesOfPod {
      metrics.record(.successful, of: .liveness, in: "c\(index)", of: pod, .milliseconds(20))
    }
    metrics.record(.failed, of: .liveness, in: "c0", of: pod, .seconds(1))

    let labels = #"container="c0",namespace="default",pod="web",probe_type="Liveness""#
    #expect(samples(metrics).count { $0.hasPrefix("prober_probe_total") } == ProbeMetrics.maxProbesOfPod + 1)
    #expect(samples(metrics).contains(#"prober_probe_total{\#(labels),pod_uid="u1",result="failed"} 1"#))
    #expect(samples(metrics).contains("prober_probe_duration_seconds_sum{\(labels)} 0.02"))
    metrics.remove(podUID: "u1")
    #expect(samples(metrics).isEmpty)
  }
}
