/// A day of the Gregorian calendar.
package struct CivilDate: Equatable {
  package static let secondsPerDay: Int64 = 86_400

  package let year: Int64
  package let month: Int64
  package let day: Int64

  var daysSinceEpoch: Int64 {
    // Years begin in March here, so that the leap day is a year's last.
    let (year, month) = month < 3 ? (year - 1, month + 9) : (year, month - 3)
    let leapDays = year / 4 - year / 100 + year / 400
    return year * 365 + leapDays + (153 * month + 2) / 5 + day - 719_469
  }

  /// Limits a Unix time to the years 1900 to 9999, in which none of this arithmetic overflows or turns negative.
  package static func clamped(_ time: Int64) -> Int64 { min(max(time, -2_208_988_800), 253_402_300_799) }

  /// Returns the days since the epoch.
  package static func day(of time: Int64) -> Int64 {
    (time < 0 ? time - secondsPerDay + 1 : time) / secondsPerDay
  }

  /// Sunday is 0.
  package static func weekday(ofDay day: Int64) -> Int64 { (day % 7 + 11) % 7 }
}

extension CivilDate {
  package init(daysSinceEpoch days: Int64) {
    func start(_ year: Int64, _ month: Int64) -> Int64 {
      CivilDate(year: year, month: month, day: 1).daysSinceEpoch
    }
    var year = 1971 + days * 400 / 146_097
    while start(year, 1) > days { year -= 1 }
    var month = min(12, (days - start(year, 1)) / 29 + 1)
    while start(year, month) > days { month -= 1 }
    self.init(year: year, month: month, day: days - start(year, month) + 1)
  }
}
