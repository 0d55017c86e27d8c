internal import Glibc

/// A time of day on a date, to the millisecond.
package struct Moment: Hashable, Comparable, Sendable, Encodable, CustomStringConvertible {
  /// Since 1970.
  package var milliseconds: Int64

  package init(milliseconds: Int64) { self.milliseconds = milliseconds }

  /// RFC 3339, in which the seconds may be left out. The zone is required, because a server's is often not that of
  /// the person who restores.
  package init?(_ text: String) {
    var rest = Substring(text.uppercased())
    func number(_ digits: Int, after separators: String = "") -> Int32? {
      guard separators.isEmpty || rest.first.map({ separators.contains($0) }) == true else { return nil }
      let field = rest.dropFirst(separators.isEmpty ? 0 : 1).prefix(digits)
      guard field.count == digits, field.allSatisfy(\.isNumber), let value = Int32(field) else { return nil }
      rest = rest[field.endIndex...]
      return value
    }
    guard let year = number(4), year >= 1970, let month = number(2, after: "-"),
      let day = number(2, after: "-"),
      let hour = number(2, after: "T "), let minute = number(2, after: ":")
    else { return nil }
    let second = number(2, after: ":")
    milliseconds = 0
    if second != nil, let tenths = number(1, after: ".") {
      milliseconds = Int64(100 * tenths)
      milliseconds += 10 * Int64(number(1) ?? 0)
      milliseconds += Int64(number(1) ?? 0)
      while number(1) != nil {}
    }
    if rest != "Z" {
      let sign: Int64 = rest.first == "-" ? -1 : 1
      guard let hours = number(2, after: "+-"), let minutes = number(2, after: ":"), rest.isEmpty, hours < 24,
        minutes < 60
      else { return nil }
      milliseconds -= sign * Int64(hours * 60 + minutes) * 60_000
    }
    var parts = tm()
    (parts.tm_year, parts.tm_mon, parts.tm_mday) = (year - 1900, month - 1, day)
    (parts.tm_hour, parts.tm_min, parts.tm_sec) = (hour, minute, second ?? 0)
    milliseconds += Int64(timegm(&parts)) * 1000
    // timegm has carried over whatever was out of range.
    guard parts.tm_mon + 1 == month, parts.tm_mday == day, parts.tm_min == minute, milliseconds >= 0 else {
      return nil
    }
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
