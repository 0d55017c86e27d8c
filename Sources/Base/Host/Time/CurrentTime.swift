import Glibc

/// The current time as text.
package enum CurrentTime {
  /// UTC with milliseconds, as RFC 3339 has it.
  package static func rfc3339() -> String {
    let (parts, milliseconds) = parts(using: gmtime_r)
    return "\(parts.tm_year + 1900)-\(padded(parts.tm_mon + 1))-\(padded(parts.tm_mday))T"
      + "\(clock(parts, milliseconds))Z"
  }

  /// The basic format of ISO 8601, such as `20260102T030405.000Z`, which sorts by age.
  package static func forFileName() -> String { rfc3339().filter { $0 != "-" && $0 != ":" } }

  /// The local time of day, as `12:00:00.000`.
  package static func localTimeOfDay() -> String {
    let (parts, milliseconds) = parts(using: localtime_r)
    return clock(parts, milliseconds)
  }

  private static func parts(
    using convert: (UnsafePointer<time_t>, UnsafeMutablePointer<tm>) -> UnsafeMutablePointer<tm>?
  ) -> (tm, milliseconds: Int32) {
    var now = timespec()
    clock_gettime(CLOCK_REALTIME, &now)
    var parts = tm()
    _ = convert(&now.tv_sec, &parts)
    return (parts, Int32(now.tv_nsec / 1_000_000))
  }

  private static func clock(_ parts: tm, _ milliseconds: Int32) -> String {
    "\(padded(parts.tm_hour)):\(padded(parts.tm_min)):\(padded(parts.tm_sec)).\(padded(milliseconds, to: 3))"
  }

  private static func padded(_ number: Int32, to width: Int = 2) -> String {
    let digits = String(number)
    return String(repeating: "0", count: max(0, width - digits.count)) + digits
  }
}
