internal import Primitives

/// A time zone's rule for every year, in the form of POSIX's TZ variable: `CET-1CEST,M3.5.0,M10.5.0/3`
/// (RFC 8536, section 3.3).
struct RecurringRule: Sendable {
  private enum Day {
    /// Week 5 is the last of the month, and weekday 0 is Sunday.
    case weekday(month: Int64, week: Int64, weekday: Int64)
    /// From 1 to 365. February 29 is never counted.
    case julian(Int64)
    case zeroBased(Int64)

    func daysSinceEpoch(in year: Int) -> Int64 {
      func first(of month: Int64) -> Int64 { CivilDate(year: year, month: Int(month), day: 1).daysSinceEpoch }
      switch self {
      case .zeroBased(let day): return first(of: 1) + day
      case .julian(let day): return day < 60 ? first(of: 1) + day - 1 : first(of: 3) + day - 60
      case .weekday(let month, let week, let weekday):
        let start = first(of: month)
        let day = start + (weekday - CivilDate.weekday(ofDay: start) + 7) % 7 + (week - 1) * 7
        return CivilDate(daysSinceEpoch: day).month == month ? day : day - 7
      }
    }
  }

  private struct Change {
    let day: Day
    /// Seconds after midnight, by the clock before the change.
    let time: Int64

    func localTime(in year: Int) -> Int64 { day.daysSinceEpoch(in: year) * CivilDate.secondsPerDay + time }
  }

  private let standardOffset: Int64
  private let daylightSaving: (offset: Int64, start: Change, end: Change)?

  init?(_ text: ArraySlice<UInt8>) {
    var scanner = Scanner(rest: text)
    guard scanner.skipName(), let standard = scanner.offset() else { return nil }
    standardOffset = standard
    if scanner.rest.isEmpty {
      daylightSaving = nil
      return
    }
    guard scanner.skipName(),
      let offset = scanner.rest.first == UInt8(ascii: ",") ? standard + 3600 : scanner.offset(),
      let start = scanner.change(), let end = scanner.change(), scanner.rest.isEmpty
    else { return nil }
    daylightSaving = (offset, start, end)
  }

  func period(at time: Int64) -> TimeZoneRules.Period {
    guard let daylightSaving else { return .init(offset: standardOffset, end: .max) }
    let year = CivilDate(daysSinceEpoch: CivilDate.day(of: time)).year
    var changes: [(time: Int64, offset: Int64)] = []
    for year in year - 1...year + 1 {
      changes.append((daylightSaving.start.localTime(in: year) - standardOffset, daylightSaving.offset))
      changes.append((daylightSaving.end.localTime(in: year) - daylightSaving.offset, standardOffset))
    }
    // The sort is stable: where daylight saving time lasts all year, a year's end precedes the next one's start.
    changes.sort { $0.time < $1.time }
    return .init(
      offset: changes.last { $0.time <= time }?.offset ?? standardOffset,
      end: changes.first { $0.time > time }?.time ?? time + CivilDate.secondsPerDay)
  }

  private struct Scanner {
    var rest: ArraySlice<UInt8>

    mutating func skipName() -> Bool {
      if skip("<") {
        rest = rest.drop { $0 != UInt8(ascii: ">") }
        return skip(">")
      }
      let name = rest.prefix { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0 | 0x20) }
      rest = rest.dropFirst(name.count)
      return name.count >= 3
    }

    /// POSIX counts westwards, and the result eastwards.
    mutating func offset() -> Int64? {
      guard let seconds = duration(), abs(seconds) <= TimeZoneRules.offsetLimit else { return nil }
      return -seconds
    }

    mutating func change() -> Change? {
      guard skip(","), let day = day(), let time = skip("/") ? duration() : 2 * 3600 else { return nil }
      return Change(day: day, time: time)
    }

    private mutating func day() -> Day? {
      if skip("J") { return number(in: 1...365).map(Day.julian) }
      guard skip("M") else { return number(in: 0...365).map(Day.zeroBased) }
      guard let month = number(in: 1...12), skip("."), let week = number(in: 1...5), skip("."),
        let weekday = number(in: 0...6)
      else { return nil }
      return .weekday(month: month, week: week, weekday: weekday)
    }

    private mutating func duration() -> Int64? {
      let isNegative = !skip("+") && skip("-")
      guard let hours = number(in: 0...167), let minutes = skip(":") ? number(in: 0...59) : 0,
        let seconds = skip(":") ? number(in: 0...59) : 0
      else { return nil }
      let total = hours * 3600 + minutes * 60 + seconds
      return isNegative ? -total : total
    }

    private mutating func number(in range: ClosedRange<Int64>) -> Int64? {
      let digits = rest.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
      rest = rest.dropFirst(digits.count)
      return Int64(String(decoding: digits, as: UTF8.self)).flatMap { range.contains($0) ? $0 : nil }
    }

    private mutating func skip(_ character: Unicode.Scalar) -> Bool {
      guard rest.first == UInt8(ascii: character) else { return false }
      rest = rest.dropFirst()
      return true
    }
  }
}
