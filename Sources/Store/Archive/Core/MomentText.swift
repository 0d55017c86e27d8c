internal import Primitives

/// Reads the times that `date`, logs and file names show, by rewriting them as RFC 3339.
///
/// It guesses nothing: a time needs a zone with one meaning, and a date a year of four digits, first or beside a
/// month's name.
struct MomentText {
  private static let months = [
    "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC",
  ]
  /// From the first day of 1970.
  private static let weekdays = ["THU", "FRI", "SAT", "SUN", "MON", "TUE", "WED"]
  /// CST, CDT, IST and PST are missing, because the tz database gives each of them several meanings.
  private static let zones = [
    "Z": "+00", "UT": "+00", "UTC": "+00", "GMT": "+00", "WET": "+00", "WEST": "+01", "BST": "+01",
    "CET": "+01",
    "CEST": "+02", "EET": "+02", "EEST": "+03", "MSK": "+03", "WAT": "+01", "CAT": "+02", "SAST": "+02",
    "EAT": "+03", "PKT": "+05", "WIB": "+07", "HKT": "+08", "JST": "+09", "KST": "+09", "AWST": "+08",
    "ACST": "+0930", "ACDT": "+1030", "AEST": "+10", "AEDT": "+11", "NZST": "+12", "NZDT": "+13",
    "AST": "-04",
    "ADT": "-03", "EST": "-05", "EDT": "-04", "MST": "-07", "MDT": "-06", "PDT": "-07", "AKST": "-09",
    "AKDT": "-08", "HST": "-10",
  ]

  private enum Field { case weekday, year, month, day, clock, halfOfDay, offset, zone }

  private var fields: [Field: Substring] = [:]

  /// Returns the milliseconds since 1970. `localZones` has further abbreviations, with offsets such as `-0600`.
  static func parse(_ text: String, localZones: [String: String]) -> Int64? {
    guard text.utf8.count <= 100 else { return nil }
    let words = text.uppercased().split(whereSeparator: \.isWhitespace)
    if words.count == 1, let time = sinceEpoch(words[0]) { return time }
    var parsed = MomentText()
    for word in words {
      guard parsed.add(word.hasSuffix(",") ? word.dropLast() : word) else { return nil }
    }
    return parsed.milliseconds(zones: zones.merging(localZones) { $1 })
  }

  /// `@SECONDS`, or the bare output of `date +%s`. Ten digits that begin with 20 could also be a date and an hour.
  private static func sinceEpoch(_ word: Substring) -> Int64? {
    let parts = word.trimmingPrefix("@").split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.allSatisfy(isNumber), parts[0].count == 10, !word.hasPrefix("20") else { return nil }
    return Int64("\(parts[0])\("\(parts.count > 1 ? parts[1] : "")000".prefix(3))")
  }

  private static func isNumber(_ text: Substring) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { (48...57).contains($0) }
  }

  /// Returns false if the field has been given before.
  private mutating func set(_ field: Field, _ text: Substring) -> Bool {
    fields.updateValue(text, forKey: field) == nil
  }

  private mutating func add(_ word: Substring) -> Bool {
    if word.isEmpty { return true }
    if let month = Self.months.firstIndex(of: String(word)) { return set(.month, "\(month + 1)") }
    if Self.weekdays.contains(String(word)) { return set(.weekday, word) }
    if word == "AM" || word == "PM" { return set(.halfOfDay, word) }
    if word.allSatisfy(\.isLetter) { return set(.zone, word) }
    if word.first == "+" || word.first == "-" { return set(.offset, word) }
    if Self.isNumber(word), word.count <= 4 { return set(word.count == 4 ? .year : .day, word) }
    if word.prefix(3).contains(":") { return add(clock: word) }
    let date = word.prefix { $0 != "T" }
    let parts =
      Self.isNumber(date) && date.count == 8
      ? [date.prefix(4), date.dropFirst(4).prefix(2), date.suffix(2)] : date.split { $0 == "-" || $0 == "/" }
    guard parts.count == 3, set(.year, parts[0]), set(.month, parts[1]), set(.day, parts[2]) else {
      return false
    }
    return date == word || add(clock: word[date.endIndex...].dropFirst())
  }

  /// The zone may follow the time of day without a space.
  private mutating func add(clock word: Substring) -> Bool {
    let clock = word.prefix { $0.isNumber || ":.,".contains($0) }
    return set(.clock, clock) && add(word[clock.endIndex...])
  }

  /// The hours, minutes and seconds of `9:05:00` or `090500`, as far as they are given. Empty for any other text.
  private static func numbers(in text: Substring) -> [Int] {
    let hasColons = text.contains(":")
    let parts =
      hasColons
      ? text.split(separator: ":", omittingEmptySubsequences: false)
      : stride(from: 0, to: text.count, by: 2).map { text.dropFirst($0).prefix(2) }
    guard parts.count <= 3, parts.allSatisfy({ isNumber($0) && $0.count <= 2 }),
      parts.dropFirst(hasColons ? 1 : 0).allSatisfy({ $0.count == 2 })
    else { return [] }
    return parts.compactMap { Int($0) }
  }

  private static func padded(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }

  private var timeOfDay: String? {
    guard let clock = fields[.clock] else { return nil }
    let whole = clock.prefix { $0 != "." && $0 != "," }
    var numbers = Self.numbers(in: whole)
    guard let hour = numbers.first, whole == clock || numbers.count == 3 else { return nil }
    if let half = fields[.halfOfDay] {
      guard (1...12).contains(hour) else { return nil }
      numbers[0] = hour % 12 + (half == "PM" ? 12 : 0)
    }
    return (numbers + [0, 0]).prefix(3).map(Self.padded).joined(separator: ":") + clock[whole.endIndex...]
  }

  private func milliseconds(zones: [String: String]) -> Int64? {
    // Go prints both an offset and an abbreviation.
    guard let offset = fields[.offset].map(String.init) ?? fields[.zone].flatMap({ zones[String($0)] }),
      let year = Int(fields[.year] ?? ""), let month = Int(fields[.month] ?? ""),
      let day = Int(fields[.day] ?? ""),
      let timeOfDay
    else { return nil }
    let shift = Self.numbers(in: offset.dropFirst())
    let zone = (shift + [0]).prefix(2).map(Self.padded).joined(separator: ":")
    let text = "\(year)-\(Self.padded(month))-\(Self.padded(day))T\(timeOfDay)\(offset.prefix(1))\(zone)"
    guard shift.count < 3 || shift[2] == 0, let time = RFC3339.parse(text), time.seconds >= 0,
      time.seconds < CivilDate(year: 10000, month: 1, day: 1).daysSinceEpoch * 86400
    else { return nil }
    let date = CivilDate(year: year, month: month, day: day)
    // A weekday that does not fit shows a mistake in the date.
    if let weekday = fields[.weekday], weekday != Self.weekdays[Int(date.daysSinceEpoch + 7) % 7] {
      return nil
    }
    return time.seconds * 1000 + Int64(time.nanoseconds / 1_000_000)
  }
}
