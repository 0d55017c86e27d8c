internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// An operator who adds, changes and removes a manifest on the machines, and deletes mirror pods.
final class StaticPodWorkload: Workload {
  static let name = "static"

  private let world: World
  /// No manifest ever comes back, so the image tells whether a container is still wanted.
  private var version = 0

  init(_ world: World) { self.world = world }

  func start() { write(on: world.random.pick(world.machines.all)) }

  func act() {
    let machine = world.random.pick(world.machines.all)
    switch world.random.below(5) {
    case 0:
      world.story.note("user: remove the manifest on \(machine.name)")
      machine.manifests = []
    case 1: world.deleteAnyPod(of: Self.name)
    default: write(on: machine)
    }
  }

  private func write(on machine: SimulatedMachine) {
    version += 1
    let yaml = """
      {metadata: {name: \(Self.name), labels: {app: \(Self.name)}, annotations: {simulated.tern.dev/stop-time: 2s}}, \
      spec: {restartPolicy: Always, terminationGracePeriodSeconds: 5, \
      containers: [{name: main, image: 'app:\(version)', imagePullPolicy: IfNotPresent}]}}
      """
    world.user("write a manifest with the image app:\(version) on \(machine.name)") { _ in
      machine.manifests = [Pod(try YAML.parse(Array(yaml.utf8)))]
    }
  }
}
