import Host
import KubeObject
import StoreConfiguration
import Testing

@testable import LocalNodes

@Suite("The address ranges of real nodes")
struct AddressPlanTests {
  private func choose(
    _ configured: NodeConfiguration.Ranges = .init(), previous: AddressPlan? = nil, routes: [String] = []
  ) throws -> AddressPlan {
    try AddressPlan.choose(
      configured, previous: previous, fixedServices: previous?.services,
      routes: routes.map { HostRoute(destination: AddressPlan.range($0), link: "eth0") })
  }

  private func ranges(_ plan: AddressPlan) -> [String] {
    [plan.nodes.text, plan.loadBalancers.text, plan.pods.text, plan.services.text]
  }

  @Test("given a machine without routes, then the documented defaults are taken, and can be saved")
  func defaults() throws {
    let plan = try choose()

    #expect(ranges(plan) == ["172.30.0.0/24", "172.30.0.192/27", "10.128.0.0/16", "10.96.0.0/16"])
    #expect(plan.node(1).text == "172.30.0.11")
    #expect(AddressPlan(plan.text) == plan)
    #expect(AddressPlan(String(plan.text.dropLast(20))) == nil)
  }

  @Test("given two families, then the ranges of IPv6 follow from those of IPv4, and the choice is saved")
  func dualStack() throws {
    var plan = try choose()

    plan.family = .dual

    #expect(
      plan.stacks.map(ranges) == [
        ranges(plan), ["fd71:ac1e::/64", "fd71:ac1e::100/120", "fd72:a80::/56", "fd73:a60::/112"],
      ])
    #expect(AddressPlan(plan.text) == plan)
  }

  @Test("given the routes of another cluster or of a large network, then the defaults avoid them")
  func avoidance() throws {
    let second = try choose(routes: ranges(try choose()))
    let office = try choose(routes: ["10.0.0.0/8", "172.16.0.0/12"])

    #expect(ranges(second) == ["172.30.1.0/24", "172.30.1.192/27", "10.129.0.0/16", "10.97.0.0/16"])
    #expect(ranges(office) == ["192.168.208.0/24", "192.168.208.192/27", "100.112.0.0/16", "100.96.0.0/16"])
  }

  @Test("given an earlier run, then a new route moves the nodes, but never the pods or the Services")
  func previous() throws {
    let first = try choose(routes: ["10.96.0.0/16"])

    let moved = try choose(previous: first, routes: [first.nodes.text])

    #expect(ranges(moved) == ["172.30.1.0/24", "172.30.1.192/27", "10.128.0.0/16", "10.97.0.0/16"])
    #expect(throws: CommandFailure.self) { try choose(previous: first, routes: ["10.128.5.0/24"]) }
    var changed = NodeConfiguration.Ranges()
    changed.services = "10.20.0.0/16"
    #expect(throws: CommandFailure.self) { try choose(changed, previous: first) }
  }

  @Test("given configured ranges, then defaults avoid them, and an overlap is an error")
  func configured() throws {
    var configured = NodeConfiguration.Ranges()
    configured.nodes = "10.96.0.0/24"

    #expect(try choose(configured).services.text == "10.97.0.0/16")
    #expect(throws: CommandFailure.self) { try choose(configured, routes: ["10.96.0.128/25"]) }
    configured.loadBalancers = "10.96.0.8/29"
    #expect(throws: CommandFailure.self) { try choose(configured) }
  }

  @Test("given the kernel's table, then all routes but the default one count")
  func routes() {
    let table = """
      Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
      eth0\t00000000\t0100A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
      docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
      """

    #expect(
      HostRoute.all(in: table) == [
        HostRoute(destination: AddressPlan.range("172.17.0.0/16"), link: "docker0")
      ])
  }
}
