internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Pods of many shapes without a controller, which are deleted, resized, debugged, given new images and made to crash.
final class PodWorkload: Workload {
  private static let app = "bare"
  private static let maxPods = 6
  private static let runTime = "simulated.tern.dev/run-time"

  private let world: World
  private var count = 0

  init(_ world: World) { self.world = world }

  private var pods: [Pod] { world.cluster.list(Pod.self, in: "default", labels: ["app": Self.app]) }

  /// Pods need the service account `default`, which may not exist yet, so some of these can be refused.
  func start() { for _ in 0..<3 { create() } }

  func act() {
    if pods.count < Self.maxPods { create() }
    guard let pod = world.random.any(of: pods) else { return }
    switch world.random.below(7) {
    case 0, 1, 2: delete(pod.name)
    case _ where pod.isDeleting || pod.spec.restartPolicy != .always: break
    case 3:
      let patch = "spec: {containers: [{name: main-0, image: 'app:\(count + 1)'}]}"
      world.user("change the image of \(pod.name)") { try $0.patch(Pod.self, pod.name, patch) }
    case 4:
      let resources = "resources: {requests: {memory: \(world.random.number(in: 10...20))Mi}}"
      world.user("resize \(pod.name)") {
        try $0.patch(
          Pod.self, pod.name, subresource: "resize", "spec: {containers: [{name: main-0, \(resources)}]}")
      }
    case 5:
      let patch = "spec: {ephemeralContainers: [{name: debug, image: 'app:1', command: [sleep, '5']}]}"
      world.user("debug \(pod.name)") {
        try $0.patch(Pod.self, pod.name, subresource: "ephemeralcontainers", patch)
      }
    default: setRunTime(of: pod, to: "1s")
    }
  }

  func repair() {
    for pod in pods where pod.annotations[Self.runTime] != nil { setRunTime(of: pod, to: "null") }
  }

  private func create() {
    count += 1
    let name = "\(Self.app)-\(count)x"
    var pod = RandomPod(random: world.random.split())
    let yaml = pod.yaml(name: name, app: Self.app, node: world.random.pick(world.machines.all).name)
    world.user("create pod \(name): \(yaml)") { try $0.apply(yaml) }
    guard world.random.chance(0.3) else { return }
    // A deletion is most dangerous while the pod starts.
    world.cluster.schedule(after: world.random.duration(seconds: 0...4)) { [unowned self] in
      if !world.isCalm { delete(name) }
    }
  }

  /// A second deletion shortens the grace period, and one without any removes the pod at once.
  private func delete(_ name: String) {
    let seconds = world.random.pick([nil, nil, nil, 3, 0])
    world.user("delete pod \(name)" + (seconds.map { " within \($0) s" } ?? "")) {
      try $0.delete(Pod.self, name, gracePeriodSeconds: seconds)
    }
  }

  private func setRunTime(of pod: Pod, to value: String) {
    world.user("set the run time of \(pod.name) to \(value)") {
      try $0.patch(Pod.self, pod.name, "metadata: {annotations: {\(Self.runTime): \(value)}}")
    }
  }
}
