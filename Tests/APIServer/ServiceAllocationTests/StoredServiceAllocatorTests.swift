import Foundation
import KubeObject
import KubeStorage
import Synchronization
import Testing

@testable import ServiceAllocation

@Suite(
  "Addresses and ports of services, in a real store", .serialized,
  .enabled(if: !TestCluster.systems.isEmpty, "no etcd, no tern"))
struct StoredServiceAllocatorTests {
  /// A clock that tests set forward.
  private final class Clock: Sendable {
    private let seconds = Mutex<Int64>(1_800_000_000)
    var now: Int64 { seconds.withLock { $0 } }
    func advance(by more: Int64) { seconds.withLock { $0 += more } }
  }

  private let clock = Clock()

  private func allocator(
    _ store: EtcdStore, _ ranges: [String] = ["10.96.0.0/24"], ports: ClosedRange<Int> = 30000...30299
  ) -> StoredServiceAllocator {
    let clock = clock
    return StoredServiceAllocator(
      store, prefix: "/registry", ranges: ranges.compactMap { AddressRange($0) }, nodePorts: ports,
      environment: AllocationEnvironment(
        now: { Timestamp(seconds: clock.now) }, makeUID: { UUID().uuidString.lowercased() }))
  }

  private func service(_ name: String, _ type: String, _ more: [String: JSONValue] = [:]) -> JSONValue {
    var spec: JSONValue = [
      "type": .string(type), "selector": ["app": "a"],
      "ports": [["name": "web", "port": 80, "protocol": "TCP", "targetPort": 80]],
    ]
    for (member, value) in more { spec[member] = value }
    return ["metadata": ["name": .string(name), "namespace": "default"], "spec": spec]
  }

  private func asking(_ nodePort: Int) -> [String: JSONValue] {
    ["ports": [["port": 80, "protocol": "TCP", "nodePort": .number(JSONNumber(nodePort))]]]
  }

  private func address(_ service: JSONValue) -> String { service.at("spec", "clusterIP")?.string ?? "" }

  private func nodePort(_ service: JSONValue) -> Int {
    service.at("spec", "ports")?[0]?["nodePort"]?.int ?? 0
  }

  private func message(_ body: () async throws -> Void) async -> String {
    do {
      try await body()
      return "no error"
    } catch {
      return (error as? APIStatus)?.message ?? "\(error)"
    }
  }

  @Test("A request that has ended still releases its address and port", arguments: TestCluster.systems)
  func cancelled(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    let allocator = allocator(store)
    try await allocator.ensureDefaults()
    let wanted = asking(30001).merging(["clusterIP": "10.96.0.7", "clusterIPs": ["10.96.0.7"]]) { $1 }

    // Each claim succeeds only if the one before was released.
    for name in ["failed", "deleted", "last"] {
      var made = service(name, "NodePort", wanted)
      let claim = try await allocator.claim(&made, old: nil, isDryRun: false)
      #expect(address(made) == "10.96.0.7" && nodePort(made) == 30001)
      await Task { [made] in
        withUnsafeCurrentTask { $0?.cancel() }
        if name == "failed" { await allocator.release(claim) } else { await allocator.release(of: made) }
      }.value
    }
    await store.shutdown()
  }

