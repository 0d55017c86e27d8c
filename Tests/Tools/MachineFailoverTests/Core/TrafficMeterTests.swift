import Testing

@testable import MachineFailover

@Suite struct TrafficMeterTests {
  /// The fault comes at 1,000 ms. Requests are given by their start, and failures end last.
  private func measured(succeeded: [Int], failed: [Int]) -> TrafficMeter {
    var meter = TrafficMeter()
    meter.record(began: .zero, error: "before the fault")
    meter.faultBegan(at: .seconds(1))
    for start in succeeded { meter.record(began: .milliseconds(start), error: nil) }
    for start in failed { meter.record(began: .milliseconds(start), error: "timeout") }
    return meter
  }

  @Test func `the gap ends at the start of the last request that failed`() {
    let meter = measured(succeeded: [3400, 1040], failed: [1400, 1080])

    #expect(meter.gap == Duration.milliseconds(400))
    #expect(meter.requests == 4)
    #expect(meter.failures == 2)
  }

  @Test func `there is no gap while requests may still fail`() {
    #expect(measured(succeeded: [], failed: []).gap == nil)
    #expect(measured(succeeded: [1040, 1900], failed: []).gap == nil)
    #expect(measured(succeeded: [5000, 6000], failed: [1400, 5040, 5080]).gap == nil)
  }

  @Test func `a single failure after a quiet time is counted apart`() {
    let meter = measured(succeeded: [19_000], failed: [20_000, 1400])

    #expect(meter.gap == Duration.milliseconds(400))
    #expect(ProbeMeasurement(meter).text?.hasSuffix("(2 failed, 1 of them later)") == true)
  }

  @Test func `the gap is zero if no request that began after the fault has failed`() {
    #expect(measured(succeeded: [3000], failed: []).gap == Duration.zero)
    #expect(measured(succeeded: [3000], failed: [990]).gap == Duration.zero)
  }
}
