import ControllerRuntime
import HTTP
import KubeClient
import KubeObject
import KubeSchema
import Logging
import NIOCore
import Testing

@testable import CoreControllers

@Suite(.timeLimit(.minutes(2)), .serialized) struct AllControllers {
  /// Runs them against a cluster of its own while `body` looks on.
  private func run(_ body: (FakeCluster) async throws -> Void) async throws {
    let cluster = FakeCluster()
    let server = try await cluster.serve()
    let address = ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false)
    let client = try KubeClient(KubeConfig(server: address), group: clientGroup)
    var options = Controllers.Options(caBundle: "pem")
    options.namespaceDelay = .milliseconds(100)
    let running = Task { [options] in
      await Controllers.run(client: client, options: options, logger: Logger(label: "controllers"))
    }
    try await body(cluster)
    running.cancel()
    await running.value
    client.close()
    await server.drain(deadline: .now() + .seconds(1))
  }

  private func replicaSet(_ name: String) -> JSONValue {
    [
      "apiVersion": "apps/v1", "kind": "ReplicaSet",
      "metadata": ["name": .string(name), "namespace": "shop"],
    ]
  }

  private func pod(_ name: String, of owners: [JSONValue], blocks: Bool = true) -> JSONValue {
    [
      "apiVersion": "v1", "kind": "Pod",
      "metadata": [
        "name": .string(name), "namespace": "shop",
        "ownerReferences": .array(
          owners.map {
            [
              "apiVersion": "apps/v1", "kind": "ReplicaSet", "name": .string($0.name), "uid": .string($0.uid),
              "controller": true, "blockOwnerDeletion": .bool(blocks),
            ]
          }),
      ],
    ]
  }

  @Test("given a namespace, then it gets what each has; deleted, it is emptied and goes, and only it")
  func namespaces() async throws {
    try await run { cluster in
      for name in ["shop", "other"] {
        cluster.put(
          "namespaces", ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name)]])
      }
      #expect(
        await eventually {
          cluster.objects("serviceaccounts").count == 2 && cluster.objects("configmaps").count == 2
        })
      #expect(cluster.objects("configmaps")["shop/kube-root-ca.crt"]?.at("data", "ca.crt")?.string == "pem")
      cluster.delete("serviceaccounts", "shop/default")
      #expect(await eventually { cluster.objects("serviceaccounts")["shop/default"] != nil })

      cluster.put("configmaps", configMap("settings", "shop"))
      var held = configMap("held", "shop")
      held.set("metadata", "finalizers", to: ["example.com/keep"])
      cluster.put("configmaps", held)
      cluster.delete("namespaces", "/shop")
      #expect(
        await eventually {
          let conditions = cluster.objects("namespaces")["/shop"]?.at("status", "conditions")?.array ?? []
          return conditions.contains {
            $0["message"]?.string
              == "Some content in the namespace has finalizers remaining: example.com/keep in 1 resource instances"
          }
        })
      #expect(cluster.objects("namespaces")["/shop"]?.at("status", "phase")?.string == "Terminating")
      held = cluster.objects("configmaps")["shop/held"] ?? [:]
      held.remove("metadata", "finalizers")
      cluster.put("configmaps", held)
      #expect(await eventually { cluster.objects("namespaces")["/shop"] == nil })
      #expect(cluster.objects("configmaps").keys.sorted() == ["other/kube-root-ca.crt"])
      #expect(cluster.objects("serviceaccounts").keys.sorted() == ["other/default"])
    }
  }

  @Test(
    "given owners and dependents, when an owner is deleted in each way, then its dependents go or stay as asked"
  )
  func cascade() async throws {
    try await run { cluster in
      let sets = ["background", "foreground", "orphan", "stays"].map {
        cluster.put("replicasets", replicaSet($0))
      }
      for owner in sets {
        for number in 0..<3 { cluster.put("pods", pod("\(owner.name)-\(number)", of: [owner])) }
      }
      cluster.put("pods", pod("shared", of: [sets[0], sets[3]]))
      // Its owner went before anyone looked.
      var lost = replicaSet("lost")
      lost.set("metadata", "uid", to: "uid-lost")
      cluster.put("pods", pod("lost", of: [lost]))
      #expect(await eventually { cluster.objects("pods")["shop/lost"] == nil })

      cluster.delete("replicasets", "shop/background", propagation: "Background")
      cluster.delete("replicasets", "shop/foreground", propagation: "Foreground")
      cluster.delete("replicasets", "shop/orphan", propagation: "Orphan")
      #expect(
        await eventually { cluster.objects("replicasets").count == 1 && cluster.objects("pods").count == 7 })
      let left = cluster.objects("pods")
      #expect(Set(left.values.map(\.name).map { $0.prefix { $0 != "-" } }) == ["orphan", "stays", "shared"])
      #expect(left["shop/orphan-1"]?.at("metadata", "ownerReferences")?.array?.isEmpty ?? true)
      #expect(
        await eventually {
          cluster.objects("pods")["shop/shared"]?.at("metadata", "ownerReferences")?.array?.count == 1
        })
    }
  }
}
