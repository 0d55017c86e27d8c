internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// A Service over pods that come and go, one of which never gets ready. It is also deleted and pointed elsewhere.
final class ServiceWorkload: Workload {
  private let world: World

  init(_ world: World) { self.world = world }

  func start() {
    world.user("create ReplicaSet api and pod api-unready") {
      try $0.apply(PodManifest(app: "api").workload("ReplicaSet", spec: "replicas: 2"))
      let unready = PodManifest(app: "api-canary", behavior: ["ready": "false"], leavesSilentNode: false)
      try $0.apply(unready.pod(named: "api-unready"))
    }
    select("api")
  }

  func act() {
    switch world.random.below(6) {
    case 0, 1: world.scale(ReplicaSet.self, "api", to: world.random.number(in: 0...4))
    case 2: select(world.random.pick(["api", "web", "db"]))
    case 3:
      world.user("delete Service api") { try $0.delete(Service.self, "api") }
      if world.random.chance(0.7) { select("api") }
    default: world.deleteAnyPod(of: "api")
    }
  }

  private func select(_ app: String) {
    world.user("apply Service api for \(app)") { cluster in
      for (name, app) in [("api", app), ("api-canary", "api-canary")] {
        try cluster.apply(
          "{apiVersion: v1, kind: Service, metadata: {name: \(name)}, spec: {selector: {app: \(app)}, ports: [{port: 80}]}}"
        )
      }
    }
  }
}
