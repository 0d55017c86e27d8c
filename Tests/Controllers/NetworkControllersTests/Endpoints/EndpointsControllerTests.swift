import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct EndpointsControllerTests {
  private func loop(_ spec: String = "{}", pods: [Pod]) throws -> Loop<EndpointsController> {
    var loop = Loop(EndpointsController())
    loop.put(try service(spec))
    loop.put(all: pods)
    loop.settle()
    return loop
  }

  /// Returns for each subset "PORTS READY NOT-READY".
  private func summary(_ endpoints: Endpoints?) -> [String] {
    (endpoints?.subsets ?? []).map {
      "\($0.ports.map(\.port)) \($0.addresses.map(\.ip).joined(separator: ",")) "
        + $0.notReadyAddresses.map(\.ip).joined(separator: ",")
    }
  }

  private let mixedPods = [
    pod(0), pod(1, isReady: false), pod(2).with { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) },
    pod(3).with { $0.status.phase = .succeeded }, pod(4).with { $0.status.podIPs = [] },
  ]

  @Test func `only running pods with an address are listed, by their readiness`() throws {
    let endpoints = try loop(pods: mixedPods).endpoints

    #expect(summary(endpoints) == ["[8080] 10.1.0.1 10.1.0.2"])
    #expect(endpoints?.labels == [NetworkLabel.endpointsManagedBy: "endpoint-controller"])
    #expect(endpoints?.subsets[0].addresses[0].targetRef?.uid == "uid-0")
  }

  @Test func `publishNotReadyAddresses lists unready and terminating pods as ready`() throws {
    let endpoints = try loop("publishNotReadyAddresses: true", pods: mixedPods).endpoints

    #expect(summary(endpoints) == ["[8080] 10.1.0.1,10.1.0.2,10.1.0.3 "])
  }

  @Test func `a named port puts pods into a subset for each number, also that of a sidecar`() throws {
    let sidecar = pod(2, namedPort: 81).with {
      $0.spec.initContainers = $0.spec.containers.map { $0.with { $0.restartPolicy = "Always" } }
      $0.spec.containers = []
    }
    let pods = [pod(0, namedPort: 81), pod(1, namedPort: 82), sidecar, pod(3)]

    let endpoints = try loop("ports: [{port: 80, targetPort: http, protocol: TCP}]", pods: pods).endpoints

    #expect(summary(endpoints) == ["[81] 10.1.0.1,10.1.0.3 ", "[82] 10.1.0.2 "])
  }

  @Test func `a headless Service needs no ports, has its primary family only, and names its pods`() throws {
    let named = pod(0).with { ($0.spec.hostname, $0.spec.subdomain) = ("first", "web") }
    let foreign = pod(1).with { ($0.spec.hostname, $0.spec.subdomain) = ("second", "other") }

    let endpoints = try loop(
      "{clusterIP: None, ports: [], ipFamilies: [IPv6, IPv4]}", pods: [named, foreign]
    ).endpoints

    #expect(summary(endpoints) == ["[] fd00::1,fd00::2 "])
    #expect(endpoints?.subsets[0].addresses.map(\.hostname) == ["first", ""])
    #expect(endpoints?.labels[NetworkLabel.headless] == "")
  }

  @Test(arguments: ["selector: {}", "type: ExternalName"])
  func `a Service without a selector or with an external name gets none`(spec: String) throws {
    #expect(try loop(spec, pods: [pod(0)]).endpoints == nil)
  }

  @Test func `subsets in another order, as upstream's controller leaves them, are not written again`() throws
  {
    var loop = try loop(pods: [pod(0), pod(1)])
    loop.put(try #require(loop.endpoints).with { $0.subsets[0].addresses.reverse() })

    loop.put(try service())

    #expect(loop.settle() == [])
  }

  @Test func `over capacity, the first 1,000 ready pods are listed and the others cause no writes`() throws {
    var loop = try loop(pods: (0..<1002).map { pod($0) })
    #expect(loop.endpoints?.subsets.map(\.addresses.count) == [1000])
    #expect(loop.endpoints?.annotations[NetworkAnnotation.overCapacity] == "truncated")

    loop.put(pod(1002, isReady: false))
    loop.wait()
    #expect(loop.settle() == [])

    for number in [0, 1, 1002] { loop.remove(pod(number)) }
    #expect(loop.settle() == ["update"])
    #expect(loop.endpoints?.subsets.map(\.addresses.count) == [1000])
    #expect(loop.endpoints?.annotations[NetworkAnnotation.overCapacity] == nil)
  }

  @Test func `a large Service batches new pods, but drops a failed one at once`() throws {
    var loop = try loop(pods: (0..<150).map { pod($0) })

    loop.put(pod(150))
    #expect(loop.settle() == [])
    loop.wait()
    #expect(loop.settle() == ["update"])

    loop.put(pod(7, isReady: false))
    #expect(loop.settle() == ["update"])
    #expect(loop.endpoints?.subsets[0].addresses.count == 150)
    #expect(loop.endpoints?.subsets[0].notReadyAddresses.map(\.ip) == ["10.1.0.8"])
  }

  @Test func `truncation keeps ready addresses first, and each subset its share`() {
    func subset(_ port: Int, ready: Int, notReady: Int) -> Subset {
      let addresses = (0..<ready + notReady).map {
        Backend.Address(ip: "10.0.\(port).\($0)", hostname: "", nodeName: nil, target: nil)
      }
      return Subset(
        ports: [BackendPort(name: "", number: port, transport: "TCP", appProtocol: nil)],
        ready: Array(addresses.prefix(ready)), notReady: Array(addresses.suffix(notReady)))
    }
    let subsets = [subset(1, ready: 6, notReady: 2), subset(2, ready: 2, notReady: 6)]
    func counts(_ capacity: Int) -> [[Int]]? {
      subsets.truncated(to: capacity)?.map { [$0.ready.count, $0.notReady.count] }
    }

    #expect(counts(16) == nil)
    #expect(counts(12) == [[6, 1], [2, 3]])
    #expect(counts(8) == [[6, 0], [2, 0]])
    #expect(counts(4) == [[3, 0], [1, 0]])
  }

  @Test func `at the start, Endpoints without a Service are deleted unless they are a lock`() throws {
    let cluster = try InMemoryCluster()
    try cluster.apply(
      """
      {apiVersion: v1, kind: Endpoints, metadata: {name: leftover}}
      ---
      apiVersion: v1
      kind: Endpoints
      metadata: {name: lock, annotations: {control-plane.alpha.kubernetes.io/leader: someone}}
      """)
    try cluster.advance(by: .seconds(60))

    cluster.start([EndpointsController()])
    try cluster.settle()
    try cluster.apply("{apiVersion: v1, kind: Endpoints, metadata: {name: before-its-service}}")
    try cluster.settle()

    #expect(cluster.list(Endpoints.self).map(\.name) == ["before-its-service", "lock"])
  }

  @Test func `a new leader gives young Endpoints a minute to get their Service`() throws {
    let cluster = try InMemoryCluster()
    for name in ["early", "leftover"] {
      try cluster.apply("{apiVersion: v1, kind: Endpoints, metadata: {name: \(name)}}")
    }

    cluster.start([EndpointsController()])
    try cluster.advance(by: .seconds(55))
    let spared = cluster.list(Endpoints.self).map(\.name)
    try cluster.apply("{apiVersion: v1, kind: Service, metadata: {name: early}, spec: {ports: [{port: 80}]}}")
    try cluster.advance(by: .seconds(10))

    #expect(spared == ["early", "leftover"])
    #expect(cluster.list(Endpoints.self).map(\.name) == ["early"])
  }
}
