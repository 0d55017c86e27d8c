internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Owners that are deleted in the background, in the foreground or without their dependents, and made again under
/// the same name. ConfigMaps hang on them, some with a second owner.
final class DeletionWorkload: Workload {
  private let world: World
  private var notes = 0

  init(_ world: World) { self.world = world }

  func start() { createOwner() }

  func act() {
    guard let owner = world.cluster.get(Deployment.self, "temp") else { return createOwner() }
    let propagation = world.random.pick([DeleteOptions.Propagation.background, .foreground, .orphan])
    if world.random.chance(0.3), let note = world.random.any(of: existingNotes) {
      world.user("delete \(note.name) with \(propagation)") {
        try $0.delete(ConfigMap.self, note.name, propagation: propagation)
      }
    } else if !owner.isDeleting {
      world.user("delete temp with \(propagation)") {
        try $0.delete(Deployment.self, "temp", propagation: propagation)
      }
      if world.random.chance(0.5), world.cluster.get(Deployment.self, "temp") == nil { createOwner() }
    }
  }

  private var existingNotes: [ConfigMap] { world.cluster.list(ConfigMap.self, labels: ["app": "temp"]) }

  private func createOwner() {
    let template = PodManifest(app: "temp", image: world.random.pick(["v1", "v2"]))
    world.user("create Deployment temp with \(template.image)") {
      try $0.apply(template.workload("Deployment", spec: "replicas: 2"))
    }
    guard let deployment = world.cluster.get(Deployment.self, "temp") else { return }
    var owners = [reference(to: deployment)]
    if world.random.chance(0.5), let note = world.random.any(of: existingNotes) {
      owners.append(reference(to: note))
    }
    notes += 1
    world.user("create ConfigMap temp-note-\(notes), owned by \(owners.map(\.name))") { cluster in
      try cluster.create(
        ConfigMap.with {
          $0.metadata.name = "temp-note-\(notes)"
          $0.metadata.labels = ["app": "temp"]
          $0.metadata.ownerReferences = owners
        })
    }
  }

  private func reference<Owner: ResourceView>(to owner: Owner) -> OwnerReference {
    OwnerReference.with {
      $0.apiVersion = owner.json.apiVersion
      $0.kind = owner.json.kind
      $0.name = owner.name
      $0.uid = owner.uid
      $0.blockOwnerDeletion = world.random.chance(0.5)
    }
  }
}
