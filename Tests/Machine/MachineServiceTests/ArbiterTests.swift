import KubeClient
import KubeObject
import MachineState
import Testing

@testable import MachineService

@Suite struct ArbiterTests {
  private var settings = ClusterSettings(masters: 3)

  init() {
    settings.masters[2].isArbiter = true
    settings.floatingAddress = IPAddress("10.0.0.10")
  }

  @Test func `an arbiter runs only its member`() {
    let own = settings.masters[2]
    let configuration = MachineConfiguration(kind: .arbiter, name: own.name, address: own.address)

    let plan = MachinePlan(layout: MachineLayout(), configuration: configuration, settings: settings)

    #expect(RoleProcess.all.filter(plan.runs) == [RoleProcess(.master)])
  }

  @Test func `no client is sent to it`() {
    #expect(settings.apiServers.map(\.host) == ["10.0.0.10", "10.0.0.11", "10.0.0.12"])
  }

  @Test func `the masters have the higher priority, and none has one without an arbiter`() {
    func priorities(_ settings: ClusterSettings) -> Int {
      StoreConfigurationText(settings: settings, layout: MachineLayout(), bootstraps: false).text
        .ranges(of: "priority = 1").count
    }

    #expect(priorities(settings) == 2 && priorities(ClusterSettings(masters: 3)) == 0)
  }

  @Test func `the stored settings name it apart from the masters, where an earlier release keeps it`() throws
  {
    let stored = try JSONValue.parse(settings.encoded())

    #expect(
      stored["arbiter"] == "m3" && stored.array(at: "masters")[2] == ["name": "m3", "address": "10.0.0.13"])
    #expect(try ClusterSettings.parse(settings.encoded()) == settings)
  }

  @Test func `it stays an arbiter when it is found at another address`() {
    let moved = settings.moving(.init(name: "m3", address: IPAddress("10.0.0.40")!))

    #expect(moved.arbiter?.address.text == "10.0.0.40")
  }

  @Test mutating func `shared flags do not wait for it`() {
    var flags = SharedFlags()
    flags[.apiserver] = ["--event-ttl=2h"]
    settings.beginRollout(of: flags)

    for name in ["m1", "m2"] { settings.endTurn(of: name, in: .trying) }

    #expect(settings.rollout == nil && settings.flags == flags)
  }
}
