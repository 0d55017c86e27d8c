import KubeObject
import MachineState
import StoreConfiguration
import Testing

@testable import MachineService

@Suite struct ChangingPlanTests {
  private let old = IPAddress("10.0.0.10")!
  private let new = IPAddress("10.0.0.9")!

  private func plan(floating: IPAddress?, changing: [IPAddress] = []) -> MachinePlan {
    var settings = ClusterSettings(masters: 3)
    (settings.floatingAddress, settings.changingAddresses) = (floating, changing)
    return MachinePlan(layout: MachineLayout(), configuration: .firstMaster, settings: settings)
  }

  @Test func `a change of the floating address restarts nothing until the old one is dropped`() {
    let steps = [
      plan(floating: nil), plan(floating: old), plan(floating: old, changing: [old, new]),
      plan(floating: new, changing: [old, new]), plan(floating: new),
    ]

    let restarts = zip(steps.dropFirst(), steps).map { $0.processesToRestart(after: $1).map(\.rawValue) }

    #expect(restarts == [["balance"], ["balance-2"], [], ["balance", "balance-2"]])
    let second = Set(steps[3].arguments(of: .secondBalancer))
    #expect(second.isSuperset(of: ["--listen=10.0.0.9:8443", "--election-port=8444"]))
    #expect(!steps[4].runs(.secondBalancer))
  }

  @Test func `shared flags restart their role alone, and the machine's own override them`() {
    var after = plan(floating: old)
    after.sharedFlags[.apiserver] = ["--threads=4"]
    after.configuration.arguments[.apiserver] = ["--threads=8"]

    #expect(after.processesToRestart(after: plan(floating: old)) == [RoleProcess(.apiserver)])
    #expect(after.arguments(of: .apiserver).suffix(2) == ["--threads=4", "--threads=8"])
  }

  @Test func `a role restarts if the flag of another changes what it gets`() {
    var before = plan(floating: old)
    before.sharedFlags[.apiserver] = SharedFlags.tolerationNames.map { $0 + "=30" }
    var after = before

    after.sharedFlags.confirmTolerations()

    #expect(after.processesToRestart(after: before).contains(RoleProcess(.apiserver)))
  }

  @Test func `a master that has taken another's address gets a file that its member accepts`() throws {
    let settings = ClusterSettings(masters: 3).moving(.init(name: "m3", address: IPAddress("10.0.0.11")!))
    let file = StoreConfigurationText(
      settings: settings, layout: MachineLayout(), bootstraps: false, reader: "m3")

    #expect(try ClusterConfiguration.parse(file.text).members.map(\.name) == ["m2", "m3"])
  }
}