  @Test(
    "Two replicas give out 240 addresses and ports at once, none of them twice; then nothing is left",
    arguments: TestCluster.systems)
  func concurrent(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let stores = [cluster.store(), cluster.store()]
    let replicas = stores.map { allocator($0, ports: 30000...30239) }
    for replica in replicas { try await replica.ensureDefaults() }

    let made = try await withThrowingTaskGroup(of: JSONValue.self) { group in
      for index in 0..<240 {
        group.addTask {
          var service = service("s\(index)", "NodePort")
          _ = try await replicas[index % 2].claim(&service, old: nil, isDryRun: false)
          return service
        }
      }
      return try await group.reduce(into: [JSONValue]()) { $0.append($1) }
    }

    #expect(Set(made.map(address)).count == 240)
    #expect(Set(made.map(nodePort)) == Set(30000...30239))
    #expect(made.allSatisfy { address($0).hasPrefix("10.96.0.") })

    let taken = address(made[0])
    let again = await message {
      let wanted: JSONValue = .string(taken)
      var service = service("again", "ClusterIP", ["clusterIP": wanted, "clusterIPs": [wanted]])
      _ = try await replicas[1].claim(&service, old: nil, isDryRun: false)
    }
    #expect(
      again == #"Service "again" is invalid: spec.clusterIPs: Invalid value: ["\#(taken)"]: "#
        + "failed to allocate IP \(taken): provided IP is already allocated")
    let port = await message {
      var service = service("port", "NodePort", asking(30007))
      _ = try await replicas[0].claim(&service, old: nil, isDryRun: false)
    }
    #expect(
      port == #"Service "port" is invalid: spec.ports[0].nodePort: Invalid value: 30007: "#
        + "provided port is already allocated")
    let full = await message {
      var service = service("full", "NodePort")
      _ = try await replicas[0].claim(&service, old: nil, isDryRun: false)
    }
    #expect(full == "Internal error occurred: failed to allocate a nodePort: range is full")
    for store in stores { await store.shutdown() }
  }

  @Test func `a taken address is told from one outside the range`() async throws {
    let cluster = try await TestCluster.start(try #require(TestCluster.systems.first))
    let store = cluster.store()
    let allocator = allocator(store)
    func claim(_ address: JSONValue, for name: String) async throws {
      var service = service(name, "ClusterIP", ["clusterIP": address, "clusterIPs": [address]])
      _ = try await allocator.claim(&service, old: nil, isDryRun: false)
    }
    try await claim("10.96.0.1", for: "first")

    let taken = try await #require(throws: APIStatus.self) { try await claim("10.96.0.1", for: "second") }
    let outside = try await #require(throws: APIStatus.self) { try await claim("10.97.0.1", for: "second") }

    #expect(StoredServiceAllocator.isTakenAddress(taken))
    #expect(outside.reason == "Invalid" && !StoredServiceAllocator.isTakenAddress(outside))
    await store.shutdown()
  }

  @Test("A service keeps what it has, and lets go what its new type has no use for")
  func types() async throws {
    let cluster = try await TestCluster.start(try #require(TestCluster.systems.first))
    let store = cluster.store()
    let allocator = allocator(store)
    func marks() async throws -> [String] { try await allocator.marks.all().map(\.text).sorted() }

    var balanced = service("a", "LoadBalancer", ["externalTrafficPolicy": "Local"])
    var claim = try await allocator.claim(&balanced, old: nil, isDryRun: false)
    await allocator.keep(claim)
    let health = try #require(balanced.at("spec", "healthCheckNodePort")?.int)
    #expect(health != nodePort(balanced) && claim.takenPorts.count == 2)
    #expect(try await marks() == [address(balanced)])

    var moved = balanced
    moved.set("spec", "clusterIP", to: "10.96.0.250")
    moved.set("spec", "clusterIPs", to: ["10.96.0.250"])
    let refused = try await allocator.claim(&moved, old: balanced, isDryRun: false)
    #expect(refused.takenAddresses.isEmpty && address(moved) == "10.96.0.250")

    var inner = balanced
    inner.set("spec", "type", to: "ClusterIP")
    inner.set("spec", "ports", to: [["port": 80, "protocol": "TCP"]])
    inner.remove("spec", "healthCheckNodePort")
    claim = try await allocator.claim(&inner, old: balanced, isDryRun: false)
    #expect(address(inner) == address(balanced) && claim.takenAddresses.isEmpty)
    #expect(Set(claim.freedPorts) == [health, nodePort(balanced)])
    await allocator.keep(claim)
    var other = service("b", "NodePort", asking(health))
    _ = try await allocator.claim(&other, old: nil, isDryRun: false)

    var outer = inner
    outer["spec"] = ["type": "ExternalName", "externalName": "x.y"]
    claim = try await allocator.claim(&outer, old: inner, isDryRun: false)
    await allocator.keep(claim)
    #expect(try await marks() == [address(other)])

    var headless = service("c", "ClusterIP", ["clusterIP": "None", "clusterIPs": ["None"]])
    claim = try await allocator.claim(&headless, old: nil, isDryRun: false)
    #expect(claim.takenAddresses.isEmpty && address(headless) == "None")

    await allocator.release(of: other)
    #expect(try await marks().isEmpty)
    await store.shutdown()
  }

  @Test("Two ranges make services of two families; a dry run and a failed creation leave nothing behind")
  func families() async throws {
    let cluster = try await TestCluster.start(try #require(TestCluster.systems.first))
    let store = cluster.store()
    let allocator = allocator(store, ["10.96.0.0/24", "fd00::/112"])
    try await allocator.ensureDefaults()
    var dual = service("a", "NodePort", ["ipFamilyPolicy": "PreferDualStack"])
    var dry = dual
    let nothing = try await allocator.claim(&dry, old: nil, isDryRun: true)
    #expect(nothing.takenAddresses.isEmpty && nothing.takenPorts.isEmpty)
    #expect(address(dry) == "10.96.0.0" && nodePort(dry) == 32769)
    #expect(try await allocator.marks.all().isEmpty)

    let claim = try await allocator.claim(&dual, old: nil, isDryRun: false)
    let addresses = dual.at("spec", "clusterIPs")?.array?.compactMap(\.string) ?? []
    #expect(addresses.count == 2 && addresses[0].hasPrefix("10.96.0.") && addresses[1].hasPrefix("fd00::"))
    #expect(dual.at("spec", "ipFamilies") == ["IPv4", "IPv6"])
    await allocator.release(claim)
    #expect(try await allocator.marks.all().isEmpty)
    var next = service("b", "NodePort", asking(nodePort(dual)))
    _ = try await allocator.claim(&next, old: nil, isDryRun: false)

    let key = Array("/registry/servicecidrs/kubernetes".utf8)
    let range = try #require(try await store.get(key).object)
    let cidrs = StoredForm.decode(range.value, StoredForm.range)?.at("spec", "cidrs")
    #expect(cidrs == ["10.96.0.0/24", "fd00::/112"])
    await store.shutdown()
  }

  @Test("A repair frees after a while what no service has, and marks what one has")
  func repair() async throws {
    let cluster = try await TestCluster.start(try #require(TestCluster.systems.first))
    let store = cluster.store()
    let allocator = allocator(store)
    try await allocator.ensureDefaults()
    var lost = service("lost", "NodePort")
    _ = try await allocator.claim(&lost, old: nil, isDryRun: false)
    var stored = service("stored", "NodePort")
    let claim = try await allocator.claim(&stored, old: nil, isDryRun: false)
    let key = Array("/registry/services/specs/default/stored".utf8)
    let value = try StoredForm.encode(stored, StoredForm.service)
    _ = try await store.create(key, value: value, ttl: nil)
    await allocator.release(claim)

    try await allocator.repair()
    let marked = try await allocator.marks.all().map(\.text)
    #expect(Set(marked) == [address(lost), address(stored)])
    clock.advance(by: 300)
    try await allocator.repair()
    #expect(try await allocator.marks.all().map(\.text) == [address(stored)])

    for (port, expected) in [(nodePort(lost), "no error"), (nodePort(stored), "already allocated")] {
      let told = await message {
        var service = service("new", "NodePort", asking(port))
        _ = try await allocator.claim(&service, old: nil, isDryRun: false)
      }
      #expect(told.hasSuffix(expected))
    }
    await store.shutdown()
  }
}
