internal import Glibc

/// A time of day on a date, to the millisecond.
package struct Moment: Hashable, Comparable, Sendable, Encodable, CustomStringConvertible {
  /// Since 1970.
  package var milliseconds: Int64

  package init(milliseconds: Int64) { self.milliseconds = milliseconds }

  /// Takes the forms of `MomentText`. The zone is required, because a server's is often not that of the person who
  /// restores.
  package init?(_ text: String, localZones: [String: String] = [:]) {
    guard let milliseconds = MomentText.parse(text, localZones: localZones) else { return nil }
    self.milliseconds = milliseconds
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
