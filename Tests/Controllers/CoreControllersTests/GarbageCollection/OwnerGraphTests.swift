import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import CoreControllers

@Suite struct OwnerGraphTests {
  private func object(_ uid: String, owners: [String] = [], finalizers: [String] = []) -> ObjectMeta {
    .with {
      $0.uid = uid
      $0.ownerReferences = owners.map { owner in .with { $0.uid = owner } }
      $0.finalizers = finalizers
    }
  }

  private func location(_ name: String) -> ObjectLocation {
    ObjectLocation(resource: Pod.resource, key: ObjectKey(namespace: "shop", name: name))
  }

  @Test func `the graph follows owner references, and keeps nothing of deleted objects`() {
    var graph = OwnerGraph()
    let (first, second) = (object("b", owners: ["x", "y"]), object("a", owners: ["x"]))
    graph.update(location("b"), from: nil, to: first)
    graph.update(location("a"), from: nil, to: second)
    #expect(graph.dependents(of: "x") == [location("a"), location("b")])
    #expect(graph.isInOtherNamespace("a", than: "") && !graph.isInOtherNamespace("a", than: "shop"))

    let disowned = object("b", owners: ["y"])
    graph.update(location("b"), from: first, to: disowned)
    #expect(graph.dependents(of: "x") == [location("a")] && graph.hasDependent(of: "y"))

    graph.update(location("b"), from: disowned, to: nil)
    graph.update(location("a"), from: second, to: nil)
    #expect(graph.isEmpty)
  }

  @Test func `a resource that is not watched is forgotten after its last dependent`() {
    var graph = OwnerGraph()
    let dependent = object("a", owners: ["x", "x", "y"])
    graph.update(location("a"), from: nil, to: dependent)

    graph.forgetResources { _ in false }
    #expect(graph.dependents(of: "x") == [location("a")])

    graph.update(location("a"), from: dependent, to: nil)
    graph.forgetResources { _ in false }
    #expect(graph.resourceNumbers.isEmpty)
  }

  @Test func `the states of its owners decide whether an object is kept, disowned or deleted`() {
    func verdict(_ owners: [OwnerState], _ finalizers: [String] = [], hasDependents: Bool = false)
      -> DependentVerdict
    {
      DependentVerdict(
        object("o", owners: owners.indices.map { String($0) }, finalizers: finalizers), owners: owners,
        hasDependents: hasDependents, hasWaitingDependents: false)
    }
    #expect(verdict([]) == .keep)
    #expect(verdict([.present]) == .keep)
    #expect(verdict([.present, .absent, .waiting]) == .disown(["1", "2"]))
    #expect(verdict([.absent]) == .delete(.background, unblocks: false))
    #expect(verdict([.absent], ["orphan"]) == .delete(.orphan, unblocks: false))
    #expect(verdict([.absent, .waiting], hasDependents: true) == .delete(.foreground, unblocks: false))
    #expect(verdict([.waiting]) == .delete(.background, unblocks: false))
  }

  @Test func `identifiers are equal if their texts are, also those that are no UUID`() {
    let uuid = "0a1b2c3d-0000-4000-8000-00000000000f"
    let others = [
      "0a1b2c3d-0000-4000-8000-00000000001f", "0A1b2c3d-0000-4000-8000-00000000000f",
      "0a1b2c3-d0000-4000-8000-00000000000f", "mine", "yours", "",
    ]
    #expect(ObjectID(uuid) == ObjectID(uuid) && ObjectID("mine") == ObjectID("mine"))
    #expect(Set((others + [uuid]).map(ObjectID.init)).count == 7)
  }

  @Test func `a location survives as a key of the work queue`() {
    let node = ObjectLocation(resource: Node.resource, key: ObjectKey(name: "a"))
    #expect(ObjectLocation(workKey: node.workKey) == node)
    #expect(ObjectLocation(workKey: GarbageCollector.discoveryKey) == nil)
  }

  @Test func `watches follow discovery, but outlast an extension server that does not respond`() throws {
    var resources = MonitoredResources()
    func discover(_ versions: String) throws -> [[String]] {
      let document = "items: [{metadata: {name: example.com}, versions: [\(versions)]}]"
      let (removed, added) = resources.update(to: Discovery([try YAML.parse(Array(document.utf8))]))
      return [removed.map(\.version), added.map(\.version)]
    }
    func served(_ version: String) -> String {
      "{version: \(version), resources: [{resource: widgets, responseKind: {kind: W}, verbs: [list, watch, delete]}]}"
    }

    #expect(try discover(served("v1")) == [[], ["v1"]])
    #expect(try discover(served("v2") + "," + served("v1")) == [[], []])
    #expect(try discover(served("v2")) == [["v1"], ["v2"]])
    #expect(try discover("{version: v2, freshness: Stale}") == [[], []])
    #expect(try discover("") == [["v2"], []])
  }
}
