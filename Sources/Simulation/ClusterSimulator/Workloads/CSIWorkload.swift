internal import Bytes
internal import ControllerRuntime
internal import InMemoryCluster
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import SimulatedNodes

/// Deployments with a volume for one node each, whose pods move, and an administrator who takes nodes out of service.
/// A pod's successor appears while it still runs, so only the volume's attachment keeps them apart.
final class CSIWorkload: Workload {
  private static let apps = ["disk-a", "disk-b"]

  private let world: World

  init(_ world: World) { self.world = world }

  func start() {
    for app in Self.apps {
      let shared = "storageClassName: '', accessModes: [ReadWriteOnce]"
      var template = PodManifest(app: app)
      template.spec = "volumes: [{name: v, persistentVolumeClaim: {claimName: \(app)}}],"
      world.user("create \(app)") {
        try $0.apply(
          """
          {apiVersion: v1, kind: PersistentVolume, metadata: {name: \(app)}, spec: {\(shared), \
          capacity: {storage: 1Gi}, csi: {driver: \(SimulatedDriver.name), volumeHandle: \(app)}}}
          """)
        try $0.apply(
          """
          {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: \(app)}, spec: {\(shared), \
          volumeName: \(app), resources: {requests: {storage: 1Gi}}}}
          """)
        try $0.apply(template.workload("Deployment", spec: "replicas: 1"))
      }
    }
  }

  func act() {
    for app in Self.apps {
      guard let pod = world.random.any(of: world.pods(of: app)) else { continue }
      switch world.random.below(8) {
      case 0:
        if let machine = world.machines.machine(named: pod.spec.nodeName) { takeOutOfService(machine) }
      case 1, 2:
        world.user("delete pod \(pod.name) by force") { _ = try $0.send(.delete(pod, gracePeriodSeconds: 0)) }
      case 3...5: world.user("delete pod \(pod.name)") { try $0.delete(Pod.self, pod.name) }
      default: break
      }
    }
  }

  func repair() {
    for machine in world.machines.all where machine.isOutOfService {
      setTaint(on: machine, false)
      // The controllers have to learn of that first, or they could still detach by force.
      world.cluster.schedule(after: .seconds(10)) {
        machine.isOutOfService = false
        machine.startKubelet()
      }
    }
  }

  private func takeOutOfService(_ machine: SimulatedMachine) {
    let machines = world.machines.all
    guard !machines.contains(where: \.isOutOfService), world.machines.processes.count(where: \.isRunning) > 2
    else { return }
    machine.isOutOfService = true
    machine.powerOff(losesState: false)
    setTaint(on: machine, true)
  }

  private func setTaint(on machine: SimulatedMachine, _ isOn: Bool) {
    let key = "node.kubernetes.io/out-of-service"
    guard var node = world.cluster.get(Node.self, ObjectKey(name: machine.name)) else { return }
    node.spec.taints.removeAll { $0.key == key }
    if isOn { node.spec.taints.append(.with { ($0.key, $0.effect) = (key, "NoSchedule") }) }
    world.user(isOn ? "switch off \(machine.name), and taint it as out of service" : "repair \(machine.name)")
    {
      _ = try $0.send(.update(node))
    }
  }
}
