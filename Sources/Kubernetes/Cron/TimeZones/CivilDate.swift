package import KubeObject

/// A day of the Gregorian calendar.
struct CivilDate: Equatable {
  static let secondsPerDay: Int64 = 86_400

  let year: Int64
  let month: Int64
  let day: Int64

  var daysSinceEpoch: Int64 {
    // Years begin in March here, so that the leap day is a year's last.
    let (year, month) = month < 3 ? (year - 1, month + 9) : (year, month - 3)
    let leapDays = year / 4 - year / 100 + year / 400
    return year * 365 + leapDays + (153 * month + 2) / 5 + day - 719_469
  }

  /// Limits a Unix time to the years 1900 to 9999, in which none of this arithmetic overflows or turns negative.
  static func clamped(_ time: Int64) -> Int64 { min(max(time, -2_208_988_800), 253_402_300_799) }

  /// Returns the days since the epoch.
  static func day(of time: Int64) -> Int64 { (time < 0 ? time - secondsPerDay + 1 : time) / secondsPerDay }

  /// Sunday is 0.
  static func weekday(ofDay day: Int64) -> Int64 { (day % 7 + 11) % 7 }
}

extension CivilDate {
  init(daysSinceEpoch days: Int64) {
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

extension Timestamp {
  /// The form `Mon, 02 Jan 2006 15:04:05 +0000`.
  package var rfc1123: String {
    let time = CivilDate.clamped(seconds)
    let day = CivilDate.day(of: time)
    let date = CivilDate(daysSinceEpoch: day)
    func capitalized(_ name: String) -> String { name.prefix(1).uppercased() + name.dropFirst() }
    let weekday = capitalized(CronField.dayOfWeek.names[Int(CivilDate.weekday(ofDay: day))])
    let month = capitalized(CronField.month.names[Int(date.month) - 1])
    let clock = Timestamp(seconds: time).text.dropFirst(11).dropLast()
    return "\(weekday), \(date.day < 10 ? "0" : "")\(date.day) \(month) \(date.year) \(clock) +0000"
  }
}
