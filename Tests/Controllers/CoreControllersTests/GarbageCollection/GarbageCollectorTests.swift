import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import CoreControllers

/// Owners are Secrets unless they have owners themselves, and dependents are ConfigMaps.
@Suite struct GarbageCollectorTests {
  private let cluster: InMemoryCluster
  private var names: [String] { cluster.list(ConfigMap.self).map(\.name) }
  private var manager: HostedProcess? { cluster.process("controller-manager") }

  init() throws {
    cluster = try InMemoryCluster(controllers: [GarbageCollector()])
    try cluster.settle()
  }

  private func reference<Owner: ResourceView>(to owner: Owner, blocks: Bool = true) -> OwnerReference {
    .with {
      ($0.apiVersion, $0.kind) = (Owner.groupVersionKind.apiVersion, Owner.groupVersionKind.kind)
      ($0.name, $0.uid, $0.blockOwnerDeletion) = (owner.name, owner.uid, blocks)
    }
  }

  private func owner(_ name: String) throws -> OwnerReference {
    reference(to: try cluster.create(Secret.with { $0.metadata.name = name }))
  }

  @discardableResult
  private func dependent(
    _ name: String, in namespace: String = "default", of owners: OwnerReference..., isHeld: Bool = false
  ) throws -> ConfigMap {
    let metadata = ObjectMeta.with {
      ($0.name, $0.namespace, $0.ownerReferences) = (name, namespace, owners)
      $0.finalizers = isHeld ? ["example.com/keep"] : []
    }
    return try cluster.create(ConfigMap.with { $0.metadata = metadata })
  }

  private func delete(_ owner: String, _ propagation: DeleteOptions.Propagation) throws {
    try cluster.settle()
    try cluster.delete(Secret.self, owner, propagation: propagation)
    try cluster.settle()
  }

  @Test(arguments: [DeleteOptions.Propagation.background, .foreground])
  func `dependents and theirs go with their owner, and a shared one only loses its reference`(
    propagation: DeleteOptions.Propagation
  ) throws {
    let (going, staying) = (try owner("going"), try owner("staying"))
    try dependent("grandchild", of: reference(to: dependent("child", of: going)))
    try dependent("shared", of: going, staying)

    try delete("going", propagation)

    #expect(names == ["shared"] && cluster.list(Secret.self).map(\.name) == ["staying"])
    #expect(cluster.get(ConfigMap.self, "shared")?.metadata.ownerReferences == [staying])
  }

  @Test func `orphaned dependents stay without their reference, however many they are`() throws {
    let going = try owner("going")
    for number in 0..<40 { try dependent("child-\(number)", of: going) }

    try delete("going", .orphan)

    #expect(names.count == 40 && cluster.list(Secret.self).isEmpty)
    #expect(cluster.list(ConfigMap.self).allSatisfy { $0.metadata.ownerReferences.isEmpty })
  }

  @Test(arguments: [true, false])
  func `in the foreground an owner waits for blocking dependents only`(isUnblocked: Bool) throws {
    let going = try owner("going")
    try dependent("blocking", of: going, isHeld: true)
    try dependent("other", of: going.with { $0.blockOwnerDeletion = false }, isHeld: true)

    try delete("going", .foreground)
    #expect(
      cluster.get(Secret.self, "going") != nil && cluster.list(ConfigMap.self).allSatisfy { $0.isDeleting })

