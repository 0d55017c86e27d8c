import Testing

@testable import NodeControllers

struct ZoneTableTests {
  private func table(ready: Int, notReady: Int) -> ZoneTable {
    var table = ZoneTable(.init())
    table.count(.ready, in: "other", times: 200)
    table.count(.ready, in: "a", times: ready)
    table.count(.notReady, in: "a", times: notReady)
    return table
  }

  @Test func theStateFollowsTheShareOfUnhealthyNodes() {
    #expect(table(ready: 1, notReady: 2).state(of: "a") == .normal)
    #expect(table(ready: 5, notReady: 5).state(of: "a") == .normal)
    #expect(table(ready: 9, notReady: 11).state(of: "a") == .partialDisruption)
    #expect(table(ready: 0, notReady: 1).state(of: "a") == .fullDisruption)
  }

  @Test func aSmallZoneThatIsPartlyDisruptedIsNotEvacuated() {
    var zones = table(ready: 2, notReady: 48)
    #expect(zones.admitTaint(in: "a", at: .zero) == .refused)
  }

  @Test(arguments: [(2, 49, 100), (0, 49, 10), (40, 2, 10)])
  func theRateDependsOnTheState(ready: Int, notReady: Int, interval: Int) {
    var zones = table(ready: ready, notReady: notReady)
    #expect(zones.admitTaint(in: "a", at: .zero) == .granted)
    #expect(zones.admitTaint(in: "a", at: .seconds(1)) == .wait(.seconds(interval - 1)))
    #expect(zones.admitTaint(in: "other", at: .seconds(1)) == .granted)
    #expect(zones.admitTaint(in: "a", at: .seconds(interval)) == .granted)
  }

  @Test func evictionIsSuspendedWhileNoNodeIsReady() {
    var zones = table(ready: 0, notReady: 2)
    #expect(!zones.suspendsEviction)
    zones.count(.ready, in: "other", times: -200)
    #expect(zones.suspendsEviction)
  }
}
