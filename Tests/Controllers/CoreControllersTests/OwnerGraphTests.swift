import ControllerRuntime
import KubeClient
import KubeObject
import KubeSchema
import Testing

@testable import CoreControllers

private func uid(_ number: Int) -> String { "00000000-0000-4000-8000-" + String(100_000_000_000 + number) }
private func id(_ number: Int) -> ObjectID { ObjectID(uid(number)) }

private func object(
  _ number: Int, owners: [Int] = [], blocks: Bool = false, finalizers: [JSONValue] = [],
  isDeleted: Bool = false
) -> JSONValue {
  var metadata: JSONValue = ["name": .string("o\(number)"), "namespace": "shop", "uid": .string(uid(number))]
  if !owners.isEmpty {
    metadata["ownerReferences"] = .array(
      owners.map {
        [
          "apiVersion": "apps/v1", "kind": "ReplicaSet", "name": .string("o\($0)"), "uid": .string(uid($0)),
          "blockOwnerDeletion": .bool(blocks),
        ]
      })
  }
  if !finalizers.isEmpty { metadata["finalizers"] = .array(finalizers) }
  if isDeleted { metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z" }
  return ["metadata": metadata]
}

extension OwnerGraph {
  /// Every object here is of the kind that its dependents name.
  fileprivate mutating func apply(_ change: ReflectorState.Change, of resource: GroupVersionResource)
    -> [Work]
  {
    apply(change, of: resource, kind: GroupKind(group: "apps", kind: "ReplicaSet"))
  }
}

@Suite struct OwnerGraphTests {
  @Test(arguments: ["", "other"], [true, false])
  func `a reference across namespaces is reported and checked, whichever is seen first`(
    namespace: String, isOwnerFirst: Bool
  ) throws {
    var graph = OwnerGraph()
    var dependent = object(2, owners: [1])
    dependent.set("metadata", "namespace", to: .string(namespace))
    let place = OwnerGraph.Place(resource: .pods, key: dependent.key, uid: uid(2))
    let owner = try #require(OwnerReference.all(of: dependent).first)

    _ = graph.apply(.put(isOwnerFirst ? object(1) : dependent), of: .pods)
    let work = graph.apply(.put(isOwnerFirst ? dependent : object(1)), of: .pods)

    #expect(work == [.invalidNamespace(dependent: place, owner: owner), .dependent(id(2))])
    #expect(!graph.resolves(owner, from: namespace) && graph.resolves(owner, from: "shop"))
  }

  @Test("given an owner and its dependents, when it goes, then each dependent is looked at; not before")
  func background() {
    var graph = OwnerGraph()
    #expect(graph.apply(.put(object(1)), of: .services).isEmpty)
    #expect(graph.apply(.put(object(2, owners: [1])), of: .pods).isEmpty)
    #expect(graph.apply(.put(object(3, owners: [1])), of: .pods).isEmpty)
    #expect(Set(graph.apply(.remove(object(1)), of: .services)) == [.dependent(id(2)), .dependent(id(3))])
    // One that comes later than its owner went.
    #expect(graph.apply(.put(object(4, owners: [1])), of: .pods) == [.dependent(id(4))])
    #expect(graph.apply(.remove(object(4)), of: .pods).isEmpty)
    #expect(graph.dependents(of: id(1)).count == 2)
  }

  @Test(
    "given a deletion in the foreground, then dependents are looked at, and the owner after each that held it"
  )
  func foreground() {
    var graph = OwnerGraph()
    _ = graph.apply(.put(object(1)), of: .services)
    _ = graph.apply(.put(object(2, owners: [1], blocks: true)), of: .pods)
    _ = graph.apply(.put(object(3, owners: [1])), of: .pods)
    let ending = object(1, finalizers: ["foregroundDeletion"], isDeleted: true)
    #expect(
      Set(graph.apply(.put(ending), of: .services)) == [.dependent(id(2)), .dependent(id(3)), .owner(id(1))])
    #expect(graph.apply(.put(ending), of: .services).isEmpty, "told already")
    #expect(graph.blocking(id(1)).map(\.place.key.name) == ["o2"])
    #expect(
      graph.apply(.put(object(2, owners: [1])), of: .pods).contains(.owner(id(1))), "no longer holds it")
    #expect(graph.blocking(id(1)).isEmpty)
    #expect(graph.apply(.remove(object(2)), of: .pods) == [.owner(id(1))])
    let orphaning = object(5, finalizers: ["orphan"], isDeleted: true)
    #expect(graph.apply(.put(orphaning), of: .services) == [.owner(id(5))])
  }

  @Test("given a new list of a resource, then what is missing there is gone, and other resources stay")
  func relist() {
    var graph = OwnerGraph()
    _ = graph.apply(.replace([object(1), object(5)]), of: .services)
    _ = graph.apply(.replace([object(2, owners: [1]), object(3, owners: [5])]), of: .pods)
    #expect(graph.apply(.replace([object(5)]), of: .services) == [.dependent(id(2))])
    #expect(graph.isPresent(id(5)) && !graph.isPresent(id(1)) && graph.isPresent(id(2)))
  }

  @Test("given the states of an object's owners, then it is kept, disowned or deleted as upstream does")
  func verdicts() {
    func verdict(
      _ owners: [DependentVerdict.Owner], _ finalizers: [JSONValue] = [], hasDependents: Bool = false
    ) -> DependentVerdict {
      DependentVerdict.of(
        object(9, finalizers: finalizers), owners: owners.enumerated().map { (String($0), $1) },
        hasDependents: hasDependents, hasEndingDependents: false)
    }
    #expect(verdict([.there]) == .keep)
    #expect(verdict([.there, .gone, .ending]) == .disown(["1", "2"]))
    #expect(verdict([.gone]) == .delete(.background, unblocks: false))
    #expect(verdict([.gone], ["orphan"]) == .delete(.orphan, unblocks: false))
    #expect(verdict([.gone, .ending], hasDependents: true) == .delete(.foreground, unblocks: false))
    #expect(verdict([.ending]) == .delete(.background, unblocks: false))
  }

  @Test("given uids, then they are the same as their texts are; also those that are no UUID")
  func ids() {
    #expect(
      ObjectID("0a1b2c3d-0000-4000-8000-00000000000f") == ObjectID("0a1b2c3d-0000-4000-8000-00000000000f"))
    #expect(
      ObjectID("0a1b2c3d-0000-4000-8000-00000000000f") != ObjectID("0a1b2c3d-0000-4000-8000-00000000001f"))
    #expect(ObjectID("mine") == ObjectID("mine") && ObjectID("mine") != ObjectID("yours"))
    #expect(
      ObjectID("0A1b2c3d-0000-4000-8000-00000000000f") != ObjectID("0a1b2c3d-0000-4000-8000-00000000000f"))
  }
}
