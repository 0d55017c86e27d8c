import Testing

@testable import MachineFailover

@Suite struct GapMeterTests {
  /// A fault that is injected from 100 to 102 ms.
  private func meterAfterFault(clients: Int) -> GapMeter {
    var meter = GapMeter(clients: clients)
    meter.faultBegan(at: .milliseconds(100))
    meter.faultCompleted(at: .milliseconds(102))
    return meter
  }

  @Test func `the gap runs from the start of the fault to the first success of the slowest client`() {
    var meter = meterAfterFault(clients: 2)

    meter.succeeded(client: 0, began: .milliseconds(110), at: .milliseconds(250))
    #expect(meter.gap == nil && meter.isInGap)
    meter.succeeded(client: 1, began: .milliseconds(300), at: .milliseconds(310))
    meter.succeeded(client: 0, began: .milliseconds(400), at: .milliseconds(410))

    #expect(meter.gap == .milliseconds(210) && !meter.isInGap)
  }

  @Test(arguments: [90, 101])
  func `a success that began before the fault was complete does not end the gap`(began: Int) {
    var meter = meterAfterFault(clients: 1)

    meter.succeeded(client: 0, began: .milliseconds(began), at: .milliseconds(104))

    #expect(meter.gap == nil)
  }

  @Test func `a probe works once each of its clients has succeeded`() {
    var meter = GapMeter(clients: 2)

    meter.succeeded(client: 1, began: .zero, at: .milliseconds(1))
    #expect(!meter.isWorking)
    meter.succeeded(client: 0, began: .zero, at: .milliseconds(1))

    #expect(meter.isWorking && !meter.isInGap && meter.gap == nil)
  }

  @Test func `requests count from the fault on, also after the recovery`() {
    var meter = GapMeter(clients: 1)
    meter.failed("early")
    meter.succeeded(client: 0, began: .zero, at: .milliseconds(1))

    meter.faultBegan(at: .milliseconds(100))
    meter.faultCompleted(at: .milliseconds(100))
    meter.succeeded(client: 0, began: .milliseconds(110), at: .milliseconds(120))
    meter.failed("late")

    #expect(meter.requests == 2 && meter.failures == 1 && meter.lastError == "late")
  }
}
