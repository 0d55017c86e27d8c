internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// Jobs that succeed or fail, plain and indexed, whose pods are deleted and which are suspended.
final class JobWorkload: Workload {
  private static let maxJobs = 4

  private let world: World
  private var count = 0

  init(_ world: World) { self.world = world }

  static func template(app: String, seconds: Int, exitCode: Int = 0) -> PodManifest {
    PodManifest(
      app: app, behavior: ["run-time": "\(seconds)s", "exit-code": "\(exitCode)"],
      spec: "restartPolicy: Never,")
  }

  func start() { createJob() }

  func act() {
    let job = world.random.any(of: world.cluster.list(Job.self, labels: ["app": "batch"]))
    switch world.random.below(5) {
    case 0, 1: if count < Self.maxJobs { createJob() }
    case 2: if let job, job.status.completionTime == nil { setSuspended(job, job.spec.suspend != true) }
    default: world.deleteAnyPod(of: "batch")
    }
  }

  func repair() {
    for job in world.cluster.list(Job.self) where job.spec.suspend == true { setSuspended(job, false) }
  }

  private func createJob() {
    count += 1
    let fails = world.random.chance(0.25)
    let template = Self.template(
      app: "batch", seconds: world.random.number(in: 1...4), exitCode: fails ? 1 : 0)
    let spec =
      "completions: \(world.random.number(in: 2...5)), parallelism: \(world.random.number(in: 1...3)), "
      + "backoffLimit: 2, completionMode: \(world.random.pick(["NonIndexed", "NonIndexed", "Indexed"]))"
      + (world.random.chance(0.25) ? ", ttlSecondsAfterFinished: 5" : "")
    world.user("create \(fails ? "failing " : "")Job batch-\(count) with \(spec)") {
      try $0.apply(
        """
        {apiVersion: batch/v1, kind: Job, metadata: {name: batch-\(count), labels: {app: batch}}, \
        spec: {\(spec), template: \(template.yaml)}}
        """)
    }
  }

  private func setSuspended(_ job: Job, _ isSuspended: Bool) {
    world.user("\(isSuspended ? "suspend" : "resume") \(job.name)") {
      try $0.patch(Job.self, job.name, "spec: {suspend: \(isSuspended)}")
    }
  }
}
