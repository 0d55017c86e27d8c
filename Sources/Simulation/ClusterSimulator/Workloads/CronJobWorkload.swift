internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// A CronJob that runs every minute, at times for longer than that.
final class CronJobWorkload: Workload {
  private let world: World

  init(_ world: World) { self.world = world }

  func start() {
    let policy = world.random.pick(["Allow", "Forbid", "Replace"])
    let template = JobWorkload.template(app: "cron", seconds: world.random.pick([2, 2, 70]))
    world.user("create CronJob cron with \(policy)") {
      try $0.apply(
        """
        {apiVersion: batch/v1, kind: CronJob, metadata: {name: cron}, spec: {schedule: '* * * * *', \
        concurrencyPolicy: \(policy), successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 0, \
        jobTemplate: {spec: {template: \(template.yaml)}}}}
        """)
    }
  }

  func act() {
    if world.random.chance(0.3) { world.deleteAnyPod(of: "cron") }
  }

  /// Lets it run at least once more without faults.
  func repair() {
    world.cluster.schedule(after: .seconds(75)) { [unowned world] in
      world.user("suspend cron") { try $0.patch(CronJob.self, "cron", "spec: {suspend: true}") }
    }
  }
}
