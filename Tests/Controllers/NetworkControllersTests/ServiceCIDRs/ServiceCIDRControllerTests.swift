import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct ServiceCIDRControllerTests {
  private let cluster: InMemoryCluster

  /// The range `extra`, and a Service with an address from it.
  init() throws {
    cluster = try InMemoryCluster(controllers: NetworkControllerSet.builtIn)
    try addRange("extra", "10.201.0.0/28")
    try cluster.apply(
      "{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {clusterIP: 10.201.0.5, ports: [{port: 80}]}}"
    )
  }

  private func addRange(_ name: String, _ cidr: String) throws {
    try cluster.apply(
      "{apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: \(name)}, spec: {cidrs: [\(cidr)]}}"
    )
    try cluster.settle()
  }

  private func state(_ name: String) -> String? {
    cluster.get(ServiceCIDR.self, name).map { range in
      range.status.conditions.map { "\($0.type)=\($0.status.rawValue) \($0.reason)" }.joined()
    }
  }

  @Test func `a range outlasts its deletion for as long as a Service has an address from it`() throws {
    #expect(state("extra") == "Ready=True ")

    try cluster.delete(ServiceCIDR.self, "extra")
    try cluster.advance(by: .seconds(60))
    #expect(state("extra") == "Ready=False Terminating")

    try cluster.delete(Service.self, "shop")
    try cluster.settle()
    #expect(state("extra") == nil)
  }

  @Test func `a range that another one covers goes after the grace period`() throws {
    try addRange("wide", "10.201.0.0/24")

    try cluster.delete(ServiceCIDR.self, "extra")
    try cluster.advance(by: .seconds(9))
    #expect(state("extra") != nil)

    try cluster.advance(by: .seconds(2))
    #expect(state("extra") == nil)
  }

  @Test func `of two ranges that cover an address and are deleted together, one stays`() throws {
    try addRange("wide", "10.201.0.0/24")

    for name in ["extra", "wide"] { try cluster.delete(ServiceCIDR.self, name) }
    try cluster.advance(by: .seconds(60))

    #expect(state("extra") == nil && state("wide") == "Ready=False Terminating")
  }
}
