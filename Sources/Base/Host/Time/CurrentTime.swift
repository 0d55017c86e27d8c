import Glibc
import Primitives

/// The current time as text.
package enum CurrentTime {
  /// UTC with milliseconds, as RFC 3339 has it.
  package static func rfc3339() -> String {
    let now = Int(Clocks.realtimeNanoseconds() / 1_000_000)
    return RFC3339.text(seconds: Int64(now / 1000), milliseconds: now % 1000)
  }

  /// The basic format of ISO 8601, such as `20260102T030405.000Z`, which sorts by age.
  package static func forFileName() -> String { rfc3339().filter { $0 != "-" && $0 != ":" } }

  /// The local time of day, as `12:00:00.000`.
  package static func localTimeOfDay() -> String {
    var now = timespec()
    clock_gettime(CLOCK_REALTIME, &now)
    var parts = tm()
    localtime_r(&now.tv_sec, &parts)
    let milliseconds = padded(Int32(now.tv_nsec / 1_000_000), to: 3)
    return "\(padded(parts.tm_hour)):\(padded(parts.tm_min)):\(padded(parts.tm_sec)).\(milliseconds)"
  }

  private static func padded(_ number: Int32, to width: Int = 2) -> String {
    let digits = String(number)
    return String(repeating: "0", count: max(0, width - digits.count)) + digits
  }
}
