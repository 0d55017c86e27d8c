import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@Suite struct PodCreationLimitTests {
  private func limit(_ active: [Pod] = [], failures: [Int64], at now: Int64) -> PodCreationLimit {
    PodCreationLimit(
      active: active, failures: failures.map { Timestamp(seconds: $0) }, now: Timestamp(seconds: now))
  }

  @Test func `pending pods are limited`() {
    let pending = Array(repeating: pod("a").with { $0.status.phase = .pending }, count: 9_998)

    #expect(limit(pending, failures: [], at: 0).count == 2)
  }

  @Test func `the delay grows with the streak, up to five minutes`() {
    #expect(limit(failures: [0, 0], at: 0).wait == nil)
    #expect(limit(failures: Array(repeating: 0, count: 500), at: 0).wait == .seconds(1))
    #expect(limit(failures: [0, 0, 0, 1, 3, 7], at: 7).wait == .seconds(8))
    #expect(limit(failures: Array(0...1000), at: 1000).wait == .seconds(300))
  }

  @Test func `a newer ready pod, an hour or a clock that is set back ends the streak`() {
    var ready = pod("a")
    ready.metadata.creationTimestamp = Timestamp(seconds: 1004)
    ready.status.conditions = [PodCondition.with { ($0.type, $0.status) = ("Ready", .true) }]
    let failures: [Int64] = [1000, 1000, 1000, 1001, 1003]

    #expect(limit([ready], failures: failures, at: 1005).count == 10_000)
    #expect(limit(failures: failures, at: 5000).count == 10_000)
    #expect(limit(failures: failures, at: 0).count == 10_000)
  }
}
