import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing
import TimeZones

@testable import BatchControllers

/// The clock starts at 2030-01-01T00:00:00Z.
@Suite("CronJobs")
struct CronJobTests {
  private func start(_ spec: String, timeZones: TimeZoneDatabase = TimeZoneDatabase()) throws -> BatchScenario
  {
    let scenario = try BatchScenario { $0.timeZones = timeZones }
    try scenario.cluster.apply(
      """
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: tick}
      spec: {jobTemplate: {spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never,
        containers: [{name: main, image: app}]}}}}, \(spec)}
      """)
    try scenario.cluster.settle()
    return scenario
  }

  @Test(
    "the concurrency policy decides about a run while the last one is active",
    arguments: [("Allow", [1, 2]), ("Forbid", [1]), ("Replace", [2])])
  func concurrency(_ policy: String, _ minutes: [Int]) throws {
    let scenario = try start("schedule: '* * * * *', concurrencyPolicy: \(policy)")

    try scenario.cluster.advance(by: .seconds(130))

    #expect(scenario.runs == minutes)
    #expect(scenario.cronStatus.active.map(\.uid) == scenario.cluster.list(Job.self).map(\.uid))
    #expect(!scenario.cluster.events.contains { $0.type == .warning || $0.reason == "MissingJob" })
  }

  @Test("a forbidden run starts when the active one ends")
  func late() throws {
    let scenario = try start("schedule: '* * * * *', concurrencyPolicy: Forbid")
    try scenario.cluster.advance(by: .seconds(190))

    try scenario.finish()

    #expect(scenario.runs == [1, 3] && scenario.cronStatus.lastSuccessfulTime != nil)
    #expect(scenario.reasons.contains("SawCompletedJob") && scenario.reasons.contains("JobAlreadyActive"))
  }

  @Test("only the newest finished Jobs are kept")
  func history() throws {
    let scenario = try start(
      "schedule: '* * * * *', successfulJobsHistoryLimit: 2, failedJobsHistoryLimit: 0")

    for exitCode in [0, 0, 0, 1] {
      try scenario.cluster.advance(by: .seconds(61))
      try scenario.finish(exitCode: exitCode)
    }

    #expect(scenario.runs == [2, 3] && scenario.cronStatus.active.isEmpty)
  }

  @Test("old Jobs are deleted although the next one is refused")
  func refused() throws {
    let scenario = try start(
      "schedule: '* * * * *', concurrencyPolicy: Forbid, successfulJobsHistoryLimit: 0")
    try scenario.cluster.advance(by: .seconds(130))
    scenario.cluster.intercept = { request in
      request.resource == Job.resource && request.verbName == "create" ? .badRequest("exceeded quota") : nil
    }

    try scenario.cluster.finish(scenario.active[0].name)
    try scenario.cluster.advance(by: .seconds(5))

    #expect(scenario.runs.isEmpty && scenario.reasons.contains("FailedCreate"))
  }

  @Test(
    "after a suspension only the latest run starts, and only within its deadline",
    arguments: [("null", [200]), ("45", [200]), ("15", []), ("9223372036854775807", [200])]
      as [(String, [Int])])
  func missedRuns(_ deadline: String, _ minutes: [Int]) throws {
    let scenario = try start("schedule: '* * * * *', suspend: true, startingDeadlineSeconds: \(deadline)")
    try scenario.cluster.advance(by: .seconds(200 * 60 + 30))
    #expect(scenario.runs.isEmpty)

    try scenario.cluster.patch(CronJob.self, "tick", "spec: {suspend: false}")
    try scenario.cluster.settle()

    #expect(scenario.runs == minutes)
    #expect(scenario.reasons.contains("TooManyMissedTimes") == (deadline.count > 2))
  }

  @Test("a Job that was created without its status being written still forbids the next run")
  func lostStatus() throws {
    let scenario = try start("schedule: '* * * * *', concurrencyPolicy: Forbid")
    scenario.cluster.intercept = { "\($0)".hasPrefix("update cronjobs") ? .internalError("down") : nil }
    try scenario.cluster.advance(by: .seconds(70))

    scenario.manager.kill()
    scenario.cluster.intercept = nil
    try scenario.cluster.advance(by: .seconds(60))
    scenario.manager.restart()
    try scenario.cluster.settle()

    #expect(scenario.runs == [1] && scenario.cronStatus.active.count == 1)
  }

  @Test("a deleted Job leaves the active list, and its run is not repeated")
  func missingJob() throws {
    let scenario = try start("schedule: '@hourly'")
    try scenario.cluster.advance(by: .seconds(3601))

    try scenario.cluster.delete(Job.self, scenario.cronStatus.active[0].name)
    try scenario.cluster.settle()

    #expect(
      scenario.runs.isEmpty && scenario.cronStatus.active.isEmpty && scenario.reasons.contains("MissingJob"))
    #expect(try scenario.isAtRest())
  }

  @Test("the schedule is read in its time zone")
  func timeZone() throws {
    let scenario = try start("schedule: '0 6 * * *', timeZone: Asia/Kolkata", timeZones: .read())

    try scenario.cluster.advance(by: .seconds(3600))

    #expect(scenario.runs == [30])
    #expect(
      scenario.cluster.list(Job.self).first?.annotations["batch.kubernetes.io/cronjob-scheduled-timestamp"]
        == "2030-01-01T06:00:00+05:30")
  }

  @Test("a zone that the machine lacks is reported, and nothing runs")
  func missingZone() throws {
    let scenario = try start("schedule: '* * * * *', timeZone: Asia/Kolkata")

    #expect(scenario.reasons == ["UnknownTimeZone"] && scenario.cluster.events[0].message.contains("tzdata"))
    #expect(try scenario.isAtRest())
  }

  @Test("a schedule without any run rests")
  func never() throws { #expect(try start("schedule: '0 0 30 2 *'").isAtRest()) }

  @Test("an old CronJob may name its zone in the schedule")
  func zoneInSchedule() throws {
    let cronJob = CronJob.with { $0.spec.schedule = "CRON_TZ=Asia/Tokyo 0 10 * * *" }

    let timetable = try CronJobTimetable(cronJob, timeZones: .read(), now: InMemoryCluster.epoch)

    #expect(timetable.next?.text == "2030-01-01T01:00:00Z")
  }
}

extension BatchScenario {
  fileprivate var cronStatus: CronJobStatus { cluster.get(CronJob.self, "tick")!.status }

  /// The minutes since the start for which there are Jobs.
  fileprivate var runs: [Int] {
    cluster.list(Job.self).map {
      Int($0.name.dropFirst("tick-".count))! - Int(InMemoryCluster.epoch.seconds / 60)
    }
  }
}
