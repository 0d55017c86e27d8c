internal import Glibc
internal import TimeText

/// A time of day on a date, to the millisecond.
package struct Moment: Hashable, Comparable, Sendable, Encodable, CustomStringConvertible {
  /// Since 1970.
  package var milliseconds: Int64

  package init(milliseconds: Int64) { self.milliseconds = milliseconds }

  /// RFC 3339, in which the seconds may be left out. The zone is required, because a server's is often not that of
  /// the person who restores.
  package init?(_ text: String) {
    let minute = text.prefix("2006-01-02T15:04".count)
    let rest = text[minute.endIndex...]
    let complete = "\(minute.replacing(" ", with: "T"))\(rest.first == ":" ? "" : ":00")\(rest)"
    guard rest.first != ".", rest.first != ",", let time = RFC3339.parse(complete), time.seconds >= 0 else {
      return nil
    }
    milliseconds = time.seconds * 1000 + Int64(time.nanoseconds / 1_000_000)
  }

  package var description: String {
    var (seconds, parts) = (time_t(milliseconds / 1000), tm())
    gmtime_r(&seconds, &parts)
    func two(_ number: Int32) -> Substring { String(100 + number).dropFirst() }
    return "\(parts.tm_year + 1900)-\(two(parts.tm_mon + 1))-\(two(parts.tm_mday))T\(two(parts.tm_hour)):"
      + "\(two(parts.tm_min)):\(two(parts.tm_sec)).\(String(1000 + milliseconds % 1000).dropFirst())Z"
  }

  package func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }

  package static func < (left: Moment, right: Moment) -> Bool { left.milliseconds < right.milliseconds }

  static func - (left: Moment, right: Moment) -> Duration {
    .milliseconds(left.milliseconds - right.milliseconds)
  }
}
