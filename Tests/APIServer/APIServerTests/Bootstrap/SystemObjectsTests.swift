import KubeObject
import KubeSchema
import Strategies
import Testing
import ValidationCore

@testable import APIServer

@Suite("What a cluster has after its start")
struct SystemObjectsTests {
  private let now = Timestamp(seconds: 1_800_000_000)

  private func objects() -> [(resource: GroupVersionResource, object: JSONValue)] {
    let options = SystemObjects.Options(serviceRanges: ["10.96.0.0/12"], securePort: 6443)
    return SystemObjects.all(options, now: now)
  }

  @Test("given the system's objects, when they are prepared and checked as any other, then all are valid")
  func valid() throws {
    let objects = objects()
    #expect(objects.count == 4 + 2 + 8 + 13 + 1 + 1)
    for (resource, object) in objects {
      let info = try #require(Schema.shared.resource(resource))
      let kind = GroupVersionKind(group: info.group, version: info.version, kind: info.kind)
      #expect(object.kind == info.kind && object.apiVersion == kind.apiVersion)
      var prepared = object
      Defaulting.apply(&prepared, as: kind)
      var context = StrategyContext(now: now, kind: kind)
      context.name = object.name
      context.namespace = object.namespace
      Preparation.create(&prepared, context)
      let errors = Validation.create(prepared, isNamespaced: info.namespaced, context)
      #expect(errors.isEmpty, "\(resource) \(object.name): \(errors)")
    }
  }

  @Test("given a service range, when the Service kubernetes is made, then it has the first address")
  func service() throws {
    let service = try #require(objects().first { $0.resource.resource == "services" }?.object)
    #expect(service.at("spec", "clusterIP") == "10.96.0.1")
    #expect(service.at("spec", "ports")?[0]?["targetPort"] == 6443)
  }

  @Test("given a replica, when it starts again, then its lease has the same name and another holder")
  func identity() {
    let one = IdentityLease(identity: "host-1", host: "host-1", run: "a")
    let again = IdentityLease(identity: "host-1", host: "host-1", run: "b")
    #expect(one.name == again.name && one.name.utf8.count == "apiserver-".utf8.count + 26)
    let first = one.renewed(nil, now: now)
    let second = again.renewed(first, now: now.adding(seconds: 10))
    #expect(first.name == one.name && second.at("spec", "holderIdentity") == .string(one.name + "_b"))
  }
}