    try cluster.update(ConfigMap.self, "blocking") {
      if isUnblocked {
        $0.metadata.ownerReferences[0].blockOwnerDeletion = false
      } else {
        $0.metadata.finalizers = []
      }
    }
    try cluster.settle()
    #expect(cluster.get(Secret.self, "going") == nil)
  }

  @Test func `a dependent that the cache does not show yet is orphaned too`() throws {
    let going = try owner("going")
    try dependent("early", of: going)
    try cluster.settle()
    manager?.delayWatches(of: ConfigMap.resource, by: .seconds(5), for: .seconds(5))
    try dependent("late", of: going)

    try cluster.delete(Secret.self, "going", propagation: .orphan)
    try cluster.advance(by: .seconds(20))

    #expect(names == ["early", "late"] && cluster.list(Secret.self).isEmpty)
  }

  @Test func `an owner is released when a blocking dependent goes that has its UID and a wrong name`() throws
  {
    try dependent("child", of: owner("going").with { $0.name = "another" }, isHeld: true)
    try delete("going", .foreground)

    try cluster.update(ConfigMap.self, "child") { $0.metadata.finalizers = [] }
    try cluster.settle()

    #expect(cluster.list(Secret.self).isEmpty)
  }

  @Test func `a cycle of blocking owners is deleted`() throws {
    let second = try dependent("second", of: reference(to: dependent("first")))
    let third = try dependent("third", of: reference(to: second))
    try cluster.update(ConfigMap.self, "first") { $0.metadata.ownerReferences = [reference(to: third)] }
    try cluster.settle()

    try cluster.delete(ConfigMap.self, "first", propagation: .foreground)
    try cluster.settle()

    #expect(names == [])
  }

  @Test func `what lost its owner while no collector ran is deleted at the start`() throws {
    try dependent("child", of: owner("going"))
    try dependent("kept", of: owner("staying"))
    manager?.kill()
    try cluster.delete(Secret.self, "going")

    manager?.restart()
    try cluster.settle()

    #expect(names == ["kept"])
  }

  @Test func `an owner that the cache does not show yet keeps its dependents`() throws {
    manager?.delayWatches(of: Secret.resource, by: .seconds(5), for: .seconds(5))

    try dependent("child", of: owner("new"))
    try cluster.advance(by: .seconds(20))

    #expect(names == ["child"] && cluster.writes.isEmpty)
  }

  @Test func `a dependent that was given another owner stays, although the cache does not show that yet`()
    throws
  {
    try dependent("child", of: owner("going"))
    let staying = try owner("staying")
    try cluster.settle()
    manager?.delayWatches(of: ConfigMap.resource, by: .seconds(5), for: .seconds(5))

    try cluster.update(ConfigMap.self, "child") { $0.metadata.ownerReferences = [staying] }
    try cluster.delete(Secret.self, "going")
    try cluster.advance(by: .seconds(20))

    #expect(names == ["child"])
  }

  @Test func `a reference with the right UID and another name, kind or namespace has no owner`() throws {
    let real = try owner("real")
    try dependent("name", of: real.with { $0.name = "another" })
    try dependent("path", of: real.with { $0.name = "a/b" })
    try dependent("kind", of: real.with { $0.kind = "Service" })
    try dependent("namespace", in: "kube-public", of: real)
    try cluster.settle()
    try dependent("lower-case", of: real.with { $0.kind = "secret" })
    try dependent("right", of: real)
    try cluster.settle()

    #expect(names == ["lower-case", "right"])
    #expect(
      cluster.events.map { "\($0.reason) \($0.subject.key)" } == [
        "OwnerRefInvalidNamespace kube-public/namespace"
      ])
  }

  @Test func `an object is kept whose owner cannot be looked for`() throws {
    let namespaced = try owner("going")
    try cluster.create(
      ClusterRole.with { ($0.metadata.name, $0.metadata.ownerReferences) = ("global", [namespaced]) })
    try dependent("unknown", of: namespaced.with { ($0.apiVersion, $0.kind) = ("example.com/v1", "Widget") })

    try delete("going", .background)

    #expect(cluster.get(ClusterRole.self, "global") != nil && names == ["unknown"])
    #expect(cluster.events.map(\.subject.kind).contains("ClusterRole"))
  }

  @Test func `the deletion of an owner that is not watched is noticed`() throws {
    try cluster.apply(
      "{apiVersion: v1, kind: Event, metadata: {name: e}, involvedObject: {namespace: default}}")
    let event = try #require(cluster.get(Event.self, "e"))
    try dependent("child", of: reference(to: event).with { $0.apiVersion = "events.k8s.io/v1" })
    try cluster.advance(by: .seconds(1))
    #expect(names == ["child"])

    try cluster.delete(Event.self, "e")
    try cluster.advance(by: .seconds(2))
    #expect(names == [])
  }
}
