/// A day of the proleptic Gregorian calendar.
package struct CivilDate: Equatable {
  package static let secondsPerDay: Int64 = 86_400

  package let year: Int
  package let month: Int
  package let day: Int

  package init(year: Int, month: Int, day: Int) { (self.year, self.month, self.day) = (year, month, day) }

  // In both directions a year begins in March, so that a leap day is its last. An era is the cycle of 400 years.
  package init(daysSinceEpoch days: Int64) {
    let shifted = Int(days) + 719_468
    let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
    let dayOfEra = shifted - era * 146_097
    let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let monthsSinceMarch = (5 * dayOfYear + 2) / 153
    month = monthsSinceMarch < 10 ? monthsSinceMarch + 3 : monthsSinceMarch - 9
    year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
    day = dayOfYear - (153 * monthsSinceMarch + 2) / 5 + 1
  }

  package var daysSinceEpoch: Int64 {
    let shifted = month <= 2 ? year - 1 : year
    let era = (shifted >= 0 ? shifted : shifted - 399) / 400
    let yearOfEra = shifted - era * 400
    let dayOfYear = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1
    let dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear
    return Int64(era * 146_097 + dayOfEra - 719_468)
  }

  /// Limits a Unix time to the years 1900 to 9999, in which none of this arithmetic overflows.
  package static func clamped(_ time: Int64) -> Int64 { min(max(time, -2_208_988_800), 253_402_300_799) }

  /// Returns the days since the epoch.
  package static func day(of time: Int64) -> Int64 {
    (time < 0 ? time - secondsPerDay + 1 : time) / secondsPerDay
  }

  /// Sunday is 0.
  package static func weekday(ofDay day: Int64) -> Int64 { (day % 7 + 11) % 7 }
}
