internal import Cron
internal import KubeObject
internal import KubeTypes
internal import TimeZones

/// When a CronJob runs.
struct CronJobTimetable {
  /// Why a CronJob cannot run, as an Event says it.
  struct Problem: Error {
    let reason: String
    let message: String
  }

  /// The latest run that should have started. Earlier ones are skipped.
  let due: Timestamp?
  let next: Timestamp?
  /// Whether more than 100 runs were skipped, estimated from the distance between the first two.
  let hasMissedMany: Bool
  /// The zone of `spec.timeZone`.
  let zone: TimeZoneRules

  init(_ cronJob: CronJob, timeZones: TimeZoneDatabase, now: Timestamp) throws(Problem) {
    let spec = cronJob.spec
    let schedule: CronSchedule
    do { zone = try timeZones.rules(of: spec.timeZone ?? "UTC") } catch {
      throw Problem(
        reason: "UnknownTimeZone", message: "invalid timeZone: \"\(spec.timeZone ?? "")\": \(error)")
    }
    do { schedule = try Self.schedule(spec.schedule, in: zone, timeZones) } catch {
      throw Problem(
        reason: "UnparseableSchedule",
        message: "unparseable schedule: \"\(shortened(spec.schedule))\" : \(error)")
    }

    let last = cronJob.status.lastScheduleTime ?? cronJob.metadata.creationTimestamp ?? now
    // Counting from the last run keeps the rhythm of an `@every` schedule.
    let latest = schedule.last(after: last, through: now)
    next = schedule.next(after: latest ?? last)
    let earliest =
      spec.startingDeadlineSeconds.map { max(last, now.adding(seconds: -Int64(max(0, $0)))) } ?? last
    due = latest.flatMap { $0 > earliest ? $0 : nil }
    if due != nil, let first = schedule.next(after: earliest), let second = schedule.next(after: first) {
      hasMissedMany = (now.seconds - first.seconds) / max(1, second.seconds - first.seconds) >= 100
    } else {
      hasMissedMany = false
    }
  }

  /// CronJobs from before Kubernetes 1.29 may name their zone in the schedule.
  private static func schedule(
    _ text: String, in zone: TimeZoneRules, _ timeZones: TimeZoneDatabase
  ) throws -> CronSchedule {
    guard let prefix = ["TZ=", "CRON_TZ="].first(where: text.hasPrefix) else {
      return try CronSchedule(text, in: zone)
    }
    let name = text.dropFirst(prefix.count).prefix { $0 != " " }
    let rest = text[name.endIndex...].drop(while: \.isWhitespace)
    return try CronSchedule(String(rest), in: timeZones.rules(of: String(name)))
  }
}
