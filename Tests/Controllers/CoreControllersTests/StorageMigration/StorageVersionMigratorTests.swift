import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import CoreControllers

@Suite struct StorageVersionMigratorTests {
  private let cluster: InMemoryCluster

  init() throws {
    cluster = try InMemoryCluster(controllers: [StorageVersionMigrator()])
    for name in ["a", "b", "c"] {
      try cluster.apply("{apiVersion: v1, kind: Secret, metadata: {name: \(name)}, data: {key: eA==}}")
    }
  }

  private func migrate(_ resource: String, as name: String = "first") throws {
    try cluster.apply(
      """
      apiVersion: storagemigration.k8s.io/v1beta1
      kind: StorageVersionMigration
      metadata: {name: \(name)}
      spec: {resource: {\(resource)}}
      """)
  }

  private func conditions(of name: String = "first") -> [String] {
    let migration = cluster.get(StorageVersionMigration.self, ObjectKey(name: name))
    return migration?.status.conditions.map { "\($0.type) \($0.status == .true)" } ?? []
  }

  /// Records the Secrets that are patched, and lets `body` refuse the patch.
  private func interceptPatches(_ body: @escaping (String) -> APIStatus? = { _ in nil }) -> () -> [String] {
    var names: [String] = []
    cluster.intercept = { request in
      guard request.verbName == "patch", request.resource == Secret.resource else { return nil }
      names.append(request.name)
      return body(request.name)
    }
    return { names.sorted() }
  }

  @Test func `each object gets one patch, which keeps its data`() throws {
    let (before, patched) = (cluster.list(Secret.self).map(\.data), interceptPatches())

    try migrate("resource: secrets")
    try cluster.advance(by: .seconds(2))

    #expect(patched() == ["a", "b", "c"] && conditions() == ["Running false", "Succeeded true"])
    #expect(cluster.list(Secret.self).map(\.data) == before)
  }

  @Test func `a busy server delays a migration, and what is written meanwhile needs no patch`() throws {
    _ = interceptPatches { _ in APIStatus(code: 503, reason: "ServiceUnavailable", message: "busy") }
    try migrate("resource: secrets")
    try migrate("resource: secrets", as: "second")
    try cluster.advance(by: .seconds(2))
    #expect(conditions() == ["Running true"] && conditions(of: "second").isEmpty)

    try cluster.delete(StorageVersionMigration.self, "second", in: "")
    try cluster.patch(Secret.self, "b", "metadata: {labels: {changed: 'yes'}}")
    try cluster.delete(Secret.self, "c")
    let patched = interceptPatches()
    try cluster.advance(by: .seconds(60))

    #expect(patched() == ["a"] && conditions() == ["Running false", "Succeeded true"])
  }

  @Test func `a refused patch fails the migration with its cause, and the next one runs`() throws {
    var refusals = 1
    _ = interceptPatches { _ in
      refusals -= 1
      return refusals < 0 ? nil : APIStatus(code: 403, reason: "Forbidden", message: "the policy denies it")
    }

    try migrate("resource: secrets")
    try migrate("resource: secrets", as: "second")
    try cluster.advance(by: .seconds(5))

    #expect(conditions() == ["Running false", "Failed true"])
    #expect(cluster.list(StorageVersionMigration.self)[0].status.conditions[1].message.hasSuffix("denies it"))
    #expect(conditions(of: "second") == ["Running false", "Succeeded true"])
  }

  @Test func `a resource that is not served has a minute to appear`() throws {
    try migrate("group: example.com, resource: widgets")

    try cluster.advance(by: .seconds(50))
    #expect(conditions() == ["Running true"])
    try cluster.advance(by: .seconds(20))

    #expect(conditions() == ["Running false", "Failed true"])
  }

  @Test(arguments: [(2, true, ["v2"]), (3, true, []), (2, false, [])])
  func `old versions are forgotten only after a success under an unchanged definition`(
    generation: Int, hasSucceeded: Bool, storedVersions: [String]
  ) throws {
    var object: JSONValue = [
      "spec": ["versions": [["name": "v1", "storage": false], ["name": "v2", "storage": true]]],
      "status": ["conditions": [["type": "StorageMigrating", "status": "True", "observedGeneration": 2]]],
    ]
    object["metadata"] = try JSONValue.parse(Array("{\"generation\": \(generation)}".utf8), limits: .stored)

    let patch = try #require(
      MigratedDefinition(object).end(hasSucceeded: hasSucceeded, at: cluster.now)?.body)

    #expect(patch.strings(at: "status", "storedVersions") == storedVersions)
    object["status"] = patch["status"]
    #expect(MigratedDefinition(object).end(hasSucceeded: hasSucceeded, at: cluster.now) == nil)
  }
}
