internal import Primitives

/// A moment of the UTC calendar. It never asks a clock: moments come in from outside.
package struct Timestamp: Sendable, Hashable, Comparable {
  /// Since 1970-01-01T00:00:00Z.
  package var seconds: Int64
  /// 0 up to 999,999,999.
  package var nanoseconds: Int

  package init(seconds: Int64, nanoseconds: Int = 0) {
    self.seconds = seconds
    self.nanoseconds = nanoseconds
  }

  /// RFC 3339, with any offset and any fraction, of which nine digits count. nil for any other text.
  package init?(rfc3339 text: String) {
    guard let time = RFC3339.parse(text) else { return nil }
    self.init(seconds: time.seconds, nanoseconds: time.nanoseconds)
  }

  /// `2006-01-02T15:04:05Z`, as metav1.Time is written.
  package var text: String { text(withFraction: false) }

  /// With six digits of fraction, as metav1.MicroTime is.
  package var microText: String { text(withFraction: true) }

  package func adding(seconds more: Int64) -> Timestamp {
    let (sum, overflows) = seconds.addingReportingOverflow(more)
    return Timestamp(seconds: overflows ? (more > 0 ? .max : .min) : sum, nanoseconds: nanoseconds)
  }

  package static func < (one: Timestamp, other: Timestamp) -> Bool {
    (one.seconds, one.nanoseconds) < (other.seconds, other.nanoseconds)
  }

  private static let maxTextLength = 27

  private func text(withFraction: Bool) -> String {
    String(unsafeUninitializedCapacity: Self.maxTextLength) { write(withFraction, $0) }
  }

  func write(withFraction: Bool, into text: inout TextBuffer) {
    text.append(atMost: Self.maxTextLength) { write(withFraction, $0) }
  }

  /// Returns how many bytes it took.
  private func write(_ withFraction: Bool, _ bytes: UnsafeMutableBufferPointer<UInt8>) -> Int {
    // Years 0 to 9999 are what the form can say.
    let seconds = min(max(seconds, -62_167_219_200), 253_402_300_799)
    let day = CivilDate.day(of: seconds)
    let clock = Int(seconds - day * 86_400)
    let date = CivilDate(daysSinceEpoch: day)
    var count = 0
    func put(_ value: Int, _ width: Int, then mark: Unicode.Scalar) {
      var rest = value.magnitude
      for place in (count..<count + width).reversed() {
        bytes[place] = UInt8(48 + rest % 10)
        rest /= 10
      }
      bytes[count + width] = UInt8(ascii: mark)
      count += width + 1
    }
    put(date.year, 4, then: "-")
    put(date.month, 2, then: "-")
    put(date.day, 2, then: "T")
    put(clock / 3600, 2, then: ":")
    put(clock / 60 % 60, 2, then: ":")
    put(clock % 60, 2, then: withFraction ? "." : "Z")
    if withFraction { put(nanoseconds / 1000, 6, then: "Z") }
    return count
  }
}
