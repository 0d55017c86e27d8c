import KubeObject
import MachineState
import Testing

@testable import MachineService

@Suite struct MachinePlanTests {
  private func plan(_ settings: ClusterSettings?) -> MachinePlan {
    MachinePlan(layout: MachineLayout(), configuration: .firstMaster, settings: settings)
  }

  @Test func `a node runs one role, and a master the balancer only with a floating address`() {
    var settings = ClusterSettings(masters: 1)
    #expect(plan(nil).roles == [.node] && !plan(settings).roles.contains(.balance))

    settings.floatingAddress = IPAddress("10.0.0.10")

    #expect(plan(settings).roles == Role.allCases)
    #expect(MachinePlan.stopOrder.joined().map(\.rawValue).sorted() == Role.allCases.map(\.rawValue).sorted())
  }

  @Test(arguments: Role.allCases) func `no command line changes when masters join`(role: Role) {
    #expect(
      plan(ClusterSettings(masters: 1)).arguments(of: role) == plan(.init(masters: 3)).arguments(of: role))
  }

  @Test func `the owner's arguments come last`() {
    var plan = plan(ClusterSettings(masters: 1))
    plan.configuration.arguments[.apiserver] = ["--threads=8"]
    plan.certificateArguments[.apiserver] = ["--certificate-lifetime=600s"]

    #expect(plan.arguments(of: .apiserver).suffix(2) == ["--certificate-lifetime=600s", "--threads=8"])
  }

  @Test func `IPv6 addresses get brackets before a port`() {
    var plan = plan(ClusterSettings(masters: 1))
    plan.configuration.address = IPAddress("fd00::11")!
    plan.settings?.floatingAddress = IPAddress("fd00::10")

    let expected = [
      "--etcd-servers=https://[fd00::11]:2379", "--control-plane-endpoint=[fd00::10]:8443",
      "--bind-address=::",
    ]
    #expect(Set(plan.arguments(of: .apiserver)).isSuperset(of: expected))
  }

  @Test(arguments: ClusterSettings.PodsOnMasters.allCases)
  func `a master's Node is created with the taint, unless pods are always welcome`(
    pods: ClusterSettings.PodsOnMasters
  ) {
    var settings = ClusterSettings(masters: 1)
    settings.podsOnMasters = pods

    let isTainted = plan(settings).arguments(of: .node).contains { $0.hasSuffix("control-plane:NoSchedule") }

    #expect(isTainted == (pods != .always))
  }
}
