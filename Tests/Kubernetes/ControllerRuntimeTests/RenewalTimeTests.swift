import ControllerRuntime
import KubeObject
import Testing

@Suite("When Leases are renewed")
struct RenewalTimeTests {
  @Test(
    "Short intervals end at a half second of the wall clock, and others stay",
    arguments: [
      (0, 500, 500), (130, 500, 370), (499, 500, 501), (900, 2500, 2100), (130, 100, 100), (130, 9000, 9000),
    ])
  func rounds(clock: Int, interval: Int, wait: Int) {
    let time = ComponentTime(now: Timestamp(seconds: 7, nanoseconds: clock * 1_000_000), uptime: .seconds(3))

    #expect(time.renewalTime(after: .milliseconds(interval)) == .seconds(3) + .milliseconds(wait))
  }
}
