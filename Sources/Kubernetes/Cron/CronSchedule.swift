package import KubeObject
internal import Primitives
package import TimeZones

/// A CronJob's schedule: five fields as in cron, a name such as `@daily`, or `@every` and a duration.
///
/// The fields are matched against the local clock. A time that the clock skips has no run, and one that it repeats
/// has two.
package struct CronSchedule: Sendable {
  private enum Kind {
    case calendar(Fields)
    case interval(seconds: Int64)
  }

  private struct Fields {
    let minute, hour, dayOfMonth, month, dayOfWeek: CronField.Selection

    func matches(day: Int64) -> Bool {
      let date = CivilDate(daysSinceEpoch: day)
      guard month.contains(Int64(date.month)) else { return false }
      let byDate = dayOfMonth.contains(Int64(date.day))
      let byWeekday = dayOfWeek.contains(CivilDate.weekday(ofDay: day))
      return dayOfMonth.isWildcard || dayOfWeek.isWildcard ? byDate && byWeekday : byDate || byWeekday
    }

    /// Returns 0 if the local time matches, or else the seconds up to the next one that might.
    func wait(at local: Int64) -> Int64 {
      let day = CivilDate.day(of: local)
      let clock = local - day * CivilDate.secondsPerDay
      if !matches(day: day) { return CivilDate.secondsPerDay - clock }
      if !hour.contains(clock / 3600) { return 3600 - clock % 3600 }
      return clock % 60 == 0 && minute.contains(clock / 60 % 60) ? 0 : 60 - clock % 60
    }
  }

  private static let abbreviations = [
    "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *", "@weekly": "0 0 * * 0",
    "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@hourly": "0 * * * *",
  ]
  /// February 29 can be eight years away. A schedule without a run in this time never has one.
  private static let horizon = 9 * 365 * CivilDate.secondsPerDay

  private let kind: Kind
  private let zone: TimeZoneRules

  package init(_ text: String, in zone: TimeZoneRules = .utc) throws(CronError) {
    self.zone = zone
    guard !text.isEmpty else { throw CronError("empty spec string") }
    if text.hasPrefix("@every ") {
      guard let nanoseconds = GoDuration.parse(String(text.dropFirst("@every ".count))) else {
        throw CronError("failed to parse duration \(shortened(text))")
      }
      kind = .interval(seconds: max(1, nanoseconds / 1_000_000_000))
      return
    }
    guard let expanded = text.hasPrefix("@") ? Self.abbreviations[text] : text else {
      throw CronError("unrecognized descriptor: \(shortened(text))")
    }
    let parts = expanded.split(whereSeparator: \.isWhitespace)
    guard parts.count == 5 else {
      throw CronError(
        "expected exactly 5 fields, found \(parts.count): [\(shortened(parts.joined(separator: " ")))]")
    }
    kind = .calendar(
      try Fields(
        minute: CronField.minute.parse(parts[0]), hour: CronField.hour.parse(parts[1]),
        dayOfMonth: CronField.dayOfMonth.parse(parts[2]), month: CronField.month.parse(parts[3]),
        dayOfWeek: CronField.dayOfWeek.parse(parts[4])))
  }

  /// Returns what is wrong with the text, or nil.
  package static func problem(_ text: String) -> String? {
    do { _ = try CronSchedule(text) } catch { return error.description }
    return nil
  }

  /// Returns the first run after the time, or nil if there is none, as for February 30.
  package func next(after time: Timestamp) -> Timestamp? {
    let start = CivilDate.clamped(time.seconds)
    switch kind {
    case .interval(let seconds): return Timestamp(seconds: start + seconds)
    case .calendar(let fields):
      var candidate = start + 1
      var period = zone.period(at: candidate)
      while candidate < start + Self.horizon {
        let wait = fields.wait(at: candidate + period.offset)
        if wait == 0 { return Timestamp(seconds: candidate) }
        candidate = min(candidate + wait, period.end)
        if candidate == period.end { period = zone.period(at: candidate) }
      }
      return nil
    }
  }

  /// Returns the last run after `start` and not after `end`. The cost does not grow with the number of runs.
  package func last(after start: Timestamp, through end: Timestamp) -> Timestamp? {
    var (low, high) = (CivilDate.clamped(start.seconds), CivilDate.clamped(end.seconds))
    if case .interval(let seconds) = kind {
      return high - low < seconds ? nil : Timestamp(seconds: high - (high - low) % seconds)
    }
    // A binary search: no run lies after `high` and before the end.
    var found: Timestamp?
    var probe = low
    while low < high {
      if let run = next(after: Timestamp(seconds: probe)), run.seconds <= high {
        (found, low) = (run, run.seconds)
      } else {
        high = probe
      }
      probe = low + (high - low) / 2
    }
    return found
  }
}
