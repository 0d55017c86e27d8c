import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct MirroringTests {
  private func cluster(limit: Int = 1000) throws -> InMemoryCluster {
    let cluster = try InMemoryCluster(controllers: [
      EndpointSliceMirroringController(maxEndpointsPerSubset: limit)
    ])
    try cluster.apply(
      """
      {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {ports: [{port: 5432}]}}
      ---
      apiVersion: v1
      kind: Endpoints
      metadata:
        name: db
        labels: {team: x}
        annotations: {note: kept, kubectl.kubernetes.io/last-applied-configuration: "{}"}
      subsets:
        - addresses: [{ip: 192.0.2.1, hostname: primary}, {ip: "2001:db8::1"}]
          notReadyAddresses: [{ip: 192.0.2.2}]
          ports: [{port: 5432}]
      """)
    try cluster.settle()
    return cluster
  }

  private func addresses(in cluster: InMemoryCluster) -> [String] {
    cluster.list(EndpointSlice.self).flatMap(\.endpoints)
      .map { "\($0.addresses[0]) \($0.conditions.ready == true) \($0.hostname ?? "-")" }.sorted()
  }

  @Test func `thousands of addresses with thousands of ports are mirrored without pairing them`() {
    let subset = EndpointSubset.with { subset in
      subset.addresses = (0..<5000).map { number in .with { $0.ip = "10.0.\(number / 250).\(number % 250)" } }
      subset.ports = (1...5000).map { number in .with { ($0.name, $0.port) = ("p\(number)", number) } }
    }

    let mirrored = MirroredEndpoints(Endpoints.with { $0.subsets = [subset] }, limitPerSubset: 1000)

    #expect(mirrored.groups.values.map(\.count) == [1000] && mirrored.excessCount == 4000)
    #expect(mirrored.groups.keys.allSatisfy { $0.ports.count == 5000 && $0.ports == $0.ports.sorted() })
  }

  @Test func `addresses, labels and annotations are mirrored into a slice for each family`() throws {
    let cluster = try cluster()

    #expect(addresses(in: cluster) == ["192.0.2.1 true primary", "192.0.2.2 false -", "2001:db8::1 true -"])
    #expect(cluster.takeWrites().count == 2)
    for slice in cluster.list(EndpointSlice.self) {
      #expect(slice.labels["team"] == "x" && slice.annotations == ["note": "kept"])
      #expect(slice.controller?.kind == "Endpoints" && slice.ports.map(\.port) == [5432])
    }
  }

  @Test func `a change of the port updates the slices in place, and a deleted slice comes back`() throws {
    let cluster = try cluster()
    let names = cluster.list(EndpointSlice.self).map(\.name)

    try cluster.update(Endpoints.self, "db") { $0.subsets[0].ports[0].port = 5433 }
    try cluster.settle()
    #expect(cluster.list(EndpointSlice.self).map(\.name) == names)

    try cluster.delete(EndpointSlice.self, names[0])
    try cluster.settle()
    #expect(cluster.list(EndpointSlice.self).map(\.ports[0].port) == [5433, 5433])
  }

  @Test(arguments: [
    "{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}}}",
    "{apiVersion: v1, kind: Endpoints, metadata: {name: db, labels: {endpointslice.kubernetes.io/skip-mirror: 'true'}}}",
    "{apiVersion: v1, kind: Endpoints, metadata: {name: db, annotations: {control-plane.alpha.kubernetes.io/leader: a}}}",
  ])
  func `the slices are deleted when mirroring no longer applies`(change: String) throws {
    let cluster = try cluster()

    try cluster.apply(change)
    try cluster.settle()

    #expect(cluster.list(EndpointSlice.self).isEmpty)
  }

  @Test func `over the limit, ready addresses are kept and an event counts the others`() throws {
    let cluster = try cluster(limit: 2)

    #expect(addresses(in: cluster) == ["192.0.2.1 true primary", "2001:db8::1 true -"])
    #expect(cluster.events.first?.reason == "TooManyAddressesToMirror")
    #expect(cluster.events.first?.message.hasSuffix("1 addresses were skipped") == true)
  }
}
