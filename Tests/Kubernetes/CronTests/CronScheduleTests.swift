import KubeObject
import Testing
import TimeZones

@testable import Cron

@Suite("Cron schedules")
struct CronScheduleTests {
  @Test(
    "schedules are read as cron reads them",
    arguments: [
      ("*/5 * * * *", nil), ("0 0 1,15 JAN-MAR mon-fri", nil), ("@daily", nil), ("@every 1h", nil),
      ("? * * * *", nil), ("1/9223372036854775807\t* * * *", nil),
      ("* * * *", "expected exactly 5 fields, found 4: [* * * *]"),
      ("60 * * * *", "end of range (60) above maximum (59): 60"),
      ("5-1 * * * *", "beginning of range (5) beyond end of range (1): 5-1"),
      ("*/0 * * * *", "step of range should be a positive number: */0"),
      ("@x", "unrecognized descriptor: @x"), ("@every day", "failed to parse duration @every day"),
      ("a * * * *", #"failed to parse int from a: strconv.Atoi: parsing "a": invalid syntax"#),
    ] as [(String, String?)])
  func problems(_ text: String, _ problem: String?) { #expect(CronSchedule.problem(text) == problem) }

  @Test(
    "the next run after Saturday 2026-01-10 12:00",
    arguments: [
      ("* * * * *", "2026-01-10T12:01:00Z"), ("50/5 * * * *", "2026-01-10T12:50:00Z"),
      ("@weekly", "2026-01-11T00:00:00Z"), ("@yearly", "2027-01-01T00:00:00Z"),
      ("@every 90s", "2026-01-10T12:01:30Z"), ("0 0 29 feb *", "2028-02-29T00:00:00Z"),
      // Two restricted day fields are alternatives, and a step is a restriction.
      ("0 0 20 * mon", "2026-01-12T00:00:00Z"), ("0 0 */10 * fri", "2026-01-11T00:00:00Z"),
      ("0 0 * * fri", "2026-01-16T00:00:00Z"), ("0 0 30 2 *", nil),
    ] as [(String, String?)])
  func next(_ text: String, _ expected: String?) throws {
    #expect(try CronSchedule(text).next(after: time("2026-01-10T12:00:00Z"))?.text == expected)
  }

  @Test("a skipped local time has no run, and a repeated one has two")
  func daylightSaving() throws {
    let schedule = try CronSchedule("30 2 * * *", in: TimeZoneDatabase.read().rules(of: "Europe/Paris"))

    #expect(schedule.next(after: time("2026-03-28T01:30:00Z"))?.text == "2026-03-30T00:30:00Z")
    #expect(schedule.next(after: time("2026-10-24T12:00:00Z"))?.text == "2026-10-25T00:30:00Z")
    #expect(schedule.next(after: time("2026-10-25T00:30:00Z"))?.text == "2026-10-25T01:30:00Z")
  }

  @Test(
    "the last run is the one that stepping through all runs ends at",
    arguments: ["*/7 3 * * *", "30 6-16/4 * * 1-5", "0 0 1 * *", "@every 7h", "0 0 1 6 *"])
  func last(_ text: String) throws {
    let schedule = try CronSchedule(text)
    let start = time("2026-01-10T12:00:00Z")
    for hours: Int64 in [0, 1, 15, 16, 100, 700] {
      let end = start.adding(seconds: hours * 3600)
      let runs = sequence(first: start, next: schedule.next(after:)).dropFirst().prefix { $0 <= end }
      #expect(schedule.last(after: start, through: end) == Array(runs).last)
    }
  }

  @Test("extreme times are handled")
  func extremes() throws {
    let last = try CronSchedule("* * * * *").last(
      after: Timestamp(seconds: .min), through: Timestamp(seconds: .max))
    #expect(last?.text == "9999-12-31T23:59:00Z")
  }
}

func time(_ text: String) -> Timestamp { Timestamp(rfc3339: text)! }
