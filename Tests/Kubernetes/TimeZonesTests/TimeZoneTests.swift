import Cron
import KubeObject
import Primitives
import Testing

@testable import TimeZones

/// Returns a TZif file of version 2 whose offset is 0 before the transitions.
func tzif(_ footer: String, transitions: [(time: Int64, offset: Int64)] = []) -> [UInt8] {
  func bytes(_ value: Int64, _ size: Int) -> [UInt8] {
    (0..<size).reversed().map { UInt8(truncatingIfNeeded: value >> ($0 * 8)) }
  }
  var file: [UInt8] = []
  for size in [4, 8] {
    let count = Int64(transitions.count)
    file += "TZif2".utf8
    file += [UInt8](repeating: 0, count: 27)
    for number in [count, count + 1, 1] { file += bytes(number, 4) }
    for transition in transitions { file += bytes(transition.time, size) }
    file += transitions.indices.map { UInt8($0 + 1) }
    for offset in [0] + transitions.map(\.offset) { file += bytes(offset << 16, 6) }
    file.append(0)
  }
  return file + "\n\(footer)\n".utf8
}

func zone(_ footer: String) throws -> TimeZoneRules { try #require(TimeZoneRules(tzif: tzif(footer))) }

@Suite("Time zones")
struct TimeZoneTests {
  @Test(
    "the rule in the footer gives the local time",
    arguments: [
      ("EST5EDT,M3.2.0,M11.1.0", "2026-03-08T06:59:59Z", "2026-03-08T01:59:59-05:00"),
      ("EST5EDT,M3.2.0,M11.1.0", "2026-03-08T07:00:00Z", "2026-03-08T03:00:00-04:00"),
      ("<+1030>-10:30<+11>-11,M10.1.0,M4.1.0", "2026-01-01T00:00:00Z", "2026-01-01T11:00:00+11:00"),
      ("<+1030>-10:30<+11>-11,M10.1.0,M4.1.0", "2026-07-01T00:00:00Z", "2026-07-01T10:30:00+10:30"),
      ("IST-1GMT0,M10.5.0,M3.5.0/1", "2026-01-01T00:00:00Z", "2026-01-01T00:00:00Z"),
      ("<-02>2<-01>,M3.5.0/-1,M10.5.0/0", "2026-03-29T01:00:00Z", "2026-03-29T00:00:00-01:00"),
      ("EST5EDT,0/0,J365/25", "2027-01-01T05:00:00Z", "2027-01-01T01:00:00-04:00"),
      ("<+0545>-5:45", "2026-01-01T00:00:00Z", "2026-01-01T05:45:00+05:45"),
    ])
  func recurring(_ footer: String, _ utc: String, _ local: String) throws {
    #expect(try zone(footer).rfc3339(time(utc)) == local)
  }

  @Test("transitions apply before the footer")
  func transitions() throws {
    let rules = try #require(TimeZoneRules(tzif: tzif("ABC-2", transitions: [(100, -3600), (200, 7200)])))

    #expect(rules.period(at: 99) == .init(offset: 0, end: 100))
    #expect(rules.period(at: 100) == .init(offset: -3600, end: 200))
    #expect(rules.period(at: 200) == .init(offset: 7200, end: .max))
  }

  @Test("a truncated file is refused, and a damaged one is refused or usable")
  func corruption() throws {
    let file = tzif("CET-1CEST,M3.5.0,M10.5.0/3", transitions: [(100, 3600), (200, 7200)])
    for index in file.indices {
      #expect(TimeZoneRules(tzif: Array(file[..<index])) == nil)
      for byte: UInt8 in [0, 0x39, 0x7F, 0x80, 0xFF] {
        var damaged = file
        damaged[index] = byte
        guard let rules = TimeZoneRules(tzif: damaged) else { continue }
        #expect(try CronSchedule("0 * * * *", in: rules).next(after: time("2026-03-29T00:59:00Z")) != nil)
      }
    }
  }

  @Test("a missing or corrupt zone says what to do")
  func database() {
    let database = TimeZoneDatabase(files: ["Asia/Tokyo": [1, 2, 3]])
    func problem(_ name: String) -> String? {
      do { _ = try database.rules(of: name) } catch { return error.description }
      return nil
    }

    #expect(problem("Etc/UTC") == nil)
    #expect(problem("Mars/Olympus") == "unknown time zone Mars/Olympus")
    #expect(problem("Europe/Paris")?.contains("install or update the tzdata package") == true)
    #expect(problem("Asia/Tokyo")?.contains("is corrupt") == true)
  }

  @Test("the system's files are read")
  func system() throws {
    let rules = try TimeZoneDatabase.read().rules(of: "America/New_York")

    #expect(rules.rfc3339(time("2006-04-01T12:00:00Z")) == "2006-04-01T07:00:00-05:00")
    #expect(rules.rfc3339(time("2024-04-01T12:00:00Z")) == "2024-04-01T08:00:00-04:00")
  }

  @Test("dates agree with timestamps")
  func dates() {
    for day in stride(from: Int64(-25_000), to: 60_000, by: 59) {
      let date = CivilDate(daysSinceEpoch: day)
      let numbers = Timestamp(seconds: day * 86_400).text.prefix(10).split(separator: "-").map { Int($0) }
      #expect(numbers == [date.year, date.month, date.day] && date.daysSinceEpoch == day)
    }
  }
}

func time(_ text: String) -> Timestamp { Timestamp(rfc3339: text)! }
