import KubeObject
import KubeSchema
import Testing

@testable import Admission

@Suite("What may come into a namespace, and which may go")
struct NamespaceLifecycleTests {
  private func map(in namespace: String) -> JSONValue {
    ["metadata": ["generateName": "settings-", "namespace": .string(namespace)]]
  }

  private let maps = GroupResource.core("configmaps")

  @Test("given a namespace that is missing or going, when something is created in it, then it is refused")
  func creation() async throws {
    let cluster = Cluster([
      (.namespaces, ["metadata": ["name": "old"], "status": ["phase": "Terminating"]])
    ])
    #expect(await cluster.refusal(map(in: "team"), maps).isEmpty)
    #expect(await cluster.refusal(map(in: "no"), maps) == "404 namespaces \"no\" not found")
    do throws(APIStatus) {
      _ = try await cluster.write(map(in: "old"), maps)
      Issue.record("it was created")
    } catch {
      #expect(
        error.message
          == "configmaps \"settings-\" is forbidden: unable to create new content in namespace old because "
          + "it "
          + "is being terminated")
      #expect(error.code == 403 && error.details?.causes.first?.reason == "NamespaceTerminating")
    }
    #expect(try await cluster.write(map(in: "old"), maps, old: map(in: "old")) == map(in: "old"))
  }

  @Test("given a cache that is behind, when something is created, then the store decides")
  func staleCache() async throws {
    let cluster = Cluster()
    cluster.objects.put(.namespaces, ["metadata": ["name": "new"]], isCached: false)
    #expect(await cluster.refusal(map(in: "new"), maps).isEmpty)
    let team: JSONValue = ["metadata": ["name": "team"], "status": ["phase": "Terminating"]]
    try await cluster.delete(team, .namespaces)
    cluster.objects.put(.namespaces, team, isCached: false)
    #expect(await cluster.refusal(map(in: "team"), maps).contains("because it is being terminated"))
  }

  @Test("given the system's namespaces, when they are deleted, then they stay")
  func immortal() async {
    let cluster = Cluster()
    for name in ["default", "kube-system", "kube-public"] {
      let refusal = await cluster.refusal { () async throws(APIStatus) in
        try await cluster.delete(["metadata": ["name": .string(name)]], .namespaces)
      }
      #expect(refusal == "403 namespaces \"\(name)\" is forbidden: this namespace may not be deleted")
    }
  }

  @Test("given a lease or a config map, when it is updated, then no other object is read")
  func cheapUpdates() async throws {
    let cluster = Cluster()
    for kind in [maps, resource("coordination.k8s.io", "leases")] {
      let object: JSONValue = ["metadata": ["name": "x", "namespace": "team"]]
      _ = try await cluster.write(object, kind, old: object)
    }
    #expect(cluster.objects.reads == 0)
  }
}
