import KubeObject
import MachineState
import Testing

@testable import MachineService

@Suite struct DrainedMasterTests {
  @Test func `a drain stops all but the member and the node, and its end starts them`() {
    var settings = ClusterSettings(masters: 3)
    settings.floatingAddress = IPAddress("10.0.0.10")
    let before = MachinePlan(layout: MachineLayout(), configuration: .firstMaster, settings: settings)
    var drained = before

    drained.settings?.beginDrain(of: "m1")

    let running = RoleProcess.all.filter { drained.runs($0) }
    #expect(running.map(\.rawValue).sorted() == ["master", "node"])
    #expect(Set(drained.processesToRestart(after: before).map(\.role)) == Set(DrainState.stoppedRoles))
    #expect(before.processesToRestart(after: drained) == drained.processesToRestart(after: before))
  }

  @Test(arguments: 1...5)
  func `each quorum has a master that serves, also after masters have gone`(count: Int) {
    var settings = ClusterSettings(masters: count)

    for master in settings.masters { settings.beginDrain(of: master.name) }

    #expect(settings.drains.count == settings.quorum - 1)
    settings.masters.removeLast(count - 1)
    #expect(settings.drains.isEmpty)
  }

  @Test func `a stored drain opens, and a late confirmation does not bring it back`() throws {
    var stored = try JSONValue.parse(ClusterSettings(masters: 5).encoded())
    stored["drains"] = ["m1": "draining", "m2": "drained"]
    var settings = try ClusterSettings.parse(stored.encoded())
    #expect(try JSONValue.parse(settings.encoded()).encodedSorted() == stored.encodedSorted())

    settings.endDrain(of: "m1")
    settings.confirmDrain(of: "m1")
    settings.beginDrain(of: "m2")

    #expect(settings.drains == ["m2": .drained])
  }
}
