internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// A Deployment that is rolled out, rolled back, scaled and paused, at times with an image that never gets ready.
final class DeploymentWorkload: Workload {
  private let world: World
  /// The templates so far. The last one is in force.
  private var templates = [PodManifest(app: "web", cpuMillis: 100)]
  private var versions = 1

  init(_ world: World) { self.world = world }

  func start() {
    let bounds = world.random.pick([
      ("1", "0"), ("0", "1"), ("1", "1"), ("2", "0"), ("25%", "25%"), ("50%", "0"),
    ])
    let rolling = "{rollingUpdate: {maxSurge: \(bounds.0), maxUnavailable: \(bounds.1)}}"
    let spec =
      "replicas: \(world.random.number(in: 2...5)), minReadySeconds: \(world.random.pick([0, 0, 2])), "
      + "revisionHistoryLimit: 2, strategy: \(world.random.chance(0.15) ? "{type: Recreate}" : rolling)"
    world.user("create Deployment web with \(spec)") {
      try $0.apply(templates[0].workload("Deployment", spec: spec))
    }
  }

  func act() {
    switch world.random.below(10) {
    case 0...3: roll(to: nextTemplate(isBroken: world.random.chance(0.2)))
    case 4: roll(to: world.random.pick(templates))
    case 5, 6: world.scale(Deployment.self, "web", to: world.random.number(in: 0...6))
    case 7: setPaused(world.cluster.get(Deployment.self, "web")?.spec.paused == false)
    default: world.deleteAnyPod(of: "web")
    }
  }

  func repair() {
    setPaused(false)
    if templates.last?.image.hasPrefix("broken") == true { roll(to: templates[0]) }
  }

  private func nextTemplate(isBroken: Bool) -> PodManifest {
    versions += 1
    var template = templates[0]
    template.image = "\(isBroken ? "broken" : "v")\(versions)"
    if isBroken { template.behavior = ["ready": "false"] }
    return template
  }

  private func roll(to template: PodManifest) {
    templates.append(template)
    world.roll(Deployment.self, "web", to: template)
  }

  private func setPaused(_ isPaused: Bool) {
    world.user(isPaused ? "pause web" : "resume web") {
      try $0.patch(Deployment.self, "web", "spec: {paused: \(isPaused)}")
    }
  }
}
